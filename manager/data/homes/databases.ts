// What the managers know of a database. All of it is what nodes have seen and reported.
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { NodeVolume } from '../../../shared/model/volumes/node_volumes.ts';
import { type Copy, SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import type { Program } from '../../../shared/server_command.ts';
import { type DataSource, dataUses, unsharedWrites } from '../../../shared/task_data.ts';
import type { ReadView, Store } from '../../store/api.ts';
import { inBatches, taskWeight } from '../../store/commit/weight.ts';
import { managersKnowMarks } from './marks.ts';
import { nextTask } from './next_task.ts';
import { copiesOf, isOnNode } from './records.ts';
import type { HomeSources } from './whereabouts.ts';

export interface Database {
  /** The nodes that have seen it. */
  readonly nodeIds: readonly Id[];
  /** Names of the services that run its server. Where no node has named one that exists, each writer of the home counts. */
  readonly servers: readonly string[];
  /** Other nodes reach the same files. */
  readonly isShared: boolean;
  /** A node sees every task that could reach its files, and keeps a second server away. */
  readonly isGuarded: boolean;
}

/** Undefined for other data. */
export function databaseOf({ view, places }: HomeSources, data: DataSource): Database | undefined {
  const copies = new Map(copiesOf(view, data.name).map((copy) => [copy.nodeId, copy]));
  const reporters = data.isShared
    ? Array.from(view.all('node'), ({ id }) => id)
    : places.nodesWith(data.name);
  const nodeIds: Id[] = [];
  const servers: string[] = [];
  for (const nodeId of new Set([...copies.keys(), ...reporters])) {
    const copy = copies.get(nodeId);
    const { isDatabase = copy?.isDatabase, server = '' } = places.get(nodeId, data.name) ?? {};
    if (isDatabase && copy?.state !== 'left') {
      const writers = copy?.writers.map(({ service }) => service) ?? [];
      nodeIds.push(nodeId);
      servers.push(...(view.byName('service', server).length > 0 ? [server] : writers));
    }
  }
  const isShared = data.isShared || nodeIds.some((id) => copies.get(id)?.storage === 'shared');
  const nodes = nodeIds.flatMap((id) => view.get('node', id) ?? []);
  const isGuarded = !isShared && nodes.every((node) => hasFeature(node, 'data-rules'));
  return nodeIds.length === 0 ? undefined : { nodeIds, servers, isShared, isGuarded };
}

/** The record keeps what the node has seen, because the rules must also hold while that node is down. */
export function withDatabase(view: ReadView, copy: Copy, { isDatabase }: NodeVolume): Copy {
  const { isDatabase: _, ...rest } = copy;
  if (isDatabase === undefined || !managersKnowMarks(view)) {
    return copy;
  }
  return isDatabase ? { ...rest, isDatabase } : rest;
}

/** A label of a service restarts no task. But a node knows only its tasks, and one of them may wait for this label. */
export async function passSharedLabel(store: Store, nodeId: Id): Promise<void> {
  const wantedBy = (view: ReadView, task: Task) =>
    view.get('service', task.serviceId)?.spec.labels[SHARED_WRITES_LABEL];
  const isStale = (view: ReadView, task: Task) =>
    view.get('service', task.serviceId) !== undefined &&
    wantedBy(view, task) !== task.labels[SHARED_WRITES_LABEL];
  const stale = store.view
    .tasksByNode(nodeId)
    .filter((task) => isOnNode(task) && isStale(store.view, task) && dataUses(task).length > 0);
  for (const batch of inBatches(stale, taskWeight)) {
    await store.update((tx) => {
      for (const task of batch
        .flatMap(({ id }) => tx.get('task', id) ?? [])
        .filter((one) => isStale(tx, one))) {
        const { [SHARED_WRITES_LABEL]: _, ...labels } = task.labels;
        const value = wantedBy(tx, task);
        tx.update('task', {
          ...task,
          labels: { ...labels, ...(value !== undefined && { [SHARED_WRITES_LABEL]: value }) },
        });
      }
    });
  }
}

/** The services whose first replica writes the data, and has no label that shares it. */
export function writersOf(view: ReadView, name: string): readonly Service[] {
  return view
    .servicesByData(name)
    .filter((service) => unsharedWrites(nextTask(view, service, 1)).includes(name));
}

export function programOf({ image, imagePin, command, args }: ContainerSpec): Program {
  return { image, imageId: imagePin?.likeness, words: [...command, ...args] };
}
