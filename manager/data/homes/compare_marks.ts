// Compares the records of one node with the marks that it has reported. A record notes what is wrong with its data, and the
// node gets orders for the marks that it lacks.
import type { Id } from '../../../shared/model/meta.ts';
import {
  type DataTrouble,
  isEarlierMark,
  isSameMark,
  type MarkOrder,
  type NodeMark,
} from '../../../shared/model/volumes/mark.ts';
import { type Copy, isFolder, markOf, waitsForData } from '../../../shared/model/volumes/volume.ts';
import type { ReadView } from '../../store/api.ts';
import { isBehind } from './counts.ts';
import { learnMark } from './learn_marks.ts';
import { confirmed, expectedOf, type HomeWriter, managersKnowMarks, withMark } from './marks.ts';
import { changeHome, noRecord } from './change_home.ts';
import { copiesOf, copyOn, hasStarted, usersOn } from './records.ts';
import { recordsOn, shutDown } from './release.ts';
import { settleLate } from './settle.ts';
import type { HomeSources } from './whereabouts.ts';

const TROUBLE_OF_STATE: Partial<Record<NodeMark['state'], DataTrouble>> = {
  left: 'older',
  missing: 'missing',
  other: 'other',
};

/** The data of which both the node and the store know something. */
export function namesToCompare({ view, places }: HomeSources, nodeId: Id): readonly string[] {
  if (!places.marks.hasReported(nodeId) || !managersKnowMarks(view)) {
    return [];
  }
  const reported = places.marks.on(nodeId).filter(({ name }) => copiesOf(view, name).length > 0);
  return [
    ...new Set([...recordsOn(view, nodeId).map(({ spec }) => spec), ...reported].map(({ name }) => name)),
  ];
}

export function compareMark(on: HomeWriter, name: string, nodeId: Id): void {
  const { tx, places } = on;
  if (!places.marks.hasReported(nodeId) || tx.get('node', nodeId) === undefined) {
    return;
  }
  const told = places.marks.get(nodeId, name);
  // The last report of a node that is down may be that of a host which has joined again since.
  if (told !== undefined && tx.get('node', nodeId)?.status.state !== 'down') {
    learnMark(on, nodeId, told);
  }
  const plan = copyOn(tx, name, nodeId);
  // A power cut may have erased the node's memory of the start, but not the mark.
  const isMarked = told?.state !== 'left' && isSameMark(told?.mark, plan?.nextMark);
  if (plan?.state === 'planned' && isMarked && usersOn(tx, name, nodeId).length === 0) {
    settleLate(tx, name, plan);
  }
  const copy = copyOn(tx, name, nodeId);
  if (copy?.state !== 'home' || copy.storage !== 'local') {
    return;
  }
  if (isRemoved(on, copy, told)) {
    if (hasRestoredWriter(tx, copy)) {
      // A person may have put files back by hand, into a new volume of that name.
      const trouble = places.get(nodeId, name) === undefined ? 'missing' : 'other';
      changeHome(tx, 'noted', name, { ...copy, trouble });
    } else {
      changeHome(tx, 'removed', name, noRecord(nodeId));
    }
    return;
  }
  const marked = told && isAfterBackup(copy, told) ? confirmed(copy, told.mark) : withMark(on, name, copy);
  const home = told && isSameMark(told.mark, markOf(marked)) ? confirmed(marked, told.mark) : marked;
  const { trouble: _, ...sound } = home;
  const trouble = troubleOf(on, name, home, told);
  changeHome(tx, 'noted', name, { ...sound, ...(trouble && { trouble }) });
  if (told !== undefined && isBehind(tx, told) && trouble === 'older' && copy.trouble !== 'older') {
    // The host has returned to a snapshot with its memory, so a task may still run. The next one waits.
    for (const task of usersOn(tx, name, nodeId).filter(hasStarted)) {
      shutDown(tx, task);
    }
  }
}

/** What the node must still write. */
export function ordersFor(sources: HomeSources, nodeId: Id): readonly MarkOrder[] {
  const { view, places } = sources;
  const orders: MarkOrder[] = [];
  for (const { spec, copy } of places.marks.hasReported(nodeId) ? recordsOn(view, nodeId) : []) {
    const { name } = spec;
    const told = places.marks.get(nodeId, name);
    if (copy.state === 'home' && copy.storage === 'local' && copy.nextMark !== undefined) {
      const { nextMark: mark, chosen } = copy;
      orders.push({ action: 'stamp', name, mark, ...(chosen !== undefined && { chosen }) });
    } else if (told !== undefined && mustLeave(sources, copy, told)) {
      orders.push({ action: 'leave', name, mark: told.mark });
    }
  }
  return orders;
}

/** A plan is left if its task has marked the data, and the home has stayed elsewhere. */
function mustLeave({ view }: HomeSources, copy: Copy, { name, mark, state }: NodeMark): boolean {
  const isKnown = isSameMark(copy.mark, mark) || isSameMark(copy.nextMark, mark);
  if (copy.state === 'home' || !isKnown || state === 'left' || state === 'removed') {
    return false;
  }
  const mayBegin = usersOn(view, name, copy.nodeId).some((task) => expectedOf(task, name)?.accepts === 'any');
  const hasOtherHome = copiesOf(view, name).some(
    (other) => other.state === 'home' && markOf(other)?.id === mark.id,
  );
  return !mayBegin && (copy.state === 'left' || hasOtherHome);
}

/** True if the data began anew on this node after the backup of the state, or came back to it and left again. */
function isAfterBackup(home: Copy, { mark, state }: NodeMark): boolean {
  if (home.restoredAt === undefined || state === 'removed') {
    return false;
  }
  return mark.id === markOf(home)?.id ? isEarlierMark(markOf(home), mark) : state === 'current';
}

/** Only `volume rm` ends a home in this way. A volume that is merely absent may be on a disk that is not mounted. */
function isRemoved({ tx, places }: HomeWriter, copy: Copy, told: NodeMark | undefined): boolean {
  // A task whose end is not stored yet would make the home again.
  if (told?.state !== 'removed' || usersOn(tx, told.name, copy.nodeId).some(hasStarted)) {
    return false;
  }
  const mark = markOf(copy);
  return mark === undefined
    ? places.get(copy.nodeId, told.name) === undefined
    : mark.id === told.mark.id && mark.generation <= told.mark.generation;
}

/** Such a service may have been removed with its volume. Who brings it back wants its data too, and no empty start. */
function hasRestoredWriter(view: ReadView, { restoredAt, writers }: Copy): boolean {
  const services = writers.flatMap(({ service }) => view.byName('service', service));
  return restoredAt !== undefined && services.some(({ meta }) => meta.createdAt <= restoredAt);
}

function troubleOf(
  { tx, places }: HomeWriter,
  name: string,
  home: Copy,
  told: NodeMark | undefined,
): DataTrouble | undefined {
  const { nodeId, mark } = home;
  if (told !== undefined && isSameMark(told.mark, markOf(home))) {
    return isBehind(tx, told) ? 'older' : TROUBLE_OF_STATE[told.state];
  }
  const isThere = !isFolder(name) && places.get(nodeId, name) !== undefined;
  if (
    home.nextMark !== undefined ||
    (told === undefined && (isFolder(name) || !places.marks.isComplete(nodeId)))
  ) {
    // The report proves nothing, because it may be older than the data. A task that waits has looked.
    const isMissed = home.trouble !== undefined || usersOn(tx, name, nodeId).some(waitsForData);
    return isMissed && !isThere ? 'missing' : undefined;
  }
  if (told === undefined || told.state === 'removed') {
    return isThere ? 'other' : 'missing';
  }
  if (told.state === 'missing') {
    return 'missing';
  }
  return isEarlierMark(told.mark, mark) ? 'older' : 'other';
}
