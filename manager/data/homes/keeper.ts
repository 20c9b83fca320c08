// Keeps the records true, one node at a time. It gives running tasks a home after an upgrade, finds a host again after a
// restore, stores what nodes say of their file systems and marks, and stops replicas that run away from their data.
import { followsCompose } from '../../../shared/api/stack_labels.ts';
import type { Timer } from '../../../shared/clock.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { immobility } from '../../../shared/model/move.ts';
import type { Node } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { isSameMark, type MarkOrder } from '../../../shared/model/volumes/mark.ts';
import { type Copy, DATA_IN_USE, isFolder, waitsForData } from '../../../shared/model/volumes/volume.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { ReadView, Store, StoreChange } from '../../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../../store/loops/due_loop.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { inBatches } from '../../store/commit/weight.ts';
import { homeClaims, isScalingDown } from './claims.ts';
import { withLastUses } from './held_data.ts';
import { passSharedLabel, withDatabase } from './databases.ts';
import { adoptLasting } from './lasting.ts';
import { nextTasks } from './next_task.ts';
import { changeHome, noRecord } from './change_home.ts';
import { type CopyRecord, copiesOf, copyOn, hasStarted, isCopyRecord, isOnNode, usersOn } from './records.ts';
import { recordsOn, shutDown } from './release.ts';
import { adoptRunning, isAstray, weightWithHomes } from './settle.ts';
import { isOnMirror } from './mirror_records.ts';
import { isLostNode } from './absent_nodes.ts';
import { compareMark, namesToCompare, ordersFor } from './compare_marks.ts';
import {
  hasNewCounts,
  keepCounts,
  RAISE_EVERY_MS,
  raisesOfWritten,
  rivalledHomes,
  urgentRaises,
} from './counts.ts';
import { expectsOtherData, type HomeWriter, leftBehind } from './marks.ts';
import type { HomeSources } from './whereabouts.ts';

/** After this time, a node has reported the empty volume that a rejected task may have made. */
const PLAN_KEPT_MS = 60_000;
const ANSWER_WAIT_MS = 1_000;
/** An order is repeated after this time, if no report has shown its result. */
const ORDER_WAIT_MS = 10_000;
/** Bytes of the records that one mark may add. Generous on purpose. */
const MARK_BYTES = 1_024;

export interface HomeKeeperDependencies extends DueLoopDependencies {
  readonly volumes: VolumePlaces;
}

export class HomeKeeper implements Startable {
  private readonly dependencies: HomeKeeperDependencies;
  private readonly loop: DueLoop;
  private stopListening: (() => void) | undefined;
  private raising: Timer | undefined;

  constructor(dependencies: HomeKeeperDependencies) {
    this.dependencies = dependencies;
    this.loop = new DueLoop(dependencies, {
      all: () => allNodes(dependencies.store.view),
      affectedBy: (change) =>
        affectedBy({ view: dependencies.store.view, places: dependencies.volumes }, change),
      handle: (nodeId) => this.handle(nodeId),
    });
  }

  start(): Promise<void> {
    this.stopListening = this.dependencies.volumes.onReport((nodeId) => this.loop.ask(nodeId));
    this.keepRaising();
    return this.loop.start();
  }

  stop(): Promise<void> {
    this.stopListening?.();
    this.raising?.cancel();
    return this.loop.stop();
  }

  private keepRaising(): void {
    const { clock, store, volumes: places } = this.dependencies;
    this.raising = clock.after(RAISE_EVERY_MS, () => {
      this.keepRaising();
      for (const nodeId of allNodes(store.view)) {
        places.marks.order(nodeId, raisesOfWritten({ view: store.view, places }, nodeId));
      }
    });
  }

  private async handle(nodeId: Id): Promise<number | undefined> {
    const { store, volumes: places } = this.dependencies;
    await keepMarks(store, places, nodeId);
    for (const homeId of rivalledHomes({ view: store.view, places }, nodeId)) {
      this.loop.ask(homeId);
    }
    const node = store.view.get('node', nodeId);
    const former =
      node === undefined
        ? []
        : formerHomes(store.view, node).map((record) => ({
            record,
            isThere: hasData(places, node, record, store.now()),
          }));
    const records = [
      ...recordsOn(store.view, nodeId),
      ...former.flatMap(({ record, isThere }) => (isThere ? record : [])),
    ];
    for (const batch of inBatches(records, (record) => JSON.stringify(record).length)) {
      await store.update((tx) => {
        for (const record of batch.flatMap(({ id }) => tx.get('volume', id) ?? []).filter(isCopyRecord)) {
          keepRecord({ tx, places }, record, nodeId);
          keepLastUses({ tx, places }, record.spec.name, nodeId);
        }
      });
    }
    await adoptLasting(store, places, nodeId);
    await keepTasks(store, places, nodeId);
    await passSharedLabel(store, nodeId);
    if (former.some(({ isThere }) => isThere === undefined)) {
      return store.now() + ANSWER_WAIT_MS;
    }
    const orders = node?.status.state === 'down' ? [] : allOrders({ view: store.view, places }, nodeId);
    const isInPlace = (name: string) =>
      !isOnMirror(store.view, name, nodeId) ||
      places.mirrors.disksOn(nodeId).some(({ inside }) => inside.some((one) => one.name === name));
    places.marks.order(
      nodeId,
      orders.filter(({ name }) => isInPlace(name)),
    );
    if (orders.length > 0) {
      return store.now() + ORDER_WAIT_MS;
    }
    const hasPlans = records.some(({ copy }) => copy.state === 'planned');
    return hasPlans ? store.now() + PLAN_KEPT_MS : undefined;
  }
}

async function keepMarks(store: Store, places: VolumePlaces, nodeId: Id): Promise<void> {
  const names = namesToCompare({ view: store.view, places }, nodeId);
  const weightOf = (name: string) => MARK_BYTES + 2 * JSON.stringify(copiesOf(store.view, name)).length;
  for (const batch of inBatches(names, weightOf)) {
    await store.update((tx) => {
      for (const name of batch) {
        compareMark({ tx, places }, name, nodeId);
      }
    });
  }
  if (hasNewCounts({ view: store.view, places }, nodeId)) {
    await store.update((tx) => keepCounts(tx, places, nodeId));
  }
}

function allOrders(sources: HomeSources, nodeId: Id): readonly MarkOrder[] {
  return [...ordersFor(sources, nodeId), ...urgentRaises(sources, nodeId)];
}

async function keepTasks(store: Store, places: VolumePlaces, nodeId: Id): Promise<void> {
  const tasks = store.view
    .tasksByNode(nodeId)
    .filter((task) => isLive(task) && (task.data !== undefined || homeClaims(store.view, task).length > 0));
  for (const batch of inBatches(tasks, (task) => weightWithHomes(store.view, task))) {
    await store.update((tx) => {
      for (const task of batch.flatMap(({ id }) => tx.get('task', id) ?? []).filter(isLive)) {
        keepTask({ tx, places }, task);
      }
    });
  }
}

function keepTask(on: HomeWriter, task: Task): void {
  const { tx } = on;
  if (!hasStarted(task) && expectsOtherData(tx, task)) {
    shutDown(tx, task);
    return;
  }
  const service = tx.get('service', task.serviceId);
  if (service === undefined || isScalingDown(tx, task)) {
    return;
  }
  if (hasStarted(task)) {
    adoptRunning(on, task);
  }
  if (immobility(service.spec) === undefined && isAstray(on, task)) {
    shutDown(tx, task);
  }
}

function keepRecord(
  { tx, places }: HomeWriter,
  { spec: { name }, meta, copy }: CopyRecord,
  nodeId: Id,
): void {
  const told = places.get(nodeId, name);
  if (copy.nodeId !== nodeId) {
    if (copyOn(tx, name, nodeId) === undefined) {
      changeHome(tx, 'host-returned', name, { ...copy, nodeId });
      changeHome(tx, 'host-returned', name, noRecord(copy.nodeId));
    }
    return;
  }
  if (copy.state === 'planned' && copy.mark !== undefined && usersOn(tx, name, nodeId).length === 0) {
    // No task has started on the old copy after all.
    changeHome(tx, 'never-started', name, leftBehind(copy));
    return;
  }
  const isVoid =
    copy.state === 'planned' &&
    tx.now >= meta.updatedAt + PLAN_KEPT_MS &&
    usersOn(tx, name, nodeId).length === 0 &&
    !mayBeMarked({ tx, places }, name, copy);
  // While the node has the volume, the record says that nothing ever ran on it.
  if (isVoid && (isFolder(name) || (told === undefined && places.isComplete(nodeId)))) {
    changeHome(tx, 'never-started', name, noRecord(nodeId));
  } else if (told?.storage !== undefined && copy.state === 'left') {
    changeHome(tx, 'not-local', name, noRecord(nodeId));
  } else if (told !== undefined) {
    changeHome(tx, 'noted', name, { ...withDatabase(tx, copy, told), storage: told.storage ?? 'local' });
  }
}

function keepLastUses({ tx, places }: HomeWriter, name: string, nodeId: Id): void {
  const copy = copyOn(tx, name, nodeId);
  if (copy !== undefined) {
    changeHome(tx, 'noted', name, withLastUses({ view: tx, places }, name, copy, tx.now));
  }
}

/** Without its record, such a copy would look like a newer generation. */
function mayBeMarked({ tx, places }: HomeWriter, name: string, { nodeId, nextMark }: Copy): boolean {
  const told = places.marks.get(nodeId, name);
  return (
    nextMark !== undefined &&
    (tx.get('node', nodeId)?.status.state !== 'ready' ||
      (told?.state === 'current' && isSameMark(told.mark, nextMark)))
  );
}

/**
 * A restore removes the old managers and keeps their homes. Such a host joins again under its name, with a new id.
 * The name counts only for data without a mark, as in a backup of release 1.1.0. learn_marks.ts knows the others.
 */
function formerHomes(view: ReadView, node: Node): readonly CopyRecord[] {
  return view
    .volumesByHostname(node.description?.hostname ?? '')
    .filter(isCopyRecord)
    .filter(({ copy }) => copy.state === 'home' && view.get('node', copy.nodeId) === undefined)
    .filter(({ copy }) => copy.mark === undefined && !isLostNode(view, copy.nodeId));
}

/** A new machine may have the name of the old one. Undefined until the node has answered. */
function hasData(
  places: VolumePlaces,
  node: Node,
  { spec: { name }, copy }: CopyRecord,
  now: number,
): boolean | undefined {
  if (!isFolder(name)) {
    return places.get(node.id, name) !== undefined;
  }
  // A node of 1.0.0 cannot be asked.
  if (copy.storage !== 'local' || !hasFeature(node, 'stacks')) {
    return true;
  }
  const finding = places.paths.ask(name, now)?.get(node.id);
  return finding && finding.dataId !== '';
}

function affectedBy({ view, places }: HomeSources, change: StoreChange): readonly Id[] {
  switch (change.table) {
    case 'cluster':
      return change.action === 'update' && !same(change.previous.spec.labels, change.object.spec.labels)
        ? allNodes(view)
        : [];
    case 'node': {
      const { object: node } = change;
      const before = change.action === 'update' ? change.previous : undefined;
      const isSame =
        before?.role === node.role &&
        (before.managerStatus === undefined) === (node.managerStatus === undefined) &&
        same(before.description, node.description);
      // The last manager of an older release may be gone now.
      const isManager = [before, node].some(
        (one) => one?.role === 'manager' || one?.managerStatus !== undefined,
      );
      // Another node may be the same host under a new id.
      const hasGone =
        change.action === 'remove' || (node.status.state === 'down' && before?.status.state !== 'down');
      if ((isManager && !isSame) || (hasGone && view.volumesByNode(node.id).length > 0)) {
        return allNodes(view);
      }
      const hasReturned = before?.status.state === 'down' && node.status.state !== 'down';
      return isSame && !hasReturned ? [] : [node.id];
    }
    case 'service':
      if (change.action === 'remove') {
        return homeNodesOf(view, change.object);
      }
      // lasting.ts adds mounts to a spec and keeps its version.
      return change.action === 'update' &&
        (change.previous.specVersion !== change.object.specVersion ||
          !same(change.previous.spec.task.container.mounts, change.object.spec.task.container.mounts))
        ? [...nodesOf(view, change.object), ...homeNodesOf(view, change.object)]
        : [];
    case 'task': {
      const { serviceId, desiredState, nodeId } = change.object;
      const before = change.action === 'update' ? change.previous : undefined;
      const hasTurned =
        before !== undefined &&
        (waitsForData(before) !== waitsForData(change.object) ||
          change.object.status.errorCode === DATA_IN_USE ||
          (isOnNode(before) && !isOnNode(change.object)));
      const isDropped =
        desiredState === 'remove' && change.action === 'update' && change.previous.desiredState !== 'remove';
      const service =
        isDropped && view.taskCounts(serviceId).desired <= 1 ? view.get('service', serviceId) : undefined;
      return [
        ...(service === undefined ? [] : nodesOf(view, service)),
        ...(hasTurned && dataUses(change.object).length > 0 ? [nodeId] : []),
      ];
    }
    case 'volume': {
      const { copy, spec, counts } = change.object;
      if (counts !== undefined) {
        // A home has counted on, so a node with its mark and no record turns out to be a clone.
        return counts.flatMap(({ name }) =>
          places.marks.nodesWith(name).filter((id) => !copyOn(view, name, id)),
        );
      }
      const users = view.servicesByData(spec.name).flatMap((service) => nodesOf(view, service));
      return copy === undefined ? [] : [copy.nodeId, ...users, ...places.marks.nodesWith(spec.name)];
    }
    default:
      return [];
  }
}

function nodesOf(view: ReadView, { id, spec }: Service): readonly Id[] {
  const mayHaveData = spec.task.container.mounts.length > 0 || followsCompose(spec);
  const tasks = mayHaveData ? view.tasksByService(id) : [];
  return tasks.filter(isLive).map(({ nodeId }) => nodeId);
}

/** Those of a stopped or removed service too. */
function homeNodesOf(view: ReadView, service: Service): readonly Id[] {
  const tasks = service.spec.task.container.mounts.length === 0 ? [] : nextTasks(view, service);
  const names = new Set(tasks.flatMap(dataUses).map(({ name }) => name));
  return [...names].flatMap((name) => copiesOf(view, name)).map(({ nodeId }) => nodeId);
}

function allNodes(view: ReadView): readonly Id[] {
  return Array.from(view.all('node'), ({ id }) => id);
}

function isLive(task: Task): boolean {
  return isOnNode(task) && !isTerminal(task.desiredState);
}
