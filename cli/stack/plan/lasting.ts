// What lasts under Compose lasts in a stack: an image's volumes, and the hostname of a stateful replica. This completes a
// wanted spec with those of the stored service, and says what they mean. manager/data/homes/lasting.ts completes stored specs. Pure.
import { COMPOSE_LABEL } from '../../../shared/api/stack_labels.ts';
import {
  hostnameLabels,
  IMAGE_PATHS_LABEL,
  isLastingHostname,
  lastingHostname,
} from '../../../shared/api/stack_names.ts';
import type { Mount, Service, ServiceSpec, Task } from '../../client/types.ts';
import {
  type ClusterState,
  dataMounts,
  hasFeature,
  IMAGE_ID_LABEL,
  isImageVolume,
  isJob,
  mountsOf,
  type Remarks,
  volumeLabels,
  WAIT_LABEL,
  withMounts,
  without,
} from '../model.ts';
import { isEquivalent } from './difference.ts';
import { newestFirst } from './tasks.ts';

/** A container without a hostname has so much of its id. */
const SHORT_ID_LENGTH = 12;

/** @param tasks of the stored service */
export function withLasting(
  wanted: ServiceSpec,
  stored: ServiceSpec | undefined,
  tasks: readonly Task[],
): ServiceSpec {
  if (isJob(wanted)) {
    return wanted;
  }
  const spec = stored === undefined ? wanted : withStoredHostname(withStoredVolumes(wanted, stored), stored);
  const added = newImageVolumes(spec, stored);
  const bare = withMounts(
    spec,
    mountsOf(spec).filter((mount) => !added.includes(mount)),
  );
  // These alone restart no task. The managers add them from what the tasks have.
  if (stored !== undefined && hasSameTasks(stored, bare)) {
    return added.length === 0 ? spec : { ...bare, Labels: without(spec.Labels, IMAGE_PATHS_LABEL) };
  }
  const hasHostsName = spec.TaskTemplate.Networks?.some(({ Target }) => Target === 'host');
  return spec.TaskTemplate.ContainerSpec.Hostname || hasHostsName || !isStateful(spec)
    ? spec
    : withHostname(spec, lastingHostname(spec.Name, hostnamesOf(tasks)));
}

/** @param wanted as the file has it @param spec as it is sent */
export function lastingRemarks(
  wanted: ServiceSpec,
  {
    action,
    spec,
    stored,
  }: { readonly action: string; readonly spec: ServiceSpec; readonly stored: Service | undefined },
  { nodes, tasks, copies }: ClusterState,
): Remarks {
  if (isCache(spec)) {
    return { warnings: [], problems: [] };
  }
  const paths = newImageVolumes(wanted, stored?.Spec)
    .map(({ Target }) => Target)
    .join(', ');
  const replaced = stored === undefined ? [] : replacedTasks(spec, stored, tasks, action === 'replace');
  const isTakeover = replaced.length > 0 && stored?.Spec.Labels?.[COMPOSE_LABEL] === undefined;
  const keep = `first run \`skein service update --label-add ${COMPOSE_LABEL}=true ${spec.Name}\`, which keeps it and restarts no task`;
  const starting = stored === undefined ? [] : startWarnings(stored.Spec, replaced);
  if (paths === '') {
    const isBlind = isTakeover && !isJob(spec) && wanted.Labels?.[IMAGE_PATHS_LABEL] === undefined;
    const blind = `the image of ${spec.Name} cannot be read. If it has a VOLUME, that data ends with the present task: ${keep}`;
    return { warnings: [...(isBlind ? [blind] : []), ...starting], problems: [] };
  }
  // The label would let a service start empty on another node, also without the data that it has beside these volumes.
  const own = mountsOf(spec).filter(
    (mount) => !isImageVolume(mount) && volumeLabels(mount)[WAIT_LABEL] !== 'false',
  );
  const isAtHome = copies.some(({ State, Users }) => State === 'home' && Users.includes(spec.Name));
  const hasHome = isAtHome || isStateful(withMounts(spec, own));
  const forCache = hasHome ? '' : `. For a cache, give the service the label ${WAIT_LABEL}=false`;
  const earlier = nodes.filter(
    (node) => !hasFeature(node, 'stack-data') && replaced.some(({ NodeID }) => NodeID === node.ID),
  );
  const home = `${spec.Name} gets a home, because its image keeps data in ${paths}. Each replica stays on its node, and waits while that is away${forCache}`;
  const loss = `${spec.Name} has data in ${paths} that ends with its present task`;
  return {
    warnings: [...(spec.Mode?.Global === undefined && !hasHome ? [home] : []), ...starting],
    problems: [
      ...earlier.map(
        ({ ID, Description }) =>
          `${loss}: upgrade ${Description?.Hostname ?? ID} first${isTakeover ? '' : ', which keeps it'}${forCache}`,
      ),
      ...(isTakeover ? [`${loss}, because docker stack deploy made it: ${keep}${forCache}`] : []),
    ],
  };
}

function isCache({ Labels, TaskTemplate }: ServiceSpec): boolean {
  return [Labels, TaskTemplate.ContainerSpec.Labels].some((labels) => labels?.[WAIT_LABEL] === 'false');
}

/** Those whose program runs. */
function replacedTasks(
  spec: ServiceSpec,
  { ID, Spec }: Service,
  tasks: readonly Task[],
  isCreatedAgain: boolean,
): readonly Task[] {
  return !isCreatedAgain && hasSameTasks(Spec, spec)
    ? []
    : tasks.filter(
        ({ ServiceID, Status }) => ServiceID === ID && ['starting', 'running'].includes(Status.State),
      );
}

/** A task is `starting` until its health check has passed once. */
function startWarnings(stored: ServiceSpec, replaced: readonly Task[]): readonly string[] {
  const keepsData = writtenMounts(stored).some((mount) => volumeLabels(mount)[WAIT_LABEL] !== 'false');
  const [task] = replaced.filter(
    ({ Status, DesiredState }) => Status.State === 'starting' && DesiredState === 'running',
  );
  return keepsData && task !== undefined
    ? [
        `${stored.Name}.${task.Slot || task.NodeID} has not been healthy yet, and this deploy stops it. If a first import or a recovery still runs, its data stays half done: see \`skein service logs ${stored.Name}\` first`,
      ]
    : [];
}

export function hasSameTasks(stored: ServiceSpec, spec: ServiceSpec): boolean {
  // A spec of the docker command has no id of its image.
  const id = stored.Labels?.[IMAGE_ID_LABEL];
  return (
    (id === undefined || id === spec.Labels?.[IMAGE_ID_LABEL]) &&
    isEquivalent(stored.TaskTemplate, spec.TaskTemplate)
  );
}

function newImageVolumes(spec: ServiceSpec, stored: ServiceSpec | undefined): readonly Mount[] {
  const known = new Set((stored === undefined ? [] : mountsOf(stored)).map(({ Source }) => Source));
  return mountsOf(spec).filter((mount) => isImageVolume(mount) && !known.has(mount.Source));
}

/** If nobody could tell what the image declares, or the spec is a release of 1.1.0, the stored volumes stay. */
function withStoredVolumes(spec: ServiceSpec, stored: ServiceSpec): ServiceSpec {
  const covered = new Set(
    mountsOf(spec).flatMap(({ Type, Source, Target }) => (Type === 'volume' && !Source ? [] : Target)),
  );
  const kept = mountsOf(stored).filter((mount) => isImageVolume(mount) && !covered.has(mount.Target));
  const others = mountsOf(spec).filter(({ Target }) => !kept.some((mount) => mount.Target === Target));
  return spec.Labels?.[IMAGE_PATHS_LABEL] !== undefined || kept.length === 0
    ? spec
    : withMounts(spec, [...others, ...kept]);
}

function withStoredHostname(spec: ServiceSpec, stored: ServiceSpec): ServiceSpec {
  const { Hostname } = stored.TaskTemplate.ContainerSpec;
  const stays = writtenMounts(spec).length > 0 || isLastingHostname(spec.Name, Hostname);
  return Hostname && !spec.TaskTemplate.ContainerSpec.Hostname && stays
    ? withHostname(spec, { hostname: Hostname, labels: hostnameLabels(stored.Labels) })
    : spec;
}

function withHostname(
  spec: ServiceSpec,
  { hostname, labels }: ReturnType<typeof lastingHostname>,
): ServiceSpec {
  const { TaskTemplate: task } = spec;
  return {
    ...spec,
    Labels: { ...spec.Labels, ...labels },
    TaskTemplate: { ...task, ContainerSpec: { ...task.ContainerSpec, Hostname: hostname } },
  };
}

function writtenMounts(spec: ServiceSpec) {
  return dataMounts(spec).filter(({ ReadOnly }) => !ReadOnly);
}

function isStateful(spec: ServiceSpec): boolean {
  const { Replicated } = spec.Mode ?? {};
  return (
    Replicated !== undefined &&
    writtenMounts(spec).some(({ Source }) => (Replicated.Replicas ?? 1) <= 1 || Source.includes('.Task.Slot'))
  );
}

/** By slot, that of the newest container. */
function hostnamesOf(tasks: readonly Task[]): ReadonlyMap<string, string> {
  return new Map(
    newestFirst(tasks)
      .toReversed()
      .flatMap(({ Slot, Status: { ContainerStatus } }) =>
        ContainerStatus?.ContainerID
          ? [[String(Slot), ContainerStatus.ContainerID.slice(0, SHORT_ID_LENGTH)] as const]
          : [],
      ),
  );
}
