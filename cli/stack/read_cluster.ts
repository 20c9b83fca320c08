// Asks a manager for the objects of a stack. They are found by Docker's label, whichever program deployed them.
import { eachOf } from '../../shared/async/each_of.ts';
import { ApiError, type Client, type Filters } from '../client/client.ts';
import type { DataList } from '../client/cluster_data.ts';
import type { DataObject, Service, Swarm, SwarmNode, Task } from '../client/types.ts';
import { CliError } from '../errors.ts';
import {
  CALLS_AT_ONCE,
  type ClusterState,
  type DataKind,
  dataNames,
  earlierHost,
  isOneOff,
  STACK_LABEL,
  type WantedStack,
} from './model.ts';

/** So that the address of a call stays short. */
const NAMES_IN_FILTER = 50;

export function ofStack(stack: string, more: Filters = {}): { readonly filters: Filters } {
  return { filters: { ...more, label: [...(more['label'] ?? []), `${STACK_LABEL}=${stack}`] } };
}

export function stackPath(stack: string): string {
  return `/skein/stacks/${encodeURIComponent(stack)}`;
}

/** For `catch` on a call at `stackPath`: a daemon or a leader before 1.2.0 gives undefined. */
export function unlessOlder(error: unknown): undefined {
  return accepting(404, 501)(error);
}

/** The leader drives a rollout, and any manager may come to lead. */
export function requireRollouts(nodes: readonly SwarmNode[]): void {
  const name = earlierHost(nodes, 'operations', 'manager');
  if (name !== undefined) {
    throw new CliError(
      `this command needs skein 1.2.0 on every manager: upgrade ${name} first, or use the command of 1.1.0`,
    );
  }
}

/** Without one-off commands, which belong to no release. */
export async function stackServices(
  api: Client,
  stack: string,
  filters?: Filters,
): Promise<readonly Service[]> {
  return (await servicesAndOneOffs(api, stack, filters)).filter(({ Spec }) => !isOneOff(Spec));
}

export function servicesAndOneOffs(
  api: Client,
  stack: string,
  filters?: Filters,
): Promise<readonly Service[]> {
  return api.get('/services', { query: { status: true }, ...ofStack(stack, filters) });
}

export function currentTasks(api: Client, stack: string): Promise<readonly Task[]> {
  return api.get('/tasks', ofStack(stack, { '_up-to-date': ['true'] }));
}

export function nothingFound(stack: string): CliError {
  return new CliError(`nothing found in stack: ${stack}`);
}

/** The configs come first. If a release is made after them, the leader refuses the plan, and the deploy begins again. */
export async function readCluster(api: Client, stack: string): Promise<ClusterState> {
  const config = await api.get<readonly DataObject[]>('/configs', ofStack(stack));
  const nodes = await api.get<readonly SwarmNode[]>('/nodes');
  requireRelease(nodes);
  return {
    stack,
    clusterId: (await api.get<Swarm>('/swarm')).ID,
    nodes,
    networks: await api.get('/networks'),
    copies: (await api.get<DataList>('/skein/volumes')).Copies,
    services: await stackServices(api, stack),
    tasks: await currentTasks(api, stack),
    data: { config, secret: await api.get('/secrets', ofStack(stack)) },
  };
}

/** An earlier release would publish a port of 127.0.0.1 to everybody, and leave shipped folders empty. */
function requireRelease(nodes: readonly SwarmNode[]): void {
  const name = earlierHost(nodes, 'stacks', 'node');
  if (name !== undefined) {
    throw new CliError(
      `skein stack needs skein 1.1.0 on every node: upgrade ${name} first, or use docker stack deploy`,
    );
  }
}

/** Adds the secrets and configs that the stack names but does not own. */
export async function withForeignData(
  api: Client,
  cluster: ClusterState,
  wanted: WantedStack,
): Promise<ClusterState> {
  const read = async (kind: DataKind) => {
    const found = [...cluster.data[kind]];
    const own = new Set(found.map(({ Spec }) => Spec.Name));
    const named = new Set([
      ...wanted.services.flatMap((spec) => dataNames(spec, kind)),
      ...wanted.payloads.filter((one) => one.kind === kind).map(({ name }) => name),
    ]);
    const missing = [...named].filter((name) => !own.has(name));
    while (missing.length > 0) {
      const filters = { names: missing.splice(0, NAMES_IN_FILTER) };
      found.push(...(await api.get<readonly DataObject[]>(`/${kind}s`, { filters })));
    }
    return found;
  };
  return { ...cluster, data: { secret: await read('secret'), config: await read('config') } };
}

export function callEach<T>(items: Iterable<T>, call: (item: T) => Promise<unknown>): Promise<void> {
  return eachOf(items, CALLS_AT_ONCE, new AbortController().signal, async (item) => {
    await call(item);
  });
}

export function removeUnlessUsed(api: Client, paths: readonly string[]): Promise<void> {
  return callEach(new Set(paths), (path) =>
    api
      .delete(path)
      .catch((error: unknown) => (error instanceof ApiError ? undefined : Promise.reject(error))),
  );
}

/** For `catch`: these answers of the daemon give undefined. */
export function accepting(...statuses: readonly number[]): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof ApiError && statuses.includes(error.status)) {
      return undefined;
    }
    throw error;
  };
}
