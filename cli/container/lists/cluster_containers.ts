// The containers of all nodes: a manager passes the same question on to each node, a few at a time.
import { ApiError, type Call } from '../../client/client.ts';
import type { SwarmNode } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { naturalOrder } from '../../../shared/formats/units.ts';
import type { ListedContainer } from './container_row.ts';

const NODES_AT_ONCE = 16;

export interface ClusterContainers {
  /** In the order of the nodes' names, and the newest of a node first. */
  readonly containers: readonly ListedContainer[];
  /** A line for each node that did not answer, with the reason. */
  readonly missing: readonly string[];
}

/** @param last how many of the newest containers are wanted; 0: all */
export async function clusterContainers(
  { api }: Pick<Context, 'api'>,
  call: Call,
  last: number,
): Promise<ClusterContainers> {
  const nodes = [...(await api.get<readonly SwarmNode[]>('/nodes'))].sort((one, other) =>
    naturalOrder(nameOf(one), nameOf(other)),
  );
  const found = new Map<string, readonly ListedContainer[]>();
  const reasons = new Map<string, string>();
  const ask = async (node: SwarmNode): Promise<void> => {
    if (node.Status?.State !== 'ready') {
      reasons.set(node.ID, `the node is ${node.Status?.State ?? 'unknown'}`);
      return;
    }
    try {
      const query = { ...call.query, node: node.ID };
      found.set(node.ID, await api.get('/containers/json', { ...call, query }));
    } catch (error) {
      if (!(error instanceof ApiError)) {
        throw error;
      }
      reasons.set(node.ID, error.message.replace(/^Error response from daemon: /, ''));
    }
  };
  const waiting = nodes.values();
  const askers = Array.from({ length: NODES_AT_ONCE }, async () => {
    for (const node of waiting) {
      await ask(node);
    }
  });
  await Promise.all(askers);
  const containers = nodes.flatMap((node) =>
    (found.get(node.ID) ?? []).map((container) => ({ ...container, node: nameOf(node) })),
  );
  return {
    containers: last === 0 ? containers : newest(containers, last),
    missing: nodes.flatMap((node) => {
      const reason = reasons.get(node.ID);
      return reason === undefined ? [] : [`The containers of ${nameOf(node)} are missing: ${reason}`];
    }),
  };
}

function nameOf({ ID, Description }: SwarmNode): string {
  return Description?.Hostname ?? ID;
}

function newest(containers: readonly ListedContainer[], last: number): readonly ListedContainer[] {
  return [...containers].sort((one, other) => other.Created - one.Created).slice(0, last);
}
