// In the end, the same files go onto an empty cluster. It must equal the one that has lived through the run.
import { readdir } from 'node:fs/promises';
import type { DomainList } from '../../../../shared/api/domain_list.ts';
import { IMAGE_PATHS_LABEL } from '../../../../shared/api/stack_names.ts';
import { errorMessage } from '../../../../shared/errors.ts';
import { Engine, type ServiceJson, type TaskJson } from '../../support/engine.ts';
import { eventually } from '../../support/eventually.ts';
import { projectRoot, stateOf } from '../../support/lab.ts';
import { proveNetworks } from '../../support/network_truth.ts';
import { HOSTS } from '../machines.ts';
import { raiseStacks } from '../scene.ts';
import type { World } from '../world.ts';

/** Ids, digests and times differ between two clusters. */
const OWN = /\b[0-9a-z]{25}\b|sha256:[0-9a-f]{64}|(?<=[-_.])[0-9a-f]{6,}\b/g;
/** These depend on a service's past. */
const OF_THE_PAST = /\.(ForceUpdate|UpdateConfig\.FailureAction) = /;
const LEFTOVER_MS = 60_000;

export async function judgeTwin(world: World): Promise<void> {
  const { transcript, visitors } = world;
  for (const { project } of visitors) {
    await project.deploy();
  }
  const lived = await describe(world);
  await judgeHosts(world);
  transcript.note('the twin');
  await raiseStacks(world, projectRoot);
  const twin = (await describe(world)).filter((fact) => !isUnreadImage(fact, lived));
  const differences = [
    ...lived.filter((fact) => !twin.includes(fact)).map((fact) => `only the old cluster has ${fact}`),
    ...twin.filter((fact) => !lived.includes(fact)).map((fact) => `only the twin has ${fact}`),
  ];
  if (differences.length > 0) {
    transcript.complain('twin', differences.join('\n'));
  }
}

/** A deploy that cannot read an image stores no paths of it, and a later one without a change stores nothing. */
function isUnreadImage(fact: string, lived: readonly string[]): boolean {
  const [path = ''] = fact.split(' = ');
  return path.endsWith(`.${IMAGE_PATHS_LABEL}`) && !lived.some((one) => one.startsWith(`${path} = `));
}

/** One line for each value of a spec, and for each route. */
async function describe({ terminal }: World): Promise<string[]> {
  const services = await terminal.read<ServiceJson[]>('/services');
  const { Domains } = await terminal.read<DomainList>('/skein/domains');
  const routes = Domains.flatMap(({ Name, Port, Service, Rules }) => flatten(Name, { Port, Service, Rules }));
  const facts = [...services.flatMap(({ Spec }) => flatten(Spec.Name, Spec)), ...routes];
  return facts.filter((fact) => !OF_THE_PAST.test(fact)).map((fact) => fact.replace(OWN, 'ID'));
}

function flatten(path: string, value: unknown): string[] {
  if (typeof value !== 'object' || value === null) {
    return [`${path} = ${value}`];
  }
  return Object.entries(value).flatMap(([key, inner]) => flatten(`${path}.${key}`, inner));
}

/** The kernels hold what the specs need and no more, and the hosts keep nothing that skein does not list. */
async function judgeHosts(world: World): Promise<void> {
  const complain = (error: unknown) => world.transcript.complain('twin', errorMessage(error));
  await proveNetworks(HOSTS, 'h1').catch(complain);
  await eventually('the hosts keep only what skein lists', LEFTOVER_MS, async () => {
    const left = await leftovers(world);
    return left.length === 0 || Promise.reject(new Error(left.join(', ')));
  }).catch(complain);
}

async function leftovers({ terminal, members }: World): Promise<string[]> {
  const tasks = await terminal.read<TaskJson[]>('/tasks');
  const left: string[] = [];
  for (const host of HOSTS) {
    const engine = new Engine(host);
    const containers = (await engine.call('GET', '/containers/json?all=1')) as {
      Id: string;
      Names: string[];
    }[];
    const { Volumes } = (await engine.call('GET', '/volumes')) as { Volumes: { Name: string }[] };
    const folders = await readdir(`${stateOf(host)}/volumes`);
    left.push(
      ...containers
        .filter(({ Names }) => !tasks.some(({ ID }) => Names.join().includes(ID)))
        .map(({ Names }) => `container ${Names} on ${host}`),
      ...folders
        .filter((folder) => !Volumes.some(({ Name }) => Name === folder) && !members.stranded.has(folder))
        .map((folder) => `volumes/${folder} on ${host}`),
    );
  }
  return left;
}
