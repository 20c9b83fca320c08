// Changes the records when a node reports a mark that they do not have for it. The marks outlive the cluster's state: a host
// that joins again is known by them, and a restored state learns from them which copy is the newest.
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal } from '../../../shared/model/task.ts';
import { isEarlierMark, isSameMark, type NodeMark } from '../../../shared/model/volumes/mark.ts';
import { type Copy, markOf } from '../../../shared/model/volumes/volume.ts';
import type { WriteTransaction } from '../../store/api.ts';
import { isNodeAway } from './absent_nodes.ts';
import { confirmed, type HomeWriter, leftBehind } from './marks.ts';
import { stopUsers } from './release.ts';
import { changeHome, noRecord } from './change_home.ts';
import { copiesOf, copyOn, hasStarted, isOnNode } from './records.ts';
import { siteOf } from './whereabouts.ts';

export function learnMark(on: HomeWriter, nodeId: Id, told: NodeMark): void {
  const { tx } = on;
  const { name, mark } = told;
  const own = copyOn(tx, name, nodeId);
  // A task that never started may have left a mark. The next one has a later mark by now, and replaces it.
  if (isSameMark(own?.mark, mark) || isSameMark(own?.nextMark, mark) || isEarlierMark(mark, own?.nextMark)) {
    return;
  }
  const kin = copiesOf(tx, name).filter((copy) => copy.storage === 'local' && markOf(copy)?.id === mark.id);
  const former = kin.find((copy) => isSameMark(copy.mark, mark) || isSameMark(copy.nextMark, mark));
  if (former !== undefined) {
    // A home that was removed after the backup of the state stays lost, so that a restore brings it.
    const isLost = told.state === 'removed' && former.restoredAt !== undefined;
    // While the other node is up, this one is a clone of its disk.
    if (own?.state !== 'home' && !isLost && isNodeAway(tx, former.nodeId)) {
      followHost(tx, nodeId, told, former, kin);
      // The last report of the old entry would show each volume twice.
      on.places.forget(former.nodeId);
    }
    return;
  }
  const homes = kin.filter(({ state }) => state === 'home');
  // A restored state may know the data only as a plan.
  const others = kin.filter((copy) => copy.state === 'left' || isEarlierMark(copy.nextMark, mark));
  const [newest] = (homes.length > 0 ? homes : others).sort((a, b) => generationOf(b) - generationOf(a));
  // On a home's own node, another mark is of a disk that has returned and hides it. Only a restored record is outdated.
  const isHidden = own?.state === 'home' && own.restoredAt === undefined;
  // A restored state also believes a node that cannot see its copy now. Other states know why such a copy has no record.
  const exists = told.state === 'current' || (isOutOfSight(told) && newest?.restoredAt !== undefined);
  if (newest === undefined || !exists || isHidden) {
    return;
  }
  if (mark.generation >= generationOf(newest)) {
    takeNewer(on, nodeId, told, newest, homes);
  } else if (own === undefined) {
    changeHome(tx, 'older-copy', name, {
      ...siteOf(tx, nodeId),
      state: 'left',
      storage: 'local',
      writers: [],
      apart: [],
      mark,
    });
  } else if (own.state === 'left') {
    changeHome(tx, 'older-copy', name, { ...own, mark });
  }
}

/** The host has a new node id. A home that ended with `node rm` returns, unless the data has begun anew since. */
function followHost(
  tx: WriteTransaction,
  nodeId: Id,
  { name, state }: NodeMark,
  former: Copy,
  kin: readonly Copy[],
): void {
  const isLast = kin.every((copy) => copy === former || generationOf(copy) < generationOf(former));
  // The task of a first plan has marked the data, so it may have written too.
  const isFirstPlan = former.state === 'planned' && kin.length === 1;
  const returns =
    (tx.get('node', former.nodeId) === undefined || isFirstPlan) && state === 'current' && isLast;
  stopUsers(tx, [name], former.nodeId);
  // The old entry never returns. A task that was sent there to begin new data would wait for it for ever.
  for (const task of tx
    .tasksByNode(former.nodeId)
    .filter((one) => one.data && isOnNode(one) && !hasStarted(one))) {
    tx.update('task', {
      ...task,
      desiredState: isTerminal(task.desiredState) ? task.desiredState : 'shutdown',
      status: { ...task.status, state: 'orphaned', timestamp: tx.now, message: 'its host has joined again' },
    });
  }
  changeHome(tx, 'host-returned', name, {
    ...former,
    ...siteOf(tx, nodeId),
    ...(returns && { state: 'home' }),
  });
  changeHome(tx, 'host-returned', name, noRecord(former.nodeId));
}

/** A home that has taken writes of its own stays a home. The task then waits until a person chooses. */
function takeNewer(
  on: HomeWriter,
  nodeId: Id,
  { name, mark }: NodeMark,
  newest: Copy,
  homes: readonly Copy[],
): void {
  const { tx } = on;
  for (const home of homes.filter((one) => one.nodeId !== nodeId)) {
    stopUsers(tx, [name], home.nodeId);
    if (isOutdated(on, name, home)) {
      changeHome(tx, 'newer-copy', name, leftBehind(home));
    }
  }
  changeHome(tx, 'newer-copy', name, confirmed({ ...newest, ...siteOf(tx, nodeId), state: 'home' }, mark));
}

/** True if no task can have started on this home since the newer generation began. */
function isOutdated({ tx, places }: HomeWriter, name: string, home: Copy): boolean {
  const { nodeId, restoredAt, trouble } = home;
  const told = places.marks.get(nodeId, name);
  return (
    restoredAt !== undefined ||
    trouble === 'older' ||
    tx.get('node', nodeId) === undefined ||
    (told?.state === 'left' && isSameMark(told.mark, markOf(home)))
  );
}

function isOutOfSight({ state }: NodeMark): boolean {
  return state === 'missing' || state === 'other';
}

function generationOf(copy: Copy): number {
  return markOf(copy)?.generation ?? 0;
}
