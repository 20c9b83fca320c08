// skein stack rm: removes the objects of a stack, and waits until they are gone. Volumes go only if the user says so.
import { PROJECT_PATH_LABEL } from '../../shared/api/shipped_files.ts';
import { ApiError, type Client } from '../client/client.ts';
import type { DataCopy, DataList } from '../client/cluster_data.ts';
import type { DataObject, Mount, Network, Service, SwarmNode } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import type { Context } from '../context.ts';
import { forEach } from '../each.ts';
import { CliError, UsageError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { PROJECT_FLAGS } from './compose/flags.ts';
import { stackName } from './daily/target.ts';
import { DATA_KINDS, dataMounts, ofFirstSlot, STACK_LABEL, volumeLabels } from './model.ts';
import { usersOutside } from './network_users.ts';
import { ownImagePaths } from './plan/old_releases.ts';
import { refuseMissingRights } from './plan/rights.ts';
import {
  accepting,
  callEach,
  nothingFound,
  ofStack,
  removeUnlessUsed,
  servicesAndOneOffs,
  stackPath,
  stackServices,
  unlessOlder,
} from './read_cluster.ts';
import { type Release, readReleases, specsOf } from './releases.ts';
import { awaitTaskEnds, awaitTurn, rest } from './waits.ts';

/** A node frees networks and volumes a moment after their tasks have ended. */
const RELEASE_WAIT = { limitMs: 10_000, everyMs: 100 };
const TURN_WAIT_MS = 15 * 60_000;
/** The leader keeps deploys away for ten seconds after each call. */
const RENEW_MS = 3_000;

type Volume = Pick<DataCopy, 'Name' | 'NodeID' | 'Hostname'>;

interface VolumesOfStack {
  readonly Names: readonly string[];
  readonly Spared?: readonly string[];
}

export const command = defineCommand({
  usage: 'stack rm [OPTIONS] [STACK...]',
  summary: 'Remove one or more stacks',
  aliases: ['stack rm', 'stack remove', 'stack down'],
  examples: [
    ['stack rm shop', 'remove it and keep its data for the next deploy'],
    ['stack rm --volumes shop', 'also delete its named volumes on all nodes, after a question'],
    [
      'stack rm --volumes --project-data preview',
      'also delete what its services keep in paths such as ./data',
    ],
  ],
  flags: {
    ...PROJECT_FLAGS,
    detach: toggle('Do not wait for the tasks to end', 'd'),
    'project-data': toggle('With --volumes, also delete the volumes of paths such as ./data'),
    volumes: toggle('Also delete the volumes of the stack, with their data', 'v'),
    yes: toggle('Do not ask before volumes are deleted', 'y'),
  },
  args: { min: 0 },
  async run(context, { flags, args }) {
    if (flags.volumes && flags.detach) {
      throw new UsageError('--volumes waits for the tasks to end: leave out --detach');
    }
    if (flags['project-data'] && !flags.volumes) {
      throw new UsageError('--project-data deletes volumes: add --volumes');
    }
    const stacks = [await stackName(context, flags, args[0], 'refuse'), ...args.slice(1)];
    // All questions come first, so that a no changes nothing.
    const volumes = new Map<string, readonly Volume[]>();
    for (const stack of flags.volumes ? stacks : []) {
      volumes.set(stack, await volumesOf(context, stack, flags['project-data']));
    }
    const list = [...volumes.values()]
      .flat()
      .map(({ Name, Hostname }) => `\n  ${Name} on ${Hostname}`)
      .join('');
    if (
      list !== '' &&
      !flags.yes &&
      !(await confirm(context, `This deletes these volumes and their data:${list}`))
    ) {
      throw new CliError('Nothing was removed. Scripts confirm with --yes.');
    }
    return forEach(stacks, (stack) => remove(context, stack, volumes.get(stack), flags.detach));
  },
});

async function remove(
  context: Context,
  stack: string,
  volumes: readonly Volume[] | undefined,
  isDetached: boolean,
): Promise<void> {
  const { api, stdout, stderr } = context;
  await refuseMissingRights(api, { RemovedServices: (await stackServices(api, stack)).map(({ ID }) => ID) });
  await beginRemoval(context, stack);
  const releases = await readReleases(api, stack);
  const removed = new AbortController();
  const renewals = renewRemoval(context, stack, removed.signal);
  try {
    const services = await servicesAndOneOffs(api, stack);
    await noteExternalVolumes(context, stack, services);
    const objects = await otherObjects(context, stack, releases);
    for (const { Name, NodeID, Hostname } of volumes ?? []) {
      const query = new URLSearchParams({ node: NodeID, stack, name: Name, paths: '1' });
      objects.set(`/skein/volumes/of-stack?${query}`, `volume ${Name} on ${Hostname}`);
    }
    if (services.length + objects.size + releases.length === 0) {
      stderr.write(`${nothingFound(stack).message}\n`);
    }
    await callEach(services, ({ ID, Spec }) => {
      stdout.write(`Removing service ${Spec.Name}\n`);
      return api.delete(`/services/${ID}`).catch(accepting(404));
    });
    if (!isDetached) {
      await awaitTaskEnds(context, stack, () => true);
    }
    await forEach([...objects.keys()], async (path) => {
      stdout.write(`Removing ${objects.get(path)}\n`);
      await removeWhenFree(context, path);
    });
    removed.abort();
    await renewals;
    await removeReleases(context, stack, releases);
    await removeUnlessUsed(api, releases.flatMap((one) => specsOf(one).services).flatMap(ownImagePaths));
    const deleted = new Set(volumes?.map(({ Name }) => Name));
    const kept = services
      .flatMap(({ Spec }) => dataMounts(Spec))
      .filter((one) => !one.ReadOnly && !deleted.has(ofFirstSlot(one.Source)));
    for (const name of new Set(kept.map(({ Source }) => Source))) {
      stdout.write(`Keeping the data of ${name}\n`);
    }
  } finally {
    removed.abort();
  }
}

/** Cancels an open rollout, so that nothing comes back. Only a deploy by the command of 1.1.0 must end first. */
async function beginRemoval(context: Context, stack: string): Promise<void> {
  const isBegun = await announceRemoval(context.api, stack).then(() => true, accepting(404, 409, 501));
  if (!isBegun) {
    await awaitTurn(context, stack, TURN_WAIT_MS);
    await announceRemoval(context.api, stack).catch(unlessOlder);
  }
}

function announceRemoval(api: Client, stack: string): Promise<unknown> {
  return api.delete(stackPath(stack), { query: { underWay: true } });
}

async function renewRemoval({ api, sleep }: Context, stack: string, ended: AbortSignal): Promise<void> {
  await sleep(RENEW_MS, ended);
  while (!ended.aborted) {
    // The removal's own calls meet the same trouble, and report it.
    await announceRemoval(api, stack).catch(() => undefined);
    await sleep(RENEW_MS, ended);
  }
}

/** They go last, because a second try needs them to find the stack's networks and images. */
async function removeReleases(context: Context, stack: string, releases: readonly Release[]): Promise<void> {
  const { api, stdout } = context;
  if (releases.length === 0) {
    return;
  }
  stdout.write(releases.map(({ config }) => `Removing config ${config.Spec.Name}\n`).join(''));
  if (!(await api.delete(stackPath(stack)).then(() => true, unlessOlder))) {
    await callEach(releases, ({ ID }) => api.delete(`/configs/${ID}`).catch(accepting(404)));
  }
}

/** A later `--volumes` has no spec to tell them by. A node that is down or older knows only those that a task has used. */
async function noteExternalVolumes(
  { api }: Context,
  stack: string,
  services: readonly Service[],
): Promise<void> {
  const external = services
    .flatMap(({ Spec }) => dataMounts(Spec))
    .filter((mount) => mount.Type === 'volume' && !(STACK_LABEL in volumeLabels(mount)));
  const names = new Set(external.map(({ Source }) => ofFirstSlot(Source)));
  const list =
    names.size === 0 ? undefined : await api.get<DataList>('/skein/volumes').catch(accepting(404, 501, 503));
  await callEach(
    list?.Copies.filter(({ Name, NodeState }) => names.has(Name) && NodeState !== 'down') ?? [],
    ({ Name, NodeID }) =>
      api
        .post('/skein/volumes/of-stack', { query: { node: NodeID, stack, name: Name, paths: true } })
        .catch(accepting(404, 501, 503)),
  );
}

/** Titles by the paths of the API. */
async function otherObjects(
  { api, stdout }: Context,
  stack: string,
  releases: readonly Release[],
): Promise<Map<string, string>> {
  const objects = new Map<string, string>();
  const networks = await networksOf(api, stack, releases);
  const users = await usersOutside(api, stack, networks);
  for (const { Id, Name } of networks) {
    if (users.has(Name)) {
      stdout.write(`Keeping network ${Name}, which ${users.get(Name)} uses\n`);
    } else {
      objects.set(`/networks/${Id}`, `network ${Name}`);
    }
  }
  for (const kind of DATA_KINDS) {
    for (const { ID, Spec } of await api.get<readonly DataObject[]>(`/${kind}s`, ofStack(stack))) {
      objects.set(`/${kind}s/${ID}`, `${kind} ${Spec.Name}`);
    }
  }
  for (const { ID } of releases) {
    objects.delete(`/configs/${ID}`);
  }
  return objects;
}

/** Those that the stack has created, and those that it shared with a stack that is gone. */
async function networksOf(
  api: Client,
  stack: string,
  releases: readonly Release[],
): Promise<readonly Network[]> {
  const declared = new Set(releases.flatMap((one) => specsOf(one).networks).map(({ Name }) => Name));
  const found: Network[] = [];
  for (const network of await api.get<readonly Network[]>('/networks', {
    filters: { label: [STACK_LABEL] },
  })) {
    const owner = network.Labels?.[STACK_LABEL] ?? '';
    if (owner === stack || (declared.has(network.Name) && (await stackServices(api, owner)).length === 0)) {
      found.push(network);
    }
  }
  return found;
}

/**
 * Those that a task of the stack has created, without external ones and those that another service names.
 * @param withPaths also the volumes that stand for paths of the project. A folder of a host is never among them
 */
async function volumesOf(
  { api, stderr }: Context,
  stack: string,
  withPaths: boolean,
): Promise<readonly Volume[]> {
  const services = await api.get<readonly Service[]>('/services');
  const isOwn = ({ Spec }: Service) => Spec.Labels?.[STACK_LABEL] === stack;
  const own = services.filter(isOwn).flatMap(({ Spec }) => dataMounts(Spec));
  const others = services.filter((one) => !isOwn(one)).flatMap(({ Spec }) => dataMounts(Spec));
  const isSpared = (mount: Mount) =>
    !(STACK_LABEL in volumeLabels(mount)) || (!withPaths && PROJECT_PATH_LABEL in volumeLabels(mount));
  const spared = new Set([...others, ...own.filter(isSpared)].map(({ Source }) => Source));
  const named = new Set(own.map(({ Source }) => ofFirstSlot(Source)));
  const found: Volume[] = [];
  const kept: Volume[] = [];
  await callEach(await api.get<readonly SwarmNode[]>('/nodes'), async ({ ID, Status, Description }) => {
    const Hostname = Description?.Hostname ?? ID;
    if (Status.State === 'down') {
      stderr.write(`${Hostname} is down and keeps its volumes: run the command again when it is back\n`);
      return;
    }
    const { Names, Spared } = await api.get<VolumesOfStack>('/skein/volumes/of-stack', {
      query: { node: ID, stack, paths: withPaths },
    });
    // A node of 1.1.0 cannot tell which ones to spare, so only a spec can.
    const unknown = Spared === undefined ? Names.filter((name) => !named.has(name)) : [];
    if (unknown.length > 0) {
      stderr.write(
        `${Hostname} keeps ${unknown.join(', ')}, which may be bound or external: upgrade it, and run the command again\n`,
      );
    }
    const here = (Name: string) => ({ Name, NodeID: ID, Hostname });
    found.push(...Names.filter((name) => !unknown.includes(name)).map(here));
    kept.push(...(Spared ?? []).map(here));
  });
  for (const { Name, Hostname } of kept) {
    spared.add(Name);
    stderr.write(
      `${Name} is bound or external, and stays. To delete it, run \`skein volume rm --node ${Hostname} ${Name}\`\n`,
    );
  }
  return found.filter(({ Name }) => !spared.has(Name));
}

async function removeWhenFree(context: Context, path: string): Promise<void> {
  const deadline = context.now() + RELEASE_WAIT.limitMs;
  for (;;) {
    try {
      await context.api.delete(path, { endless: true }).catch(accepting(404));
      return;
    } catch (error) {
      if (!(error instanceof ApiError) || context.now() >= deadline) {
        throw error;
      }
      await rest(context, RELEASE_WAIT.everyMs);
    }
  }
}
