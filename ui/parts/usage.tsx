// What nodes use and what their tasks have reserved, for one node or for many.
import type { ComponentChildren } from 'preact';
import type { NodeUse } from '../../shared/api/figures.ts';
import type { Amounts, NodeSummary, TaskSummary } from '../../shared/api/overview.ts';
import { sum } from '../model/cluster.ts';
import { bytes, cores, share } from '../model/words.ts';
import { Tile } from './layout.tsx';
import { type Usage, UsageBar } from './marks.tsx';

export const RESOURCES = [
  ['CPU', 'NanoCPUs'],
  ['Memory', 'MemoryBytes'],
] as const;

export function usageOf(
  resource: keyof Amounts,
  nodes: readonly NodeSummary[],
  uses: ReadonlyMap<string, NodeUse>,
  tasks: readonly TaskSummary[],
): Usage {
  return {
    used: nodes.some(({ ID }) => uses.has(ID)) ? sum(nodes, ({ ID }) => uses.get(ID)?.[resource]) : undefined,
    reserved: sum(tasks, ({ Reserved }) => Reserved?.[resource]),
    total: sum(nodes, ({ ID, Resources }) => uses.get(ID)?.[`Total${resource}`] ?? Resources[resource]),
    unit: resource === 'NanoCPUs' ? cores : bytes,
  };
}

interface UsageProps {
  readonly title: string;
  readonly usage: Usage;
  readonly children?: ComponentChildren;
}

const percent = ({ used, total }: Usage) => (used === undefined ? '–' : share(used, total));

export function UsageTile({ title, usage, children }: UsageProps) {
  const { total, reserved, unit } = usage;
  return (
    <Tile
      title={reserved > 0 ? `${title} · ${share(reserved, total)} reserved` : title}
      value={percent(usage)}
      beside={total > 0 && `of ${unit(total)}`}
    >
      <UsageBar usage={usage} />
      {children}
    </Tile>
  );
}

export function UsageLine({ title, usage }: UsageProps) {
  return (
    <p class="usage">
      {title}
      <UsageBar usage={usage} />
      <span>{percent(usage)}</span>
    </p>
  );
}

/** As `skein stats` counts: 100% are one processor. */
export function cpuOf(uses: readonly Amounts[] = []): string {
  return uses.length === 0 ? '–' : `${(sum(uses, (use) => use.NanoCPUs) / 1e7).toFixed(1)}%`;
}

export function memoryOf(uses: readonly Amounts[] = []): string {
  return uses.length === 0 ? '–' : bytes(sum(uses, (use) => use.MemoryBytes));
}
