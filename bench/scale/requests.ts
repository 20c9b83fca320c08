// Everyday requests for which the leader reads all nodes or all tasks.
import { assert } from '../../shared/errors.ts';
import { filters, type ServiceJson } from '../support/engine.ts';
import type { SimulatedCluster } from './simulated_cluster.ts';
import { createService, ON_WORKERS } from './services.ts';

const CLIENTS = 20;
const NETWORKS = 5;
const CROWDED_REPLICAS = 200;
const BUSY_REPLICAS_PER_NODE = 4;

export type Step = readonly [what: string, run: () => Promise<unknown>];

export function* requestSteps(on: SimulatedCluster, nodes: number): Generator<Step> {
  const Placement = {
    ...ON_WORKERS.Placement,
    Preferences: [{ Spread: { SpreadDescriptor: 'node.labels.zone' } }],
  };
  const Resources = {
    Reservations: { GenericResources: [{ DiscreteResourceSpec: { Kind: 'gpu', Value: 1 } }] },
  };
  yield [`${NETWORKS} networks are created`, () => createNetworks(on)];
  yield ['replicas are spread by a label', () => runService(on, 'spread', nodes, { Placement })];
  yield ['replicas get named GPUs', () => runService(on, 'gpus', Math.ceil(nodes / 5), { Resources })];
  yield ['a rebalance is planned', () => planRebalance(on)];
  yield ['GET /info', () => on.engine.call('GET', '/info')];
  yield [
    `${CLIENTS} clients list a service's tasks`,
    () => askTogether(on, `/tasks?filters=${filters({ service: ['gpus'] })}`),
  ];
  yield [`${CLIENTS} clients have a task explained`, () => explainTogether(on)];
  const replicas = nodes * BUSY_REPLICAS_PER_NODE;
  yield [
    'GET /tasks while replicas start',
    () => createService(on.engine, 'busy', replicated(replicas)).then(() => on.get('/tasks')),
  ];
  yield ['these replicas run', () => on.untilRunning('busy', 1, replicas)];
}

function replicated(replicas: number, template: object = {}): object {
  return { Mode: { Replicated: { Replicas: replicas } }, TaskTemplate: { ...ON_WORKERS, ...template } };
}

async function runService(
  on: SimulatedCluster,
  name: string,
  replicas: number,
  template: object,
): Promise<void> {
  await createService(on.engine, name, replicated(replicas, template));
  await on.untilRunning(name, 1, replicas);
}

async function askTogether(on: SimulatedCluster, path: string): Promise<void> {
  await Promise.all(Array.from({ length: CLIENTS }, () => on.get(path)));
}

async function explainTogether(on: SimulatedCluster): Promise<void> {
  const [task] = await on.engine.call<{ ID: string }[]>('GET', '/tasks?limit=1');
  await askTogether(on, `/skein/tasks/${task?.ID}/explain`);
}

async function createNetworks({ engine }: SimulatedCluster): Promise<void> {
  for (let number = 0; number < NETWORKS; number += 1) {
    const IPAM = { Config: number % 2 === 0 ? [{ Subnet: `10.199.${number}.0/24` }] : [] };
    await engine.call('POST', '/networks/create', { Name: `net${number}`, Driver: 'overlay', IPAM });
  }
}

/** All replicas begin on one node, and may then run anywhere. */
async function planRebalance(on: SimulatedCluster): Promise<void> {
  const { engine } = on;
  await runService(on, 'crowded', CROWDED_REPLICAS, {
    Placement: { Constraints: ['node.hostname==simulated0'] },
  });
  const { Version, Spec } = await engine.call<ServiceJson>('GET', '/services/crowded');
  const TaskTemplate = { ...(Spec['TaskTemplate'] as object), Placement: ON_WORKERS.Placement };
  await engine.call('POST', `/services/crowded/update?version=${Version.Index}`, { ...Spec, TaskTemplate });
  const { Moves } = await engine.call<{ Moves: unknown[] }>(
    'POST',
    '/skein/services/crowded/rebalance?dryRun=1',
  );
  assert(Moves.length > 0, 'the plan moves replicas');
}
