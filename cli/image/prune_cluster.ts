// skein image prune --cluster: asks every node through this manager, and prints a line as each one answers.
import { ApiError, type Client } from '../client/client.ts';
import type { SwarmNode } from '../client/types.ts';
import type { Context } from '../context.ts';
import { objectPrinter } from '../format/object.ts';
import { humanSize, naturalOrder } from '../../shared/formats/units.ts';
import type { Removed } from './rm.ts';
import { printable } from '../format/cells.ts';

/** Nodes that work at the same time. Each takes a channel of the manager. */
const PARALLEL_NODES = 16;
/** By the status that a release before 1.0.0 answers with. */
const UPGRADES: Readonly<Record<number, string>> = {
  403: 'upgrade this node first',
  501: 'upgrade the leader and this node first',
};

export interface Pruned {
  readonly ImagesDeleted?: readonly Removed[] | null;
  readonly SpaceReclaimed?: number;
}

interface NodeOutcome extends Pruned {
  readonly Node: string;
  readonly Error?: string;
}

type Filters = Readonly<Record<string, readonly string[]>>;

/** @returns the exit code: 1 if a node was left out */
export async function pruneCluster(
  { api, stdout, stderr }: Context,
  filters: Filters,
  format: string | undefined,
): Promise<number> {
  const print = format === undefined ? undefined : objectPrinter(stdout, format);
  const nodes = (await api.get<SwarmNode[]>('/nodes')).sort((one, other) =>
    naturalOrder(nameOf(one), nameOf(other)),
  );
  const width = Math.max(...nodes.map((node) => nameOf(node).length));
  const outcomes: NodeOutcome[] = [];
  for (let at = 0; at < nodes.length; at += PARALLEL_NODES) {
    for (const pending of nodes.slice(at, at + PARALLEL_NODES).map((node) => pruneNode(api, node, filters))) {
      const outcome = await pending;
      outcomes.push(outcome);
      if (print === undefined) {
        (outcome.Error === undefined ? stdout : stderr).write(
          `${printable(`${outcome.Node.padEnd(width)}   ${summary(outcome)}`)}\n`,
        );
      }
    }
  }
  const total = outcomes.reduce((sum, { SpaceReclaimed = 0 }) => sum + SpaceReclaimed, 0);
  if (print === undefined) {
    stdout.write(`Total reclaimed space: ${humanSize(total)}\n`);
  } else {
    print({ Nodes: outcomes, SpaceReclaimed: total });
  }
  return outcomes.some((outcome) => outcome.Error !== undefined) ? 1 : 0;
}

async function pruneNode(api: Client, node: SwarmNode, filters: Filters): Promise<NodeOutcome> {
  try {
    const { ImagesDeleted, SpaceReclaimed } = await api.post<Pruned>('/skein/images/prune', {
      query: { node: node.ID },
      filters,
    });
    return {
      Node: nameOf(node),
      ImagesDeleted: [...(ImagesDeleted ?? [])],
      SpaceReclaimed: Number(SpaceReclaimed) || 0,
    };
  } catch (error) {
    const upgrade =
      error instanceof ApiError && error.code !== 'needs-role' ? UPGRADES[error.status] : undefined;
    const message = error instanceof Error ? error.message : String(error);
    return { Node: nameOf(node), Error: upgrade ?? message };
  }
}

function summary(outcome: NodeOutcome): string {
  const count = (outcome.ImagesDeleted ?? []).filter(({ Deleted }) => Deleted !== undefined).length;
  return outcome.Error === undefined
    ? `${count} ${count === 1 ? 'image' : 'images'} deleted, ${humanSize(outcome.SpaceReclaimed ?? 0)}`
    : `not pruned: ${outcome.Error}`;
}

function nameOf({ ID, Description }: SwarmNode): string {
  return Description?.Hostname ?? ID;
}
