// Reads and changes the filter tables of legacy iptables, which nft does not show.
import { readFileSync } from 'node:fs';
import type { Clock } from '../../../shared/clock.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { type NamespaceRef, inNamespace } from '../../kernel/namespace.ts';
import { type PacketTool, runPacketTool } from '../../kernel/process/packet_tool.ts';
import type { ChainChange } from './forward_plan.ts';
import type { FilterTable } from './nft_forwarding.ts';
import { MARK, parseLegacy } from './rules.ts';

/** Waits for other programs that change the tables. */
const WAIT = ['-w', '5'];

interface LegacyFamily {
  readonly tool: PacketTool;
  /** Lists the tables that are in use in the reader's namespace. */
  readonly tablesFile: string;
}

const FAMILIES: readonly LegacyFamily[] = [
  {
    tool: { name: 'iptables', file: 'iptables-legacy', package: 'iptables' },
    tablesFile: '/proc/thread-self/net/ip_tables_names',
  },
  {
    tool: { name: 'iptables', file: 'ip6tables-legacy', package: 'iptables' },
    tablesFile: '/proc/thread-self/net/ip6_tables_names',
  },
];

/** @throws SkeinError `iptables-missing`, `iptables-timeout` or `iptables-failed` */
export async function readLegacyTables(clock: Clock, namespace: NamespaceRef): Promise<FilterTable[]> {
  const tables: FilterTable[] = [];
  for (const { tool } of usedFamilies(namespace)) {
    const restore = { ...tool, file: `${tool.file}-restore` };
    tables.push({
      name: tool.file,
      chains: parseLegacy(await runPacketTool(clock, namespace, tool, [...WAIT, '-S'], '')),
      change: (change) =>
        runPacketTool(clock, namespace, restore, [...WAIT, '--noflush'], renderChange(change)),
    });
  }
  return tables;
}

function renderChange({ chain, rules, removed }: ChainChange): string {
  const lines = removed.map(({ handle }) => `-D ${chain} ${handle}`);
  for (const [index, { conditions, target, handle }] of rules.entries()) {
    if (handle === '') {
      const match = conditions.replace(/^([io])ifname .*/, '-$1 sk-+').replace('tcp dport', '-p tcp --dport');
      lines.push(`-I ${chain} ${index + 1} ${match} -m comment --comment ${MARK} -j ${target || 'ACCEPT'}`);
    }
  }
  return `*filter\n${lines.join('\n')}\nCOMMIT\n`;
}

function usedFamilies(namespace: NamespaceRef): LegacyFamily[] {
  return inNamespace(namespace, () =>
    FAMILIES.filter(({ tablesFile }) => readTables(tablesFile).includes('filter')),
  );
}

/** Empty on a kernel without legacy iptables. */
function readTables(path: string): string[] {
  try {
    return readFileSync(path, 'utf8').split('\n');
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return [];
    }
    throw error;
  }
}
