// The course that `stack deploy` and `stack rollback` share: plan, ask, take the lock, send, wait, and record the result.
import type { DataList } from '../../client/cluster_data.ts';
import type { Context, Output } from '../../context.ts';
import { tellAddresses } from '../../domain/addresses.ts';
import { CliError, EXIT_INTERRUPTED, UsageError } from '../../errors.ts';
import { duration, text, toggle, type Values } from '../../flags/flag.ts';
import { widthOf } from '../../format/cells.ts';
import { readTyped } from '../../typed_line.ts';
import { type ClusterState, dependenciesOf, isJob, type Labels, SILENT, type WantedStack } from '../model.ts';
import { originWarnings } from '../origin.ts';
import { dataPlaces } from '../plan/data.ts';
import { hasDomains } from '../plan/domains.ts';
import { handovers } from '../plan/handovers.ts';
import { changesNothing, makePlan, namedServices, type Plan, type PlanOptions } from '../plan/plan.ts';
import { dataLines, planJson, planLines, planSummary, remarkLines } from '../plan/text.ts';
import { readCluster, withForeignData } from '../read_cluster.ts';
import { isGood, type Release, releaseConfig, releasesAmong, specsOf } from '../releases.ts';
import { adviceAfter, type Setback } from './advice.ts';
import { createObjects, finish, type Rollout, sendServices } from './apply.ts';
import { withFileChanges } from './file_changes.ts';
import { awaitTurn, checkInterrupt, Lease } from './lease.ts';
import { tidy } from './tidy.ts';
import { tryPlan } from './trial.ts';
import { Watch } from './watch.ts';

const DEFAULT_TIMEOUT_NS = 15 * 60e9;
/** How often other commands may come first. */
const MAX_TURNS = 20;

export const ROLLOUT_FLAGS = {
  detach: toggle('Exit immediately instead of waiting for the stack services to converge', 'd'),
  'dry-run': toggle('Show the plan and change nothing'),
  format: text('Print the plan as "json"'),
  quiet: toggle('Suppress progress output', 'q'),
  'remove-files': toggle('Allow the removal of many shipped files from a writable folder'),
  timeout: duration('How long to wait for the services, 0 for no limit (default 15m)'),
  'with-registry-auth': toggle('Send registry authentication details to Swarm agents'),
  yes: toggle('Do not ask before the change', 'y'),
};
type Flags = Values<typeof ROLLOUT_FLAGS>;

export interface Goal extends Pick<PlanOptions, 'prune' | 'spared' | 'rollbackTo'> {
  readonly wanted: WantedStack;
  /** For the history. */
  readonly cause: string;
  /** Of the project's files. */
  readonly origin?: Labels;
  /** Makes the missing images. It is called only for a plan that can work. */
  readonly build?: (() => Promise<WantedStack>) | undefined;
}

/** @param aim is asked again if another command changes the stack first */
export async function rollOut(
  context: Context,
  stack: string,
  flags: Flags,
  aim: (cluster: ClusterState) => Promise<Goal>,
): Promise<number> {
  if (flags.format !== undefined && flags.format !== 'json') {
    throw new UsageError(`invalid --format "${flags.format}": a plan is printed as text, or as json`);
  }
  const progress = { ...context, stdout: progressOutput(context, flags) };
  for (let turn = 0; turn < MAX_TURNS; turn += 1) {
    const own = await readCluster(context.api, stack);
    const [last] = releasesAmong(own.data.config);
    if (last?.State === 'deploying' && !flags['dry-run']) {
      await awaitTurn(context, stack, timeoutOf(flags));
      continue;
    }
    const goal = await aim(own);
    const cluster = await withForeignData(context.api, own, goal.wanted);
    const plan = await checkedPlan(
      context,
      cluster,
      { ...goal, build: flags['dry-run'] ? undefined : goal.build },
      last,
      flags['remove-files'],
    );
    await present(context, withOriginWarning(plan, goal, own), flags);
    if (flags['dry-run']) {
      print(progress.stdout, ['Dry run: nothing was changed.']);
      return 0;
    }
    if (changesNothing(plan) && last !== undefined && isGood(last)) {
      await awaitServices(progress, withoutLoneJobs(plan), flags, {
        rollbackTo: goal.rollbackTo,
        canGoBack: false,
      });
      await reportAddresses(progress, plan, flags);
      return 0;
    }
    const number = (last?.Release ?? Math.min(1, own.services.length)) + 1;
    const lease = await Lease.take(
      context,
      stack,
      { Release: number, Cause: goal.cause, Changes: planSummary(plan), origin: goal.origin },
      plan.release,
    );
    if (lease !== undefined) {
      await carryOut(
        { context: progress, plan, cluster, lease, withRegistryAuth: flags['with-registry-auth'] },
        own,
        flags,
        goal,
      );
      await report(
        progress,
        plan,
        `Release ${number} of ${stack} is ${flags.detach ? 'on its way' : 'ready'}.`,
      );
      await reportAddresses(progress, plan, flags);
      return 0;
    }
  }
  throw new CliError(
    `cannot record a release of ${stack}: other commands keep changing it, or a config outside it is named ${stack}.release.N`,
  );
}

function withOriginWarning(plan: Plan, { origin }: Goal, { data }: ClusterState): Plan {
  const releases = releasesAmong(data.config).map(({ config }) => config.Spec.Labels ?? {});
  return origin === undefined || changesNothing(plan)
    ? plan
    : { ...plan, warnings: [...originWarnings(plan.stack, origin, releases), ...plan.warnings] };
}

/** A job that still runs belongs to an earlier command. It matters only if a service waits for it. */
function withoutLoneJobs(plan: Plan): Plan {
  const names = new Set(plan.steps.map(({ spec }) => spec.Name));
  const awaited = new Set(
    plan.steps.flatMap(({ spec }) => dependenciesOf(spec, names)).map(({ name }) => name),
  );
  return { ...plan, steps: plan.steps.filter(({ spec }) => !isJob(spec) || awaited.has(spec.Name)) };
}

async function checkedPlan(
  { api }: Context,
  cluster: ClusterState,
  goal: Goal,
  last: Release | undefined,
  mayRemoveFiles: boolean,
): Promise<Plan> {
  const options = { ...goal, lastSpecs: last && specsOf(last).services };
  const check = async (wanted: WantedStack) => {
    const plan = makePlan(wanted, cluster, options);
    return plan.problems.length > 0
      ? plan
      : tryPlan(api, await withFileChanges({ api, plan, cluster }, mayRemoveFiles), cluster);
  };
  const plan = await check(goal.wanted);
  return plan.problems.length > 0 || goal.build === undefined ? plan : check(await goal.build());
}

/** @throws CliError if the plan cannot work, or the user says no */
async function present(context: Context, plan: Plan, flags: Flags): Promise<void> {
  const { stdin, stdout, stderr } = context;
  const asks = stdin.isTTY && stderr.isTTY && !flags.yes && !flags['dry-run'] && !changesNothing(plan);
  if (flags.format === 'json') {
    print(stdout, [JSON.stringify(planJson(plan))]);
  } else if (!flags.quiet || asks || flags['dry-run']) {
    print(stdout, planLines(plan, widthOf(stdout)));
  }
  print(stderr, remarkLines(plan, widthOf(stderr)));
  if (plan.problems.length > 0) {
    throw new CliError('Nothing was changed.');
  }
  if (asks && !/^y(?:es)?$/i.test(await readTyped(context, 'Go on? [y/N] ', context.interrupt.signal()))) {
    throw new CliError('Nothing was changed.');
  }
  checkInterrupt(context);
}

/** @param own the cluster without objects of other stacks */
async function carryOut(
  rollout: Rollout,
  own: ClusterState,
  flags: Flags,
  { rollbackTo }: Goal,
): Promise<void> {
  const { context, plan, lease } = rollout;
  const releases = releasesAmong(own.data.config);
  const isTakeover = releases.length === 0 && own.services.length > 0;
  let hasBegun = false;
  try {
    const ids = await createObjects(rollout);
    hasBegun = true;
    if (isTakeover) {
      const specs = { services: namedServices(own).map(({ Spec }) => Spec), networks: [] };
      const body = releaseConfig(
        plan.stack,
        { Release: 1, State: 'found', Cause: 'another program', Changes: '' },
        specs,
      );
      await context.api.post('/configs/create', { body });
    }
    await sendServices(rollout, ids);
    await tidy(context.api, own, plan.release.services);
    const canGoBack = isTakeover || releases.some(isGood);
    await awaitServices(context, plan, flags, { lease, rollbackTo, canGoBack });
    await finish(rollout);
  } catch (error) {
    const state = error instanceof CliError && error.exitCode === EXIT_INTERRUPTED ? 'interrupted' : 'failed';
    // If the daemon is out of reach, the next command finds the record silent.
    await lease.end(hasBegun ? state : undefined).catch(() => undefined);
    throw error;
  }
  await lease.end(flags.detach ? 'detached' : 'deployed');
}

async function awaitServices(
  context: Context,
  { stack, steps, removedFirst }: Plan,
  flags: Flags,
  { lease, ...ways }: Pick<Setback, 'rollbackTo' | 'canGoBack'> & { readonly lease?: Lease },
): Promise<void> {
  if (flags.detach) {
    return;
  }
  const { lines, isLate, isUndone } = await new Watch(context, {
    stack,
    steps,
    lease,
    timeoutMs: timeoutOf(flags),
  }).run();
  if (lines.length > 0) {
    const isWhole = isUndone && removedFirst.length + handovers(steps).length === 0;
    throw new CliError([...lines, ...adviceAfter({ stack, isLate, isUndone: isWhole, ...ways })].join('\n'));
  }
}

/** Names the nodes that new data has got. */
async function report({ api, stdout }: Context, plan: Plan, result: string): Promise<void> {
  const fresh = new Set(plan.data.filter(({ nodes }) => nodes.length === 0).map(({ name }) => name));
  const copies = fresh.size === 0 ? [] : (await api.get<DataList>('/skein/volumes')).Copies;
  const placed = dataPlaces(plan.release.services, copies).filter(
    ({ name, nodes }) => fresh.has(name) && nodes.length > 0,
  );
  print(stdout, [...dataLines(plan.stack, placed, widthOf(stdout)), result]);
}

async function reportAddresses(context: Context, { steps }: Plan, { detach }: Flags): Promise<void> {
  const services = new Set(steps.filter(({ spec }) => hasDomains(spec)).map(({ spec }) => spec.Name));
  if (services.size > 0) {
    await tellAddresses(context, { services, waits: !detach, out: context.stdout });
  }
}

function progressOutput({ stdout, stderr }: Context, { quiet, format }: Flags): Output {
  return quiet ? SILENT : format === undefined ? stdout : stderr;
}

function timeoutOf({ timeout = DEFAULT_TIMEOUT_NS }: Flags): number {
  return timeout / 1e6 || Infinity;
}

function print(out: Output, lines: readonly string[]): void {
  out.write(lines.map((line) => `${line}\n`).join(''));
}
