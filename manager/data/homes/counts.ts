// The counters of marks in the store. Each node has one record with all of its counters, so one raft entry stores them,
// however many volumes the node has. A number gets here only from the report of a home, so its disk has it first.
import { memo } from '../../../shared/memo.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import {
  countOf,
  type DataMark,
  isSameMark,
  type MarkOrder,
  type NodeMark,
} from '../../../shared/model/volumes/mark.ts';
import type { CopyCount } from '../../../shared/model/volumes/volume.ts';
import { LOCAL_DRIVER } from '../../../shared/model/volumes/volume_options.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { isNodeAway } from './absent_nodes.ts';
import { recordIdOf } from './change_home.ts';
import { copiesOf, copyOn, hasStarted, isCopyRecord, isOnNode } from './records.ts';

/** A copy of a disk that is younger than this may still pass for a home with a running writer. */
export const RAISE_EVERY_MS = 180_000;
/** No volume and no folder has it. */
const RECORD_NAME = '';
const NO_COUNTS: readonly CopyCount[] = [];

interface Sources {
  readonly view: ReadView;
  readonly places: VolumePlaces;
}

const byName = memo((counts: readonly CopyCount[]) => new Map(counts.map((one) => [one.name, one])));

export function countsOn(view: ReadView, nodeId: Id): readonly CopyCount[] {
  return view.get('volume', recordIdOf(RECORD_NAME, nodeId))?.counts ?? NO_COUNTS;
}

/** The highest counter that a home with this mark has reported. 0 until the mark counts. */
export function lastCount(view: ReadView, name: string, mark: DataMark): number {
  return Math.max(0, ...copiesOf(view, name).map(({ nodeId }) => storedCount(view, name, nodeId, mark)));
}

export function storedCount(view: ReadView, name: string, nodeId: Id, mark: DataMark): number {
  return countOf(byName(countsOn(view, nodeId)).get(name), mark);
}

/** True if the node sees a disk with this mark, and that is an older copy. */
export function isBehind(view: ReadView, { name, mark, state, count }: NodeMark): boolean {
  const seesDisk = state === 'current' || state === 'left';
  return seesDisk && count !== undefined && count < lastCount(view, name, mark);
}

/** Stores what the node has reported of its homes, and drops the counters of copies that have ended. No counter falls. */
export function keepCounts(tx: WriteTransaction, places: VolumePlaces, nodeId: Id): void {
  storeCounts(tx, nodeId, nextCounts({ view: tx, places }, nodeId));
}

export function hasNewCounts(sources: Sources, nodeId: Id): boolean {
  return !same(nextCounts(sources, nodeId), countsOn(sources.view, nodeId));
}

/** For a record that follows its host to a new node id. */
export function carryCount(tx: WriteTransaction, nodeId: Id, counted: CopyCount): void {
  const others = countsOn(tx, nodeId).filter(({ name }) => name !== counted.name);
  storeCounts(tx, nodeId, counted.count === 0 ? others : [...others, counted]);
}

/** For a session that begins, before its first task. The node may have returned to a snapshot, with the tasks of that time. */
export function expectedCounts(view: ReadView, nodeId: Id): readonly MarkOrder[] {
  return countsOn(view, nodeId).map((counted) => ({ action: 'expect', ...counted }));
}

/** Every few minutes. Only the leader knows that a disk is not behind, so a node never counts on by its own clock. */
export function raisesOfWritten(sources: Sources, nodeId: Id): readonly MarkOrder[] {
  const raises = possibleRaises(sources, nodeId);
  const tasks = raises.length === 0 ? [] : sources.view.tasksByNode(nodeId);
  const uses = tasks.filter((task) => isOnNode(task) && hasStarted(task)).flatMap(dataUses);
  const written = new Set(uses.filter(({ isWritten }) => isWritten).map(({ name }) => name));
  return raises.filter(({ name }) => written.has(name));
}

/** The raises that cannot wait, also of data without a writer. After an upgrade, a mark begins to count with one. */
export function urgentRaises(sources: Sources, nodeId: Id): readonly MarkOrder[] {
  const hasRival = (name: string) =>
    sources.places.marks.nodesWith(name).some((otherId) => rivalledHome(sources, otherId, name) === nodeId);
  return possibleRaises(sources, nodeId).filter(({ name, count }) => count === 0 || hasRival(name));
}

/** The nodes that `urgentRaises` concerns because of this node's report. */
export function rivalledHomes(sources: Sources, nodeId: Id): readonly Id[] {
  const homes = sources.places.marks.on(nodeId).map(({ name }) => rivalledHome(sources, nodeId, name));
  return homes.filter((homeId) => homeId !== undefined);
}

/**
 * The home whose mark and counter this other node has too. The node is a clone, or the same host under a new id.
 * The old entry of a host cannot count on, so a raise tells the two apart.
 */
function rivalledHome({ view, places }: Sources, nodeId: Id, name: string): Id | undefined {
  const told = places.marks.get(nodeId, name);
  const copies = copiesOf(view, name);
  if (told?.state !== 'current' || isNodeAway(view, nodeId)) {
    return undefined;
  }
  const isRecorded = copies.some((copy) => copy.nodeId === nodeId && isSameMark(copy.mark, told.mark));
  if (isRecorded || told.count !== lastCount(view, name, told.mark)) {
    return undefined;
  }
  return copies.find((copy) => copy.state === 'home' && isSameMark(copy.mark, told.mark))?.nodeId;
}

/** An order for each sound home of the node. */
function possibleRaises({ view, places }: Sources, nodeId: Id): readonly MarkOrder[] {
  const raises: MarkOrder[] = [];
  for (const { name, mark, count } of managersKnowCounts(view) ? places.marks.on(nodeId) : []) {
    const copy = copyOn(view, name, nodeId);
    const isSound = copy?.state === 'home' && copy.storage === 'local' && copy.trouble === undefined;
    const isSettled = copy?.nextMark === undefined && isSameMark(copy?.mark, mark);
    if (isSound && isSettled && count !== undefined) {
      raises.push({ action: 'raise', name, mark, count: lastCount(view, name, mark) });
    }
  }
  return raises;
}

function nextCounts({ view, places }: Sources, nodeId: Id): readonly CopyCount[] {
  const stored = byName(countsOn(view, nodeId));
  const mayRise = managersKnowCounts(view);
  const counts: CopyCount[] = [];
  for (const { spec, copy } of view.volumesByNode(nodeId).filter(isCopyRecord)) {
    const { name } = spec;
    const { mark } = copy;
    const told = places.marks.get(nodeId, name);
    const isOfHome = copy.state === 'home' && told?.state === 'current' && isSameMark(told.mark, mark);
    const reported = mayRise && isOfHome ? (told.count ?? 0) : 0;
    const count = Math.max(reported, countOf(stored.get(name), mark));
    if (mark !== undefined && count > 0) {
      counts.push({ name, mark, count });
    }
  }
  return counts.sort((a, b) => (a.name < b.name ? -1 : 1));
}

function storeCounts(tx: WriteTransaction, nodeId: Id, counts: readonly CopyCount[]): void {
  const id = recordIdOf(RECORD_NAME, nodeId);
  const stored = tx.get('volume', id);
  if (same(stored?.counts ?? NO_COUNTS, counts)) {
    return;
  }
  if (counts.length === 0) {
    tx.remove('volume', id);
  } else if (stored === undefined) {
    const meta = { version: 0, createdAt: tx.now, updatedAt: tx.now };
    tx.create('volume', { id, meta, spec: { name: RECORD_NAME, labels: {}, driver: LOCAL_DRIVER }, counts });
  } else {
    tx.update('volume', { ...stored, counts });
  }
}

/** A manager that has never described itself does not count, as for marks. */
function managersKnowCounts(view: ReadView): boolean {
  const known = view.managers().filter((node) => node.description !== undefined);
  return upgradeProblem(known, 'data-rules', '') === undefined;
}
