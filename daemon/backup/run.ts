// What the steps of a backup or a restore work with, on the leader's daemon.
import type { Clock } from '../../shared/clock.ts';
import { Fields } from '../../shared/json_fields.ts';
import { hasFeature } from '../../shared/model/features.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import type { ClusterBackups } from '../../shared/model/volumes/backup.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { type BackupMethods, backupSteps } from '../../shared/wire/methods/backup_steps.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Restic, Work } from '../../worker/backup/restic.ts';
import { type Followed, followNode } from '../api/remote/follow_node.ts';
import type { SwarmNode } from '../node/swarm_node.ts';
import type { Journal } from './journal.ts';

/** More would only share the same line to the repository. */
export const NODES_AT_ONCE = 4;

export type NodeStep = Exclude<keyof BackupMethods, 'work'>;

export type BackupNode = Pick<
  SwarmNode,
  'backup' | 'control' | 'status' | 'managerState' | 'openChannel' | 'restore'
>;

/** It is also the context of calls to the manager. */
export interface Run extends Journal, CallContext {
  readonly clock: Clock;
  readonly node: BackupNode;
  readonly backups: ClusterBackups;
  readonly restic: Restic;
}

/** @param title goes before each line of progress */
export async function orderFrom<Step extends NodeStep>(
  run: Run,
  nodeId: Id,
  step: Step,
  title: string,
  order: BackupMethods[Step]['request'],
): Promise<BackupMethods[Step]['answer']> {
  const { node, signal, onReady } = run;
  const { leader, leaderNodeId } = await node.managerState();
  // A former leader still reaches the nodes, but it would pause their writers for a result that it cannot record.
  if (!leader && leaderNodeId !== '') {
    throw backupFailed('another manager leads now: try again');
  }
  const tell: Followed['tell'] = ({ Progress, Note }) =>
    run.tell(Note === undefined ? { Progress: `${title}: ${Progress}` } : { Note });
  run.tell({ Progress: title });
  const answer = await followNode(node.openChannel(nodeId), `/skein/backups/node/${step}`, order, {
    signal,
    tell,
    ...(onReady && { onReady }),
  });
  return backupSteps.readAnswer(step, new Fields(answer, 'Result'));
}

export function workOf({ signal, tell }: Run, title: string): Work {
  tell({ Progress: title });
  return { signal, onProgress: (text) => tell({ Progress: `${title}: ${text}` }) };
}

/** The nodes that are up and take the orders of this release. */
export async function ableNodes(run: Run): Promise<readonly Node[]> {
  const nodes = await run.node.control().listNodes({ filters: {} }, run);
  return nodes.filter((node) => node.status.state === 'ready' && hasFeature(node, 'backup-rules'));
}

export function byNode<T extends { readonly nodeId: Id }>(items: readonly T[]): Iterable<readonly T[]> {
  const lists = new Map<Id, T[]>(items.map(({ nodeId }) => [nodeId, []]));
  for (const item of items) {
    lists.get(item.nodeId)?.push(item);
  }
  return lists.values();
}
