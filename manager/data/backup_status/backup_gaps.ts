// Finds what services write that no backup saves, because it has no home, or because a dump may lack it. It reads only
// the store. Pure.
import type { GapReason, LeftOutData } from '../../../shared/api/backups.ts';
import { PROJECT_PATH_LABEL } from '../../../shared/api/shipped_files.ts';
import type { Mount } from '../../../shared/model/container.ts';
import { isPerNode } from '../../../shared/model/job.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { ImageVolume } from '../../../shared/model/volumes/backup.ts';
import type { Copy } from '../../../shared/model/volumes/volume.ts';
import { planOfMount } from '../../../shared/model/volumes/volume_options.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import type { UnnamedVolume } from '../../../shared/protocol/backup.ts';
import { dataUses, nameFor, sourceOf } from '../../../shared/task_data.ts';
import { beginningOf } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { sharesDump, wishOf } from './backup_labels.ts';
import { claimsOf, isSingle } from '../homes/claims.ts';
import { copiesOf, copyOn, hasStarted, isOnNode } from '../homes/records.ts';
import { siteOf } from '../homes/whereabouts.ts';

/** So that the status fits into one message. */
export const MAX_GAPS = 2_000;
const MAX_NODES = 100;
/** They are part of the cluster's object, which is written often. */
const MAX_IMAGE_VOLUMES = { count: 200, length: 200 };
/** Devices, sockets and the whole host. Other paths of the system, such as /etc/letsencrypt, may hold data. */
const NO_DATA = /^\/(?:$|(?:dev|proc|sys|run|var\/(?:run|lock))(?:\/|$))/;

interface Gap {
  readonly name: string;
  readonly reason: GapReason;
  readonly nodeId: string;
}

/** @param isDumped says of a home that its files are not saved, because a dump is */
export function gapsOfService(
  view: ReadView,
  service: Service,
  isDumped: (name: string) => boolean,
): readonly LeftOutData[] {
  const ofImage = (clusterOf(view)?.backups?.imageVolumes ?? [])
    .filter(({ serviceId, target }) => serviceId === service.id && !hasMount(service, target))
    .map(({ target }): Mount => ({ type: 'volume', source: '', target, readOnly: false }));
  return [...service.spec.task.container.mounts.filter(isWritten), ...ofImage]
    .flatMap((mount) => leftOutOf(view, service, mount, isDumped))
    .slice(0, MAX_GAPS);
}

/** Of the volumes that nodes have named, those that no spec shows. */
export function imageVolumesAmong(view: ReadView, volumes: readonly UnnamedVolume[]): readonly ImageVolume[] {
  const found = new Map<string, ImageVolume>();
  for (const { taskId, target } of volumes) {
    const service = view.get('service', view.get('task', taskId)?.serviceId ?? '');
    if (service !== undefined && !hasMount(service, target)) {
      found.set(`${service.id} ${target}`, {
        serviceId: service.id,
        target: beginningOf(target, MAX_IMAGE_VOLUMES.length),
      });
    }
  }
  return [...found.values()].slice(0, MAX_IMAGE_VOLUMES.count);
}

function hasMount({ spec }: Service, target: string): boolean {
  return spec.task.container.mounts.some((mount) => cleanTarget(mount.target) === cleanTarget(target));
}

function isWritten(mount: Mount): boolean {
  const { fileSystem } = planOfMount(mount);
  return (
    !mount.readOnly && (mount.type === 'bind' || (mount.type === 'volume' && fileSystem?.type !== 'tmpfs'))
  );
}

function leftOutOf(
  view: ReadView,
  service: Service,
  mount: Mount,
  isDumped: (name: string) => boolean,
): readonly LeftOutData[] {
  const tasks = lastStarted(view, service);
  const gaps = (tasks.length === 0 ? [undefined] : tasks)
    .flatMap((task) => gapOf(view, service, mount, task) ?? [])
    .filter(({ name, reason }) => reason !== 'dump' || isDumped(name));
  const path = mount.volume?.labels[PROJECT_PATH_LABEL];
  const isUnwanted = wishOf(service, mount).kind === 'excluded';
  const byName = new Map<string, { readonly reason: GapReason; readonly nodeIds: Set<string> }>();
  for (const { name, reason, nodeId } of gaps) {
    const known = byName.get(name) ?? { reason, nodeIds: new Set() };
    byName.set(name, known);
    known.nodeIds.add(nodeId);
  }
  return Array.from(byName, ([name, { reason, nodeIds }]) => ({
    Name: name,
    ...(path !== undefined && { Path: path }),
    Service: service.spec.name,
    Nodes: [...nodeIds]
      .filter((id) => id !== '')
      .map((id) => copyOn(view, name, id)?.hostname ?? siteOf(view, id).hostname)
      .sort()
      .slice(0, MAX_NODES),
    Reason: isUnwanted ? 'label' : reason,
  }));
}

/** Of each replica. */
function lastStarted(view: ReadView, { id }: Service): readonly Task[] {
  const tasks = view
    .tasksByService(id)
    .filter(hasStarted)
    .toSorted((a, b) => a.meta.createdAt - b.meta.createdAt);
  return [...new Map(tasks.map((task) => [task.slot || task.nodeId, task])).values()];
}

/** @param task undefined if none has started. The data may be from tasks that are forgotten. */
function gapOf(view: ReadView, service: Service, mount: Mount, task: Task | undefined): Gap | undefined {
  const { spec } = service;
  const nodeId = task?.nodeId ?? '';
  const source = sourceOf(mount);
  if (source === undefined) {
    return gapOutsideData(mount, nodeId);
  }
  const name = (task && nameFor(task, source.name)) ?? source.name;
  const copies = task === undefined ? copiesOf(view, name) : [copyOn(view, name, nodeId) ?? []].flat();
  if (copies.some(isHome)) {
    return sharesDump(service, mount) ? { name, nodeId, reason: 'dump' } : undefined;
  }
  // The last task of a global service on a node that its data has left.
  if (copies.some(({ state }) => state === 'left') && isPerNode(spec.mode) && task && !isOnNode(task)) {
    return undefined;
  }
  const claim = task && claimsOf(view, task).find((one) => one.name === name);
  const hasLastingName = task === undefined || dataUses(task).some((use) => use.name === name);
  const reasons: readonly (readonly [boolean, GapReason])[] = [
    [source.isShared || copies.some(({ storage }) => storage === 'shared'), 'shared'],
    [copies.some(({ storage }) => storage === 'none'), 'file'],
    // A deploy ships a bound file in a volume, and keeps it from getting a home.
    [claim?.role === 'cache' && PROJECT_PATH_LABEL in claim.labels && Boolean(mount.volume?.subpath), 'file'],
    [isPerNode(spec.mode), 'global'],
    [!hasLastingName, 'template'],
    [claim?.role === 'cache', 'cache'],
    [!isSingle(spec) && claim?.role !== 'writer', 'replicas'],
  ];
  // After a move or a restore, the home is elsewhere before a task has started there.
  const [, reason] = reasons.find(([applies]) => applies) ?? [];
  return reason === undefined && copiesOf(view, name).some(isHome)
    ? undefined
    : { name, nodeId, reason: reason ?? 'homeless' };
}

function isHome({ state, storage }: Copy): boolean {
  return state === 'home' && storage === 'local';
}

function gapOutsideData(mount: Mount, nodeId: string): Gap | undefined {
  const { type, source, target } = mount;
  const { fileSystem } = planOfMount(mount);
  const path = type === 'bind' ? source : fileSystem?.type === 'bind' ? fileSystem.device : undefined;
  if (path !== undefined) {
    const name = cleanTarget(path);
    return NO_DATA.test(name) ? undefined : { name, nodeId, reason: 'system' };
  }
  return { name: source || target, nodeId, reason: source === '' ? 'unnamed' : 'shared' };
}
