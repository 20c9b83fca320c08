// Makes the calls of a plan. The managers hold each service back until its dependencies are ready, so the order is kept also
// if this command dies.
import { Readable } from 'node:stream';
import { carrierName } from '../../../shared/api/shipped_files.ts';
import type { Client } from '../../client/client.ts';
import { jsonLines } from '../../client/json_lines.ts';
import { untilInSequence } from '../../client/out_of_sequence.ts';
import { registryAuthFor } from '../../client/registry_auth.ts';
import type { DataObject, Network, Service, ServiceSpec, Task } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { CliError } from '../../errors.ts';
import { largeArchivesOf, madeImageId } from '../images.ts';
import type { ClusterState, LargeArchive, NetworkSpec, Payload } from '../model.ts';
import { handovers } from '../plan/handovers.ts';
import { networkAmong } from '../plan/networks.ts';
import type { Plan } from '../plan/plan.ts';
import type { Step } from '../plan/step.ts';
import { accepting, callEach, ofStack, removeUnlessUsed } from '../read_cluster.ts';
import { checkInterrupt, type Lease, rest } from './lease.ts';
import { hasNewImage, type Ids, idsIn, requestOf } from './request.ts';
import { createSuccessor } from './successor.ts';

const POLL_MS = 100;
/** For a task's end, beyond its grace period. */
const END_SLACK_MS = 120_000;
const ENDED = ['complete', 'shutdown', 'failed', 'rejected', 'orphaned'];

export interface Rollout {
  readonly context: Context;
  readonly plan: Plan;
  readonly cluster: ClusterState;
  readonly lease: Lease;
  readonly withRegistryAuth: boolean;
}

/** Creates what no task uses yet. If the daemon refuses a part, the others are removed again. */
export async function createObjects({
  context,
  plan,
  cluster,
}: Pick<Rollout, 'context' | 'plan' | 'cluster'>): Promise<Ids> {
  const { api } = context;
  const ids = idsIn(cluster);
  const made: string[] = [];
  try {
    // A displaced network still blocks its successor. The daemon checks the spec first, so a wrong one is refused now.
    const blocked = plan.displacedNetworks.length === 0 ? [] : [403, 409];
    for (const body of inOrderOfCreation(plan.networks)) {
      const network = await api
        .post<Network>('/networks/create', { body })
        .catch(accepting(...blocked))
        .catch(naming(`network ${body.Name}`));
      if (network !== undefined) {
        made.push(`/networks/${network.Id}`);
        ids.set(`network ${body.Name}`, network.Id);
      }
    }
    await callEach(
      plan.payloads.filter(({ kind, name }) => !ids.has(`${kind} ${name}`)),
      async (payload) => {
        const { kind, name, title } = payload;
        const { ID } = await api
          .post<DataObject>(`/${kind}s/create`, { body: bodyOf(payload) })
          .catch(naming(`${kind} ${title}`));
        made.push(`/${kind}s/${ID}`);
        ids.set(`${kind} ${name}`, ID);
      },
    );
    for (const name of plan.steps.flatMap(({ spec }) => largeArchivesOf(spec))) {
      const archive = plan.archives.find((one) => one.name === name);
      ids.set(`files ${name}`, ids.get(`files ${name}`) ?? (await carrierOf(context, name, archive)));
    }
    return ids;
  } catch (error) {
    await callEach(made, (path) => api.delete(path)).catch(() => undefined);
    throw error;
  }
}

/** A subnet that the managers choose must not take one that the file names. */
function inOrderOfCreation(networks: readonly NetworkSpec[]): readonly NetworkSpec[] {
  return networks.toSorted((a, b) => Number(!a.IPAM?.Config?.length) - Number(!b.IPAM?.Config?.length));
}

/** The services on the displaced networks are gone by now. */
async function replaceNetworks({ context: { api }, plan }: Rollout, ids: Ids): Promise<void> {
  for (const { Id, Name } of plan.displacedNetworks) {
    await api
      .delete(`/networks/${Id}`)
      .catch(accepting(404))
      .catch(naming(`network ${Name}`));
  }
  for (const body of inOrderOfCreation(plan.networks).filter(({ Name }) => !ids.has(`network ${Name}`))) {
    await api.post('/networks/create', { body }).catch(naming(`network ${body.Name}`));
  }
}

async function carrierOf(
  { api, stderr, interrupt }: Context,
  name: string,
  archive: LargeArchive | undefined,
): Promise<string> {
  const repo = carrierName(name);
  if (archive !== undefined && (await madeImageId(api, repo)) === undefined) {
    stderr.write(`Sending ${archive.title}\n`);
    const upload = Readable.from(archive.read());
    try {
      const call = { query: { fromSrc: '-', repo }, upload, endless: true, signal: interrupt.signal() };
      for await (const { error } of jsonLines<{ readonly error?: string }>(
        await api.stream('POST', '/images/create', call),
      )) {
        if (error !== undefined) {
          throw new CliError(`cannot send ${archive.title}: ${error}`);
        }
      }
    } catch (error) {
      // A file that cannot be read breaks the connection, which would get the blame.
      throw upload.errored instanceof CliError ? upload.errored : error;
    }
  }
  const id = await madeImageId(api, repo);
  if (id === undefined) {
    throw new CliError(`no manager has the shipped files ${repo} any more: deploy them again`);
  }
  return `${repo}@${id}`;
}

export function bodyOf({ name, labels, data, templating }: Payload): object {
  return {
    Name: name,
    Labels: labels,
    Data: data.toString('base64'),
    Templating: templating && { Name: templating },
  };
}

export async function sendServices(rollout: Rollout, ids: Ids): Promise<void> {
  const { context, plan, lease } = rollout;
  await lease.confirm();
  const evicted = plan.steps.filter(({ stored }) => networkAmong(plan.displacedNetworks, stored?.Spec));
  await removeServices(context, plan.stack, [
    ...plan.removedFirst,
    ...evicted.flatMap(({ stored }) => stored ?? []),
  ]);
  await replaceNetworks(rollout, ids);
  for (const giver of handovers(plan.steps).filter(
    ({ Spec }) => !networkAmong(plan.displacedNetworks, Spec),
  )) {
    await lease.confirm();
    await atNewestVersion(context.api, giver, (version) =>
      context.api.post(`/services/${giver.ID}/update`, { body: giver.Spec, query: { version } }),
    ).catch(naming(giver.Spec.Name));
  }
  for (const step of plan.steps.filter(({ action }) => action !== 'keep')) {
    checkInterrupt(context);
    await lease.confirm();
    await send(rollout, step, requestOf(step, ids)).catch(naming(step.spec.Name));
  }
}

async function send(
  { context, plan, lease, withRegistryAuth }: Rollout,
  { action, stored }: Step,
  body: ServiceSpec,
): Promise<void> {
  const { api } = context;
  const auth = withRegistryAuth
    ? await registryAuthFor(body.TaskTemplate.ContainerSpec.Image, context)
    : undefined;
  const call = { body, ...(auth !== undefined && { headers: { 'x-registry-auth': auth } }) };
  if (stored === undefined || action === 'replace') {
    await removeServices(context, plan.stack, stored === undefined ? [] : [stored]);
    await lease.confirm();
    await (stored ? createSuccessor(api, call, stored.Spec) : api.post('/services/create', call));
    return;
  }
  const resolveImage = hasNewImage(body, stored);
  await atNewestVersion(api, stored, async (version) => {
    await lease.confirm();
    await api.post(`/services/${stored.ID}/update`, { ...call, query: { version, resolveImage } });
  });
}

/** What waits for the success of the deploy. */
export async function finish({ context, plan, cluster, lease }: Rollout): Promise<void> {
  await lease.confirm();
  const ids = idsIn(cluster);
  for (const payload of plan.payloads.filter(({ kind, name }) => ids.has(`${kind} ${name}`))) {
    const path = `/${payload.kind}s/${payload.name}`;
    const { Version } = await context.api.get<DataObject>(path);
    await context.api.post(`${path}/update`, { query: { version: Version.Index }, body: bodyOf(payload) });
  }
  await removeServices(context, plan.stack, plan.removedLast);
  // After --detach, old tasks may still be on one. The next --prune removes it.
  await removeUnlessUsed(
    context.api,
    plan.prunedNetworks.map(({ Id }) => `/networks/${Id}`),
  );
}

export function atNewestVersion<T>(
  api: Client,
  service: Service,
  call: (version: number) => Promise<T>,
): Promise<T> {
  let isFirst = true;
  return untilInSequence(async () => {
    const { Version } = isFirst ? service : await api.get<Service>(`/services/${service.ID}`);
    isFirst = false;
    return call(Version.Index);
  });
}

async function removeServices(context: Context, stack: string, services: readonly Service[]): Promise<void> {
  if (services.length > 0) {
    await callEach(services, ({ ID }) => context.api.delete(`/services/${ID}`).catch(accepting(404)));
    const ids = new Set(services.map(({ ID }) => ID));
    await awaitTaskEnds(context, stack, ({ ServiceID }) => ids.has(ServiceID));
  }
}

/** It does not wait for a node that is down, which stops its tasks when it is back. */
export async function awaitTaskEnds(
  context: Context,
  stack: string,
  isMeant: (task: Task) => boolean,
): Promise<void> {
  const { api, now } = context;
  const begunAt = now();
  for (;;) {
    const nodes = await api.get<ClusterState['nodes']>('/nodes');
    const up = new Set(nodes.filter(({ Status }) => Status.State !== 'down').map(({ ID }) => ID));
    const tasks = await api.get<readonly Task[]>('/tasks', ofStack(stack));
    const left = tasks.filter(
      (task) => isMeant(task) && up.has(task.NodeID ?? '') && !ENDED.includes(task.Status.State),
    );
    if (left.length === 0) {
      return;
    }
    if (
      left.every(
        ({ Spec }) => now() - begunAt > (Spec.ContainerSpec.StopGracePeriod ?? 0) / 1e6 + END_SLACK_MS,
      )
    ) {
      throw new CliError(
        `tasks of ${stack} do not end: see \`skein stack ps ${stack}\`, and run the command again`,
      );
    }
    await rest(context, POLL_MS + Math.min(tasks.length, 2_000));
  }
}

function naming(object: string): (error: unknown) => never {
  return (error) => {
    throw error instanceof CliError
      ? new CliError(`${object}: ${error.message}`, { exitCode: error.exitCode, cause: error })
      : error;
  };
}
