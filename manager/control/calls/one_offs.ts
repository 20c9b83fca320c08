// What the calls on services do for a one-off command. It gets the image of the service that it is a copy of, and it never
// writes the files of a database whose server may run. Pure.
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { isOneOff, ONE_OFF_LABEL } from '../../../shared/api/one_off.ts';
import { IMAGE_ID_LABEL } from '../../../shared/api/stack_labels.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import { isSameProgram } from '../../../shared/server_command.ts';
import { type DataUse, dataUses, nameFor, sourceOf, unsharedWrites } from '../../../shared/task_data.ts';
import { nextTask } from '../../data/homes/next_task.ts';
import { databaseOf, programOf, writersOf } from '../../data/homes/databases.ts';
import { wantsToRun } from '../../data/homes/one_server.ts';
import { isOnNode } from '../../data/homes/records.ts';
import type { HomeSources } from '../../data/homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';
import { checkParts, type PartCheck } from '../checks/changed_parts.ts';
import { secondServer } from '../errors.ts';

interface Decided {
  readonly service: Service;
  readonly warnings: readonly string[];
}

export function oneOffCheck(view: ReadView): PartCheck<ServiceSpec> {
  return checkParts(
    (spec) => (isOneOff(spec) ? [spec.mode] : []),
    (mode) =>
      mode.kind === 'replicated-job' && mode.totalCompletions === 1
        ? upgradeProblem(view.all('node'), 'stack-commands', 'a one-off command')
        : `only \`skein stack run\` sets the label ${ONE_OFF_LABEL}: remove it`,
  );
}

/** For a new service. @throws SkeinError `second-server` */
export function completeOneOff(sources: HomeSources, decided: Decided): Decided {
  if (!isOneOff(decided.service.spec)) {
    return decided;
  }
  const service = withImageOfBlueprint(sources.view, decided.service);
  const { spec } = service;
  const task = nextTask(sources.view, service, 1);
  const guarded = new Set<string | undefined>();
  const warnings = [...decided.warnings];
  for (const data of dataUses(task).filter(({ name }) => unsharedWrites(task).includes(name))) {
    const server = holderOf(sources, data);
    if (server === undefined) {
      continue;
    }
    const fact = `${dataText(data.name)} is the database of ${server.name}`;
    if (isSameProgram(programOf(spec.task.container), programOf(server.task.container))) {
      throw secondServer(
        `${fact}, and this would be a second server for it: give another command, or stop the first`,
      );
    }
    warnings.push(`${fact}, so this command can only read it`);
    guarded.add(data.name);
  }
  const mounts = spec.task.container.mounts.map((mount) =>
    guarded.has(nameFor(task, sourceOf(mount)?.name ?? '')) ? { ...mount, readOnly: true } : mount,
  );
  return { service: withContainer(service, { mounts }), warnings };
}

/** The server of a database while it may run, or an earlier command that writes it. */
function holderOf(sources: HomeSources, data: DataUse): ServiceSpec | undefined {
  const { view } = sources;
  const database = databaseOf(sources, data);
  if (database === undefined) {
    return undefined;
  }
  const servers = database.servers.flatMap((name) => view.byName('service', name));
  const commands = writersOf(view, data.name).filter(({ spec }) => isOneOff(spec));
  return [...servers, ...commands].find(
    ({ id, spec }) => wantsToRun(spec) || view.tasksByService(id).some(isOnNode),
  )?.spec;
}

/** No client can read the service's login, and a tag may have moved since the deploy. */
function withImageOfBlueprint(view: ReadView, service: Service): Service {
  const { labels, task } = service.spec;
  const blueprint = view.byName('service', labels[ONE_OFF_LABEL] ?? '')[0]?.spec;
  // The role deploy chooses the label, and must not get the login of another stack's service.
  if (
    blueprint?.task.container.image !== task.container.image ||
    stackOf(blueprint) !== stackOf(service.spec)
  ) {
    return service;
  }
  const { imagePin, registryAuth } = blueprint.task.container;
  return withContainer(service, {
    ...(imagePin !== undefined &&
      blueprint.labels[IMAGE_ID_LABEL] === labels[IMAGE_ID_LABEL] && { imagePin }),
    ...(registryAuth !== undefined && task.container.registryAuth === undefined && { registryAuth }),
  });
}

function withContainer(service: Service, parts: Partial<ContainerSpec>): Service {
  const { spec } = service;
  return {
    ...service,
    spec: { ...spec, task: { ...spec.task, container: { ...spec.task.container, ...parts } } },
  };
}
