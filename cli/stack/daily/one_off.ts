// Runs the job of a one-off command: creates it, keeps it alive, attaches to its container, and removes it. If this
// command dies, the leader removes what it has made. A detached command is left to the leader once it runs.
import { DETACHED_LABEL, ONE_OFF_LABEL, ONE_OFF_LEASE_MS } from '../../../shared/api/one_off.ts';
import { ApiError } from '../../client/client.ts';
import { registryAuthFor } from '../../client/registry_auth.ts';
import type { DataObject, Service, ServiceSpec, Task } from '../../client/types.ts';
import { exitCodeOfRefusal, resize, runAttached, start } from '../../container/run.ts';
import type { Context } from '../../context.ts';
import { CliError, EXIT_INTERRUPTED, EXIT_USAGE } from '../../errors.ts';
import type { ClusterState } from '../model.ts';
import type { Plan } from '../plan/plan.ts';
import type { Step } from '../plan/step.ts';
import { callEach } from '../read_cluster.ts';
import { bodyOf, upload } from '../rollout/upload.ts';
import { requestOf } from '../plan/request.ts';
import { obstacleText } from './obstacle.ts';
import { change, WAIT_LIMIT_MS } from './switch.ts';

/** Four renewals in a row may fail. */
const RENEW_MS = ONE_OFF_LEASE_MS / 5;
const POLL_MS = 100;
/** Nodes may still be looking for its data, or another task may be ending. */
const PLACE_WAIT_MS = 20_000;

export interface OneOff {
  readonly step: Step;
  /** Has what the step needs and the cluster lacks. */
  readonly plan: Plan;
  readonly cluster: ClusterState;
  readonly withRegistryAuth: boolean;
}

/** @returns the exit code of the command */
export async function runOneOff(context: Context, oneOff: OneOff): Promise<number> {
  const { api } = context;
  const made: string[] = [];
  const ended = new AbortController();
  let forget: (() => void) | undefined;
  try {
    const service = await create(context, oneOff, made);
    // Somebody may remove the job while this waits for its task.
    void keepAlive(context, service, ended.signal).then(() => ended.abort());
    // The program gets the signals too, but it may ignore them.
    forget = context.onSignal((signal) => {
      if (signal === 'SIGTERM' || signal === 'SIGHUP') {
        ended.abort();
        api.delete(`/services/${service.ID}`).catch(() => undefined);
      }
    });
    const task = await prepared(context, service, oneOff.cluster, ended.signal);
    const container = `${service.Spec.Name}.1.${task.ID}`;
    if (service.Spec.Labels?.[DETACHED_LABEL] === undefined) {
      return await attend(context, service, container);
    }
    await start(context, container);
    made.length = 0;
    context.stdout.write(`${service.Spec.Name}\n`);
    return 0;
  } finally {
    forget?.();
    ended.abort();
    for (const path of made.toReversed()) {
      // What cannot be removed now is left to the leader.
      await api.delete(path).catch(() => undefined);
    }
  }
}

/** @param made gets the paths of the new objects */
async function create(
  context: Context,
  { step, plan, cluster, withRegistryAuth }: OneOff,
  made: string[],
): Promise<Service> {
  const { api, stderr } = context;
  const { Name, TaskTemplate } = step.spec;
  // A subnet that the managers choose must not take one that the file names.
  for (const body of plan.networks.toSorted(
    (a, b) => Number(!a.IPAM?.Config?.length) - Number(!b.IPAM?.Config?.length),
  )) {
    await api.post('/networks/create', { body });
  }
  const ids = new Map((await upload(context, { ...plan, payloads: [] }, cluster, new Map())).ids);
  const copies = new Map<string, string>();
  // They get names of their own, so that no deploy comes to rely on them.
  await callEach(plan.payloads.entries(), async ([index, payload]) => {
    const name = `${Name}.${index + 1}`;
    const body = bodyOf({ ...payload, name, labels: { [ONE_OFF_LABEL]: Name } });
    const { ID } = await api.post<DataObject>(`/${payload.kind}s/create`, { body });
    made.push(`/${payload.kind}s/${ID}`);
    ids.set(`${payload.kind} ${name}`, ID);
    copies.set(`${payload.kind} ${payload.name}`, name);
  });
  const auth = withRegistryAuth
    ? await registryAuthFor(TaskTemplate.ContainerSpec.Image, context)
    : undefined;
  const { ID, Warnings = [] } = await api.post<{
    readonly ID: string;
    readonly Warnings?: readonly string[];
  }>('/services/create', {
    body: requestOf({ ...step, spec: withCopies(step.spec, copies) }, ids),
    ...(auth !== undefined && { headers: { 'x-registry-auth': auth } }),
  });
  made.push(`/services/${ID}`);
  stderr.write(Warnings.map((warning) => `${warning}\n`).join(''));
  return api.get(`/services/${ID}`);
}

function withCopies(spec: ServiceSpec, copies: ReadonlyMap<string, string>): ServiceSpec {
  const { Secrets = [], Configs = [] } = spec.TaskTemplate.ContainerSpec;
  const nameOf = (kind: string, name = '') => copies.get(`${kind} ${name}`) ?? name;
  const ContainerSpec = {
    ...spec.TaskTemplate.ContainerSpec,
    Secrets: Secrets.map((one) => ({ ...one, SecretName: nameOf('secret', one.SecretName) })),
    Configs: Configs.map((one) => ({ ...one, ConfigName: nameOf('config', one.ConfigName) })),
  };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

/** Resolves when the job is gone, or on the signal. */
async function keepAlive({ api, sleep }: Context, service: Service, signal: AbortSignal): Promise<void> {
  let isGone = false;
  while (!isGone) {
    await sleep(RENEW_MS, signal);
    isGone =
      signal.aborted ||
      (await change(api, service, (spec) => spec).then(
        () => false,
        (error: unknown) => error instanceof ApiError && error.status === 404,
      ));
  }
}

/** Waits until a node has made the container. */
async function prepared(
  context: Context,
  { ID, Spec }: Service,
  { copies }: ClusterState,
  ended: AbortSignal,
): Promise<Task> {
  const { api, now, sleep, interrupt, stderr } = context;
  const name = Spec.Labels?.[ONE_OFF_LABEL];
  const begunAt = now();
  let hasToldImage = false;
  while (!interrupt.signal().aborted && !ended.aborted) {
    const [task] = await api.get<readonly Task[]>('/tasks', { filters: { service: [ID] } });
    const { State = 'new', Err = '' } = task?.Status ?? {};
    if (task !== undefined && State === 'ready') {
      return task;
    }
    const waitedMs = now() - begunAt;
    const hasEnded = ['failed', 'rejected', 'shutdown', 'orphaned'].includes(State);
    if (hasEnded || waitedMs >= (Err === '' ? WAIT_LIMIT_MS : PLACE_WAIT_MS)) {
      throw new CliError(`cannot run ${name}: ${obstacleText(Spec, task, copies)}`, {
        exitCode: hasEnded ? exitCodeOfRefusal(Err) : EXIT_USAGE,
      });
    }
    if (State === 'preparing' && waitedMs >= RENEW_MS && !hasToldImage) {
      hasToldImage = true;
      stderr.write(`Waiting until the node has the image and the files of ${name}\n`);
    }
    await sleep(POLL_MS, interrupt.signal());
  }
  throw new CliError('interrupted: the command has not run', { exitCode: EXIT_INTERRUPTED });
}

async function attend(context: Context, { Spec }: Service, container: string): Promise<number> {
  const { TTY: tty = false, OpenStdin: stdin = false } = Spec.TaskTemplate.ContainerSpec;
  await resize(context, container, tty);
  const options = { tty, isRemoved: false, detachKeys: undefined, passesSignals: true };
  return runAttached(context, container, { stdin, stdout: true, stderr: true }, options);
}
