// Stops, starts and restarts deployed services. None of that is a release, and none reads a compose file.
import { STOPPED_LABEL } from '../../../shared/api/stack_labels.ts';
import type { Client } from '../../client/client.ts';
import { atNewestVersion } from '../../client/out_of_sequence.ts';
import type { Service, ServiceSpec, SwarmNode } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { CliError } from '../../errors.ts';
import { duration, toggle, type Values } from '../../flags/flag.ts';
import { dependenciesOf, earlierHost, isJob, isStopped, SILENT, without } from '../model.ts';
import { callEach, requireRollouts } from '../read_cluster.ts';
import { followRollout, submitWatch } from '../rollout/follow.ts';
import { awaitTaskEnds, awaitTurn } from '../waits.ts';
import { inWaves, withDependencies } from './order.ts';
import { type Choice, chooseServices, findTarget, TARGET_FLAGS } from './target.ts';

export const WAIT_LIMIT_MS = 15 * 60_000;

export const SWITCH_FLAGS = {
  ...TARGET_FLAGS,
  quiet: toggle('Suppress progress output', 'q'),
};
export const START_FLAGS = {
  ...SWITCH_FLAGS,
  detach: toggle('Do not wait for the services', 'd'),
  timeout: duration('How long to wait for the services, 0 for no limit (default 15m)'),
};
type Patience = Partial<Pick<Values<typeof START_FLAGS>, 'detach' | 'timeout'>>;

/** Waits for a deploy that runs, because that would send its own specs. */
export async function beginSwitch(
  context: Context,
  call: { readonly flags: Values<typeof SWITCH_FLAGS>; readonly args: readonly string[] },
): Promise<{ readonly progress: Context; readonly choice: Choice; readonly isWhole: boolean }> {
  const target = await findTarget(context, call);
  await awaitTurn(context, target.stack, WAIT_LIMIT_MS);
  requireRollouts(await context.api.get('/nodes'));
  return {
    progress: call.flags.quiet ? { ...context, stdout: SILENT } : context,
    choice: await chooseServices(context.api, target),
    isWhole: target.words.length === 0,
  };
}

/** A manager of an earlier release would take the labels of these commands, and not act on them. */
export function requireFeature(nodes: readonly SwarmNode[], command: string, who: 'manager' | 'node'): void {
  const name = earlierHost(nodes, 'stack-commands', who);
  if (name !== undefined) {
    throw new CliError(`skein stack ${command} needs skein 1.2.0 on every ${who}: upgrade ${name} first`);
  }
}

/** An application ends before its database. */
export async function stopServices(context: Context, { stack, chosen }: Choice): Promise<void> {
  requireFeature(await context.api.get('/nodes'), 'stop', 'manager');
  for (const wave of inWaves(chosen).toReversed()) {
    await callEach(wave, async (service) => {
      if (!isStopped(service.Spec)) {
        context.stdout.write(`Stopping ${service.Spec.Name}\n`);
        await change(context.api, service, (spec) => ({
          ...spec,
          Labels: { ...spec.Labels, [STOPPED_LABEL]: 'true' },
        }));
      }
    });
    const ids = new Set(wave.map(({ ID }) => ID));
    await awaitTaskEnds(context, stack, ({ ServiceID }) => ids.has(ServiceID));
  }
}

/** Also starts what they depend on. The managers keep the order. */
export async function startServices(
  context: Context,
  { stack, all, chosen }: Choice,
  patience: Patience,
): Promise<void> {
  const names = withDependencies(
    chosen.map(({ Spec }) => Spec.Name),
    all.map(({ Spec }) => Spec),
  );
  const services = inWaves(all.filter(({ Spec }) => names.has(Spec.Name))).flat();
  for (const service of services.filter(({ Spec }) => isStopped(Spec))) {
    context.stdout.write(`Starting ${service.Spec.Name}\n`);
    await change(context.api, service, started);
  }
  // A start runs no job that has ended. But if a service waits for one that has failed, its wait would never end.
  const awaited = new Set(
    services.flatMap(({ Spec }) => dependenciesOf(Spec, names)).map(({ name }) => name),
  );
  const isOpen = ({ Spec, JobStatus }: Service) =>
    awaited.has(Spec.Name) && JobStatus?.Runs?.[0]?.State !== 'complete';
  await awaitServices(
    context,
    stack,
    services.filter((one) => !isJob(one.Spec) || isOpen(one)),
    patience,
  );
}

/** Replaces the tasks as an update does, so a service with several replicas goes on serving. A job runs again. */
export async function restartServices(
  context: Context,
  { stack, chosen }: Choice,
  patience: Patience,
): Promise<void> {
  for (const wave of inWaves(chosen)) {
    await callEach(wave, (service) => {
      context.stdout.write(`Restarting ${service.Spec.Name}\n`);
      return change(context.api, service, (spec) => ({
        ...started(spec),
        TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: (spec.TaskTemplate.ForceUpdate ?? 0) + 1 },
      }));
    });
    await awaitServices(context, stack, wave, patience);
  }
}

function started(spec: ServiceSpec): ServiceSpec {
  return { ...spec, Labels: without(spec.Labels, STOPPED_LABEL) };
}

/** Each try reads the spec again, so that it undoes no other change. */
export function change(
  api: Client,
  service: Service,
  edit: (spec: ServiceSpec) => ServiceSpec,
): Promise<unknown> {
  return atNewestVersion(api, service, async () => {
    const { Spec, Version } = await api.get<Service>(`/services/${service.ID}`);
    return api.post(`/services/${service.ID}/update`, {
      query: { version: Version.Index },
      body: edit(Spec),
    });
  });
}

async function awaitServices(
  context: Context,
  stack: string,
  services: readonly Service[],
  { detach, timeout = WAIT_LIMIT_MS * 1e6 }: Patience,
): Promise<void> {
  if (detach || services.length === 0) {
    return;
  }
  const watched = services.map(({ Spec }) => ({ Name: Spec.Name, Changed: true }));
  const id = await submitWatch(context.api, stack, { Watched: watched, Timeout: timeout });
  const { lines } = await followRollout(context, stack, id, false);
  if (lines.length > 0) {
    throw new CliError(lines.join('\n'));
  }
}
