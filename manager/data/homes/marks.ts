// Gives data its marks, and says which marks a task must find on its node. It knows no disk: the agent compares.
import { createHash } from 'node:crypto';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import {
  type DataMark,
  type ExpectedData,
  isEarlierMark,
  isSameMark,
} from '../../../shared/model/volumes/mark.ts';
import { type Copy, isFolder, MAX_LINEAGE, markOf } from '../../../shared/model/volumes/volume.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { isBehind } from './counts.ts';
import { copiesOf, copyOn, usersOn, writerOf } from './records.ts';

/** Hexadecimal digits. */
const ID_LENGTH = 24;
/** Workers find a restored manager within seconds. One that needs longer counts as lost. */
const RESTORE_WAIT_MS = 30_000;

export interface HomeWriter {
  readonly tx: WriteTransaction;
  readonly places: VolumePlaces;
}

/** False while a manager is older than 1.2.0. One that has never described itself does not count, as for homes. */
export function managersKnowMarks(view: ReadView): boolean {
  const known = view.managers().filter((node) => node.description !== undefined);
  return upgradeProblem(known, 'data-marks', '') === undefined;
}

/**
 * The mark of a generation that begins on this node.
 * @param earlier marks of the same data, the best first. Without any, the data gets a new id
 */
export function issueMark(
  { tx, places }: HomeWriter,
  name: string,
  nodeId: Id,
  earlier: readonly (DataMark | undefined)[],
): DataMark {
  const origin = newDataId(tx, name, nodeId);
  const id = earlier.find((mark) => mark !== undefined)?.id ?? origin;
  const known = [
    ...earlier,
    ...copiesOf(tx, name).flatMap(({ mark, nextMark }) => [mark, nextMark]),
    // The node remembers the mark of a removed copy, whose record is gone.
    places.marks.get(nodeId, name)?.mark,
  ];
  const generations = known.map((mark) => (mark?.id === id ? mark.generation : 0));
  return { id, generation: Math.max(0, ...generations) + 1, origin };
}

/** Gives a home from before marks the one that its node has, or a new one. */
export function withMark({ tx, places }: HomeWriter, name: string, home: Copy): Copy {
  if (markOf(home) !== undefined || !managersKnowMarks(tx)) {
    return home;
  }
  const told = places.marks.get(home.nodeId, name);
  return told === undefined || told.state === 'removed'
    ? { ...home, nextMark: issueMark({ tx, places }, name, home.nodeId, []) }
    : confirmed(home, told.mark);
}

/** The copy with the mark of the generation that this task begins on it. It continues what the service has written. */
export function withNextMark({ tx, places }: HomeWriter, name: string, copy: Copy, task: Task): Copy {
  if (!managersKnowMarks(tx)) {
    return copy;
  }
  const begun = [task, ...usersOn(tx, name, copy.nodeId)]
    .map((user) => expectedOf(user, name))
    .find((expected) => expected?.accepts === 'any' && isSameMark(expected.mark, copy.nextMark));
  if (begun !== undefined) {
    return copy;
  }
  const copies = copiesOf(tx, name);
  const written = copies.filter((other) => writerOf(other, task.serviceName) !== undefined);
  const ownerless = copies.filter(({ state, writers }) => state === 'left' && writers.length === 0);
  const told = places.marks.get(copy.nodeId, name);
  const earlier = [
    ...written.filter(({ state }) => state === 'home').map(markOf),
    ...[...written, copy, ...ownerless].map(markOf),
    told?.state === 'current' ? told.mark : undefined,
    ...marksOfEarlierTasks({ tx, places }, name, task),
  ];
  const nextMark = issueMark({ tx, places }, name, copy.nodeId, earlier);
  const isThere = !isFolder(name) && places.get(copy.nodeId, name) !== undefined;
  const hasFiles = isThere && (told?.state === 'current' || told?.state === 'left');
  // An older copy lacks rows of its generation, so it does not continue that.
  return hasFiles && !isBehind(tx, told)
    ? { ...continued(copy, told.mark, nextMark), nextMark }
    : { ...copy, nextMark };
}

/** The generation begins on files that have a mark. So the backups of that mark are those of this data, and no others. */
function continued(copy: Copy, mark: DataMark, nextMark: DataMark): Copy {
  const { backup: _, ...unsaved } = copy;
  const before = isSameMark(copy.lineage?.[0], mark) ? (copy.lineage ?? []) : [mark];
  return {
    ...(isSameMark(copy.mark, mark) ? copy : unsaved),
    lineage: [nextMark, ...before].slice(0, MAX_LINEAGE),
  };
}

/** A later generation in the same record may have begun empty. */
export function lineageOf(copy: Copy): readonly DataMark[] {
  const { lineage = [] } = copy;
  const mark = markOf(copy);
  if (mark === undefined) {
    return [];
  }
  return isSameMark(lineage[0], mark) ? lineage : [mark];
}

/** Newest first. A home that was released while its data was missing has no record any more. `volume rm` ends an id. */
function marksOfEarlierTasks({ tx, places }: HomeWriter, name: string, task: Task): readonly DataMark[] {
  const removed = Array.from(places.marks.nodesWith(name), (nodeId) => places.marks.get(nodeId, name))
    .filter((told) => told?.state === 'removed')
    .map((told) => told?.mark.id);
  return tx
    .tasksBySlot(task.serviceId, task.slot)
    .toSorted((a, b) => b.meta.createdAt - a.meta.createdAt)
    .flatMap((other) => expectedOf(other, name)?.mark ?? [])
    .filter(({ id }) => !removed.includes(id));
}

/** The mark that the node has reported, unless it is left or a later one is known. Data that is found keeps it. */
export function foundMark({ tx, places }: HomeWriter, name: string, nodeId: Id): DataMark | undefined {
  const told = places.marks.get(nodeId, name);
  const known = [
    ...copiesOf(tx, name).map(markOf),
    ...Array.from(places.marks.nodesWith(name), (id) => places.marks.get(id, name)?.mark),
  ];
  const isLast = told?.state === 'current' && !known.some((mark) => isEarlierMark(told.mark, mark));
  return isLast && managersKnowMarks(tx) ? told.mark : undefined;
}

/** After a restore of the state, a node that has not registered yet may have a newer copy. @returns the time left, ms */
export function restoreWaitMs(view: ReadView, places: VolumePlaces, home: Copy, now: number): number {
  const leftMs = home.restoredAt === undefined ? 0 : home.restoredAt + RESTORE_WAIT_MS - now;
  return leftMs > 0 && [...view.all('node')].some(({ id }) => places.count(id) === undefined) ? leftMs : 0;
}

/** True for a task that was assigned for data which the records no longer have on its node. */
export function expectsOtherData(view: ReadView, { data = [], nodeId }: Task): boolean {
  return data.some(({ name, mark }) => {
    const copy = copyOn(view, name, nodeId);
    return copy === undefined || !isSameMark(markOf(copy), mark);
  });
}

/** What a task must find of a copy that is a home. */
export function expectedAt(name: string, home: Copy): ExpectedData | undefined {
  const mark = markOf(home);
  if (mark === undefined || home.storage !== 'local') {
    return undefined;
  }
  // A chosen copy gets its mark by an order, because the node may have to rename it first.
  const mayLackMark = home.nextMark !== undefined && home.chosen === undefined;
  return { name, mark, accepts: mayLackMark ? 'unmarked' : 'marked' };
}

export function expectedOf({ data = [] }: Task, name: string): ExpectedData | undefined {
  return data.find((expected) => expected.name === name);
}

/** The copy after its node has reported this mark. */
export function confirmed(
  { nextMark: _next, chosen: _chosen, trouble: _trouble, ...copy }: Copy,
  mark: DataMark,
): Copy {
  return { ...copy, mark };
}

/** Only a home has trouble, or waits for news after a restore. With trouble, its backup is not one of the node's files. */
export function leftBehind({ trouble, restoredAt: _at, chosen: _chosen, backup, ...copy }: Copy): Copy {
  return { ...copy, state: 'left', ...(backup && trouble === undefined && { backup }) };
}

/** A node could claim a home by its id, so workers must not be able to guess it. They do not know the token. */
function newDataId(tx: WriteTransaction, name: string, nodeId: Id): string {
  const secret = clusterOf(tx)?.rootCa.joinTokens.manager;
  const seed = JSON.stringify([secret, name, nodeId, tx.now]);
  return createHash('sha256').update(seed).digest('hex').slice(0, ID_LENGTH);
}
