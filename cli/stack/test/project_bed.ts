// A project in a scratch folder, and a cluster that is only data.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { loadProject } from '../compose/load.ts';
import type { ClusterState, WantedStack } from '../model.ts';
import { makePlan } from '../plan/plan.ts';
import { readSources } from '../sources.ts';
import { translate } from '../specs/translate.ts';

export const EMPTY: ClusterState = {
  stack: 's',
  clusterId: 'c',
  nodes: [],
  networks: [],
  copies: [],
  services: [],
  tasks: [],
  data: { secret: [], config: [] },
};

interface Setting {
  readonly files?: Readonly<Record<string, string>>;
  readonly top?: object;
  readonly cluster?: ClusterState;
  readonly ownNode?: string;
  /** What every image declares. */
  readonly volumes?: readonly string[] | undefined;
}

/** Each call has a new folder, as another laptop would. */
export async function wantedOf(
  services: Readonly<Record<string, object>>,
  { files, top, cluster = EMPTY, ownNode, volumes }: Setting = {},
): Promise<WantedStack> {
  const cwd = mkdtempSync(join(tmpdir(), 'skt-project-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const whole = Object.fromEntries(
    Object.entries(services).map(([key, one]) => [key, { image: 'a:1', ...one }]),
  );
  for (const [name, text] of Object.entries({
    ...files,
    'compose.yaml': JSON.stringify({ services: whole, ...top }),
  })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const loaded = await loadProject({ name: 's', cwd, env: {}, files: [], envFiles: [] });
  const images = new Map(Object.keys(services).map((key) => [key, { reference: 'a:1', volumes }]));
  return translate({ ...readSources(loaded, cluster, ownNode), images, constraints: [] });
}

export function deployed(wanted: WantedStack): ClusterState {
  const meta = (ID: string) => ({ ID, Version: { Index: 1 } });
  const data = (kind: string) =>
    wanted.payloads
      .filter((one) => one.kind === kind)
      .map(({ name, labels, data }) => ({
        ...meta(name),
        Spec: { Name: name, Labels: labels, Data: data.toString('base64') },
      }));
  return {
    ...EMPTY,
    networks: wanted.networks.map((one) => ({ ...one, Id: one.Name, Scope: 'swarm' })),
    services: makePlan(wanted, EMPTY, { prune: false }).steps.map(({ spec }) => ({
      ...meta(spec.Name),
      Spec: spec,
    })),
    data: { secret: data('secret'), config: data('config') },
  };
}
