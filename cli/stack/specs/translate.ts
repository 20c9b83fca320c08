// Translates a project into the specs of a stack. Pure: files and images were looked at before.
import { posix } from 'node:path';
import {
  COMPOSE_LABEL,
  CONTAINER_NAME_LABEL,
  RECIPE_LABEL,
  SERVICE_KEY_LABEL,
  VIRTUAL_IPS_LABEL,
} from '../../../shared/api/stack_labels.ts';
import {
  IMAGE_PATHS_LABEL,
  IMAGE_VOLUME_LABEL,
  replicaVolume,
  shortName,
} from '../../../shared/api/stack_names.ts';
import type { ServiceSpec } from '../../client/types.ts';
import {
  DEPENDS_ON_LABEL,
  dataMounts,
  IMAGE_ID_LABEL,
  IMAGE_LABEL,
  isJob,
  mountsOf,
  PATHS_LABEL,
  STACK_LABEL,
  serviceName,
  type WantedStack,
  withMounts,
} from '../model.ts';
import { containerOf } from './container.ts';
import { domainLabels } from './domains.ts';
import { withHome } from './homes.ts';
import { Mounts, type Storage } from './mounts.ts';
import { attachmentsOf, fixedAddresses, networksOf, portsOf } from './networks.ts';
import { modeOf, placementOf, resourcesOf, restartOf, updateOf } from './policies.ts';
import { Relations, withDataGroups } from './relations.ts';
import { withSharedNetworks } from './shared_networks.ts';
import { defined, Notes, oneOf, type Sources, type Subject } from './subject.ts';
import { judgeKeys } from './verdicts.ts';

export function translate(sources: Sources): WantedStack {
  const { loaded, files, declared } = sources;
  const { project } = loaded;
  const notes = new Notes(loaded);
  judgeKeys(project, notes, loaded.isWritten);
  const subjects = Object.entries(project.services).map(
    ([key, service]): Subject => ({
      key,
      service,
      sources,
      warn: (path, text) => notes.warn(['services', key, ...path], text),
      refuse: (path, text) => notes.refuse(['services', key, ...path], text),
    }),
  );
  for (const [name, [, twin]] of Map.groupBy(subjects, ({ key }) =>
    serviceName(project.name, key).toLowerCase(),
  )) {
    twin?.refuse([], `another service also gets the name ${name}: rename one`);
  }
  const relations = new Relations(project);
  const mounts = new Mounts(sources, new Map(subjects.map((subject) => [subject.key, subject])));
  const services = subjects.map((subject) =>
    withImageVolumes(
      subject,
      withHomeForHostNetwork(subject, specOf(subject, mounts.of(subject), relations)),
    ),
  );
  const networks = networksOf(project, notes);
  return {
    services: withDataGroups(withSharedNetworks(project, subjects, services), sources.stored),
    networks,
    payloads: [...declared.payloads, ...files.payloads],
    archives: files.archives,
    warnings: [...loaded.warnings, ...notes.warnings, ...files.warnings],
    problems: notes.problems,
  };
}

function specOf(subject: Subject, storage: Storage, relations: Relations): ServiceSpec {
  const { key, service, sources } = subject;
  const stack = sources.loaded.project.name;
  const Name = serviceName(stack, key);
  const Mode = modeOf(subject, relations.isAwaited(key));
  const runsOnce = Mode.Replicated === undefined && Mode.Global === undefined;
  const [image, stored, onNodes] = [
    sources.images.get(key),
    sources.stored.get(Name),
    Object.values(storage.onNodes),
  ];
  // A service that the docker command has made keeps Swarm's default, and so its tasks.
  const keepsDefault =
    stored !== undefined &&
    !runsOnce &&
    !(stored.TaskTemplate.RestartPolicy ?? service.restart ?? service.deploy?.restart_policy);
  checkImage(subject, stored !== undefined);
  return {
    Name,
    Labels: {
      ...service.deploy?.labels,
      ...domainLabels(subject),
      ...defined({
        [STACK_LABEL]: stack,
        [COMPOSE_LABEL]: 'true',
        [IMAGE_LABEL]: service.image ?? image?.reference,
        [IMAGE_ID_LABEL]: image?.id,
        [RECIPE_LABEL]: image?.recipe,
        [DEPENDS_ON_LABEL]: relations.orderLabel(key),
        [SERVICE_KEY_LABEL]: shortName(stack, Name) === key ? undefined : key,
        [CONTAINER_NAME_LABEL]: service.container_name,
        [VIRTUAL_IPS_LABEL]:
          fixedAddresses(service)
            .map(({ address }) => address)
            .join(',') || undefined,
        [PATHS_LABEL]: onNodes.length === 0 ? undefined : JSON.stringify(storage.onNodes),
      }),
    },
    TaskTemplate: {
      ContainerSpec: containerOf(subject, storage),
      Resources: resourcesOf(subject),
      Placement: placementOf(
        subject,
        onNodes.flatMap(({ nodeId }) => nodeId ?? []),
      ),
      Networks: attachmentsOf(subject, relations.linkedNames(key)),
      ...defined({
        RestartPolicy: keepsDefault ? undefined : restartOf(subject, runsOnce),
        LogDriver:
          service.logging && defined({ Name: service.logging.driver, Options: service.logging.options }),
      }),
    },
    Mode,
    EndpointSpec: {
      Mode: oneOf(subject, ['deploy', 'endpoint_mode'], service.deploy?.endpoint_mode, ['vip', 'dnsrr']),
      Ports: portsOf(subject),
    },
    ...defined({
      UpdateConfig: updateOf(subject, 'update_config', runsOnce),
      RollbackConfig: updateOf(subject, 'rollback_config', runsOnce),
    }),
  };
}

function checkImage(subject: Subject, isUpdate: boolean): void {
  const image = subject.sources.images.get(subject.key);
  if (image?.isUnknown) {
    const text = `the manager finds no image ${image.reference}: check the name and \`skein login\`. If the nodes can get it, add --resolve-image never`;
    // An update would stop tasks that run, and then find no image.
    subject[isUpdate ? 'refuse' : 'warn'](['image'], text);
  }
}

/** Compose hands the volumes that an image declares to the next container. A job begins anew with each run. */
function withImageVolumes({ key, sources }: Subject, spec: ServiceSpec): ServiceSpec {
  const { reference, volumes } = sources.images.get(key) ?? {};
  if (volumes === undefined || isJob(spec)) {
    return spec;
  }
  const stack = sources.loaded.project.name;
  const covered = new Set(mountsOf(spec).map(({ Target = '' }) => posix.resolve('/', Target)));
  const added = volumes
    .filter((Target) => !covered.has(Target))
    .map((Target) => ({
      Type: 'volume',
      Source: replicaVolume(stack, shortName(stack, spec.Name), Target, spec.Mode?.Global !== undefined),
      Target,
      VolumeOptions: { Labels: { [STACK_LABEL]: stack, [IMAGE_VOLUME_LABEL]: Target } },
    }));
  const Labels = { ...spec.Labels, [IMAGE_PATHS_LABEL]: [reference, ...volumes].join('\n') };
  return withMounts({ ...spec, Labels }, [...mountsOf(spec), ...added]);
}

/** Clients know such a service by its node's address. If nothing else keeps it there, an empty volume does. */
function withHomeForHostNetwork({ key, service, sources }: Subject, spec: ServiceSpec): ServiceSpec {
  const { TaskTemplate: task, Mode } = spec;
  const isSingle = Mode?.Replicated !== undefined && (Mode.Replicated.Replicas ?? 1) === 1;
  if (
    service.network_mode !== 'host' ||
    !isSingle ||
    dataMounts(spec).length > 0 ||
    task.Placement?.Constraints?.length
  ) {
    return spec;
  }
  return withHome(spec, sources.loaded.project.name, key, 'write');
}
