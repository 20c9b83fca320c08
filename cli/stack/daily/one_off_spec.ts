// Makes the job of a one-off command from the spec of a service. It has the service's image, environment, secrets, networks
// and data, and nothing by which a client could reach it in place of the service. Pure.
import { DETACHED_LABEL, ONE_OFF_LABEL } from '../../../shared/api/one_off.ts';
import { archiveTarget, FILES_LABEL } from '../../../shared/api/shipped_files.ts';
import { COMPOSE_LABEL, SERVICE_KEY_LABEL } from '../../../shared/api/stack_labels.ts';
import { hostnameLabels, replicaVolume, shortName } from '../../../shared/api/stack_names.ts';
import type { ContainerSpec, Port, ServiceSpec, Task } from '../../client/types.ts';
import {
  dataMounts,
  IMAGE_ID_LABEL,
  isImageVolume,
  type Labels,
  mountsOf,
  STACK_LABEL,
  volumeLabels,
  withMounts,
} from '../model.ts';
import { mergedArchive } from '../plan/files.ts';
import { newestFirst } from '../plan/tasks.ts';
import { isDomainLabel } from '../specs/domains.ts';
import { asTemplate, defined } from '../specs/subject.ts';

/** With `-run-` and the id, the 63 characters that a name may have, less three for the number of a secret. */
const BASE_LENGTH = 49;
const KEPT_LABELS = [
  STACK_LABEL,
  COMPOSE_LABEL,
  IMAGE_ID_LABEL,
  'skein.wait-for-data',
  'skein.shared-writes',
];
/** Labels of other programs, such as Traefik, would route requests to the container. */
const OWN_LABEL = /^(?:skein|com\.docker)\./;
/** These are about the service's own program. */
const SERVING_LABEL = /^skein\.(?:ready|backup|post-start|pre-stop)(?:\.|$)/;

export interface OneOffWish {
  /** Six characters that no other command has. */
  readonly id: string;
  readonly words: readonly string[];
  /** Undefined keeps that of the service. An empty one also clears that of the image. */
  readonly entrypoint: readonly string[] | undefined;
  /** `NAME=value` */
  readonly env: readonly string[];
  readonly user: string | undefined;
  readonly workdir: string | undefined;
  readonly tty: boolean;
  readonly stdin: boolean;
  readonly isDetached: boolean;
}

/** @param tasks of the deployed service */
export function oneOffSpec(blueprint: ServiceSpec, wish: OneOffWish, tasks: readonly Task[]): ServiceSpec {
  const { Name, Labels = {}, TaskTemplate: task } = blueprint;
  const nodeId = nodeOfData(blueprint, tasks);
  return {
    Name: `${Name.slice(0, BASE_LENGTH)}-run-${wish.id}`,
    Labels: {
      ...only(Labels, (key) => KEPT_LABELS.includes(key)),
      ...hostnameLabels(Labels),
      [SERVICE_KEY_LABEL]: Labels[SERVICE_KEY_LABEL] ?? shortName(Labels[STACK_LABEL] ?? '', Name),
      [ONE_OFF_LABEL]: Name,
      ...(wish.isDetached && { [DETACHED_LABEL]: 'true' }),
    },
    Mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } },
    EndpointSpec: { Mode: 'dnsrr' },
    TaskTemplate: {
      ...task,
      ContainerSpec: containerOf(blueprint, wish),
      Networks: (task.Networks ?? []).map((one) => ({ ...one, Aliases: [] })),
      Placement: {
        ...task.Placement,
        Constraints: [...(task.Placement?.Constraints ?? []), ...(nodeId ? [`node.id==${nodeId}`] : [])],
      },
      RestartPolicy: { Condition: 'none' },
    },
  };
}

/** The routing mesh needs a virtual address. */
export function withPorts(spec: ServiceSpec, Ports: readonly Port[]): ServiceSpec {
  return Ports.length === 0 ? spec : { ...spec, EndpointSpec: { Mode: 'vip', Ports } };
}

function containerOf(blueprint: ServiceSpec, wish: OneOffWish): ContainerSpec {
  const { Hostname, ...container } = blueprint.TaskTemplate.ContainerSpec;
  const nameOf = (line: string) => line.split('=', 1)[0];
  const given = new Set(wish.env.map(nameOf));
  const names = [
    blueprint.Name,
    shortName(blueprint.Labels?.[STACK_LABEL] ?? '', blueprint.Name),
    ...(blueprint.TaskTemplate.Networks ?? []).flatMap(({ Aliases = [] }) => Aliases),
  ];
  return {
    ...container,
    ...commandOf(container, wish),
    ...defined({
      // In `run db psql -h db`, the name must lead to the service.
      Hostname: names.includes(Hostname ?? '') ? undefined : Hostname,
      User: wish.user,
      Dir: wish.workdir,
    }),
    Labels: only(
      container.Labels,
      (key) => OWN_LABEL.test(key) && !SERVING_LABEL.test(key) && !isDomainLabel(key),
    ),
    Env: [...(container.Env ?? []).filter((line) => !given.has(nameOf(line))), ...wish.env.map(asTemplate)],
    Mounts: mountsOf(blueprint).map((mount) => ({
      ...mount,
      ...defined({ Source: mount.Source?.replace(/\{\{ *\.Service\.Name *\}\}/g, blueprint.Name) }),
    })),
    Healthcheck: { Test: ['NONE'] },
    TTY: wish.tty,
    OpenStdin: wish.stdin,
  };
}

function commandOf({ Command = [], Args = [] }: ContainerSpec, { entrypoint, words }: OneOffWish) {
  if (entrypoint === undefined) {
    return { Command, Args: words.length > 0 ? words : Args };
  }
  return entrypoint.length > 0 ? { Command: entrypoint, Args: words } : { Command: words, Args: [] };
}

/**
 * The managers send a command to the home of its data. The data of several replicas has none, and a folder that is only read
 * has none either. So the command runs beside the first replica.
 */
function nodeOfData(blueprint: ServiceSpec, tasks: readonly Task[]): string | undefined {
  const hasSeveral = blueprint.Mode?.Global !== undefined || (blueprint.Mode?.Replicated?.Replicas ?? 1) > 1;
  const placed = newestFirst(tasks)
    .filter(({ Status, WaitsForData }) => Status.ContainerStatus?.ContainerID && !WaitsForData)
    .toSorted((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0));
  const running = placed.find(
    ({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running',
  );
  return dataMounts(blueprint).length === 0
    ? undefined
    : (running ?? (hasSeveral ? placed[0] : undefined))?.NodeID;
}

/** For a service that is not deployed. Its volumes without a name end with the command, as under `compose run --rm`. */
export function withoutReplicaVolumes(spec: ServiceSpec, stack: string, key: string): ServiceSpec {
  const isGlobal = spec.Mode?.Global !== undefined;
  const mounts = mountsOf(spec)
    .filter((mount) => !isImageVolume(mount))
    .map(({ Source, ...mount }) =>
      Source === undefined || Source === replicaVolume(stack, key, mount.Target ?? '', isGlobal)
        ? mount
        : { ...mount, Source },
    );
  return withMounts(spec, mounts);
}

/** Only a deploy changes the files in a folder that services write, because only its plan shows what they would lose. */
export function withDeployedFiles(spec: ServiceSpec, deployed: readonly ServiceSpec[]): ServiceSpec {
  const { TaskTemplate: task } = spec;
  let configs = task.ContainerSpec.Configs ?? [];
  const Mounts = mountsOf(spec).map((mount) => {
    const archive = mergedArchive(mount);
    const present = deployed
      .flatMap(mountsOf)
      .find((one) => one.Source === mount.Source && volumeLabels(one)[FILES_LABEL]);
    if (archive === undefined || present === undefined) {
      return mount;
    }
    const kept = archiveTarget(volumeLabels(present)[FILES_LABEL] ?? '');
    const carrier = deployed
      .flatMap((one) => one.TaskTemplate.ContainerSpec.Configs ?? [])
      .find(({ File }) => File?.Name === kept);
    configs = [
      ...configs.filter(({ File }) => File?.Name !== archiveTarget(archive) && File?.Name !== kept),
      ...(carrier === undefined ? [] : [carrier]),
    ];
    return { ...mount, VolumeOptions: { ...mount.VolumeOptions, Labels: volumeLabels(present) } };
  });
  return {
    ...spec,
    TaskTemplate: { ...task, ContainerSpec: { ...task.ContainerSpec, Mounts, Configs: configs } },
  };
}

function only(labels: Labels | undefined, isKept: (key: string) => boolean): Labels {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([key]) => isKept(key)));
}
