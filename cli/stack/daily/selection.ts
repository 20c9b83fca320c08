// Narrows a deploy, or a one-off command, to some services of the project. Pure.
import { FILES_LABEL } from '../../../shared/api/shipped_files.ts';
import { shortName } from '../../../shared/api/stack_names.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { CliError } from '../../errors.ts';
import { suggestion } from '../compose/errors.ts';
import type { LoadedProject } from '../compose/load.ts';
import {
  type ClusterState,
  DATA_KINDS,
  dataNames,
  dependenciesOf,
  isJob,
  isStopped,
  mountsOf,
  serviceName,
  volumeLabels,
  type WantedStack,
} from '../model.ts';
import type { Goal } from '../rollout/roll_out.ts';

/** The keys, with those that they depend on. @throws CliError if the file lacks one */
export function selectedKeys(
  { project, inactive }: LoadedProject,
  keys: readonly string[],
  withDependencies: boolean,
): ReadonlySet<string> {
  const { services } = project;
  const unknown = keys.find((key) => !Object.hasOwn(services, key));
  if (unknown !== undefined) {
    const hint = suggestion(unknown, [...Object.keys(services), ...inactive]);
    throw new CliError(`the compose file has no service ${unknown}${hint}`);
  }
  const found = new Set(keys);
  // The loop also visits what it adds.
  for (const key of withDependencies ? found : []) {
    for (const other of Object.keys(services[key]?.depends_on ?? {})) {
      if (Object.hasOwn(services, other)) {
        found.add(other);
      }
    }
  }
  return found;
}

/** These services, and only the networks, secrets, configs and files that they use. */
export function narrowed(wanted: WantedStack, services: readonly ServiceSpec[]): WantedStack {
  const used = new Set(
    services.flatMap((spec) => [
      ...DATA_KINDS.flatMap((kind) => dataNames(spec, kind).map((name) => `${kind} ${name}`)),
      ...(spec.TaskTemplate.Networks ?? []).map(({ Target }) => `network ${Target}`),
      ...mountsOf(spec).map((mount) => `files ${volumeLabels(mount)[FILES_LABEL]}`),
    ]),
  );
  return {
    ...wanted,
    services,
    networks: wanted.networks.filter(({ Name }) => used.has(`network ${Name}`)),
    payloads: wanted.payloads.filter(({ kind, name }) => used.has(`${kind} ${name}`)),
    archives: wanted.archives.filter(({ name }) => used.has(`files ${name}`)),
  };
}

/** The other services stay as they are, and the release has them so. */
export function partOfGoal(
  { wanted, build, ...goal }: Goal,
  keys: ReadonlySet<string>,
  cluster: ClusterState,
): Goal {
  const names = new Set([...keys].map((key) => serviceName(cluster.stack, key)));
  return {
    ...goal,
    wanted: partOfStack(wanted, names, cluster),
    build: build && (async () => partOfStack(await build(), names, cluster)),
    spared: new Set(cluster.services.map(({ Spec }) => Spec.Name).filter((name) => !names.has(name))),
  };
}

/** The managers would hold a service back for ever if what it depends on is missing or stopped. */
function partOfStack(
  wanted: WantedStack,
  names: ReadonlySet<string>,
  { stack, services }: ClusterState,
): WantedStack {
  const specs = wanted.services.filter(({ Name }) => names.has(Name));
  const inFile = new Set(wanted.services.map(({ Name }) => Name));
  const problems = specs.flatMap((spec) =>
    dependenciesOf(spec, inFile)
      .filter(({ name }) => inFile.has(name) && !names.has(name))
      .flatMap(({ name }) => {
        const stored = services.find(({ Spec }) => Spec.Name === name)?.Spec;
        const state = stored === undefined ? 'not deployed' : 'stopped';
        return stored === undefined || (isStopped(stored) && !isJob(stored))
          ? `${spec.Name} depends on ${shortName(stack, name)}, which is ${state}: leave out --no-deps`
          : [];
      }),
  );
  return { ...narrowed(wanted, specs), problems: [...wanted.problems, ...problems] };
}
