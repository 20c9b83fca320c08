// The course that `stack deploy` and `stack rollback` share: plan, ask, submit, and follow.
import { isGood, RELEASE_FOLDER_LABEL } from '../../../shared/api/stack_history.ts';
import type { SubmittedJson } from '../../../shared/api/stacks.ts';
import type { DataList } from '../../client/cluster_data.ts';
import type { Context, Output } from '../../context.ts';
import { clusterLines, clusterName } from '../../contexts/cluster_name.ts';
import { tellAddresses } from '../../domain/addresses.ts';
import { CliError, UsageError } from '../../errors.ts';
import { duration, text, toggle, type Values } from '../../flags/flag.ts';
import { widthOf } from '../../format/cells.ts';
import { awaitSecondCopies } from '../../image/second_copies.ts';
import { readTyped } from '../../typed_line.ts';
import {
  type ClusterState,
  dependenciesOf,
  isJob,
  isStopped,
  type Labels,
  SILENT,
  type WantedStack,
} from '../model.ts';
import { type Age, originWarnings } from '../origin.ts';
import { dataPlaces } from '../plan/data.ts';
import { hasDomains } from '../plan/domains.ts';
import { withFileChanges } from '../plan/file_changes.ts';
import { foldedWarnings } from '../plan/folded.ts';
import { changesNothing, makePlan, type Plan, type PlanOptions } from '../plan/plan.ts';
import { checkRights } from '../plan/rights.ts';
import { dataLines, leftDataLines, planJson, planLines, remarkLines } from '../plan/text.ts';
import { tryPlan } from '../plan/trial.ts';
import { PlaceInLine } from '../place_in_line.ts';
import { readCluster, requireRollouts, stackServices, withForeignData } from '../read_cluster.ts';
import { type Release, releasesAmong, specsOf } from '../releases.ts';
import { traefikAdvice, traefikLines } from '../traefik/advice.ts';
import { checkInterrupt } from '../waits.ts';
import { adviceAfter, adviceAfterCancel, type Setback } from './advice.ts';
import { followRollout, type Outcome, submitWatch } from './follow.ts';
import { submit } from './submit.ts';

export const DEFAULT_TIMEOUT_NS = 15 * 60e9;
/** How often other commands may come first. */
const MAX_TURNS = 20;

export const ROLLOUT_FLAGS = {
  detach: toggle('Exit immediately instead of waiting for the stack services to converge', 'd'),
  'dry-run': toggle('Show the plan and change nothing'),
  format: text('Print the plan as "json"'),
  'keep-data': toggle('Change nothing if a service would leave data with files behind'),
  quiet: toggle('Suppress progress output', 'q'),
  'remove-files': toggle('Allow the removal of many shipped files from a writable folder'),
  'rollback-on-failure': toggle('If a service fails, return the whole stack to how it was'),
  timeout: duration('How long to wait for the services, 0 for no limit (default 15m)'),
  'with-registry-auth': toggle('Send registry authentication details to Swarm agents'),
  yes: toggle('Do not ask before the change', 'y'),
};
type RolloutFlags = Values<typeof ROLLOUT_FLAGS>;

export interface Goal extends Pick<PlanOptions, 'prune' | 'spared' | 'rollbackTo'> {
  readonly wanted: WantedStack;
  /** For the history. */
  readonly cause: string;
  /** Of the project's files. */
  readonly origin?: Labels;
  /** The commit of the files, and its recent ancestors. */
  readonly commits?: readonly string[];
  /** Present if the files are older than those of the running release, or may be. */
  readonly age?: Age | undefined;
  /** Makes the missing images. It is called only for a plan that can work. */
  readonly build?: (() => Promise<WantedStack>) | undefined;
}

/** It is asked again if another command changes the stack first. Undefined: the stack stays as it is. */
type Aim = (cluster: ClusterState) => Promise<Goal | undefined>;

export async function rollOut(
  context: Context,
  stack: string,
  flags: RolloutFlags,
  aim: Aim,
): Promise<number> {
  if (flags.format !== undefined && flags.format !== 'json') {
    throw new UsageError(`invalid --format "${flags.format}": a plan is printed as text, or as json`);
  }
  if ((flags.timeout ?? 0) < 0) {
    throw new UsageError('invalid --timeout: give a duration such as 5m, or 0 for no limit');
  }
  const place = new PlaceInLine(context, stack);
  try {
    return await takeTurns(context, stack, flags, aim, place);
  } finally {
    await place.leave();
  }
}

async function takeTurns(
  context: Context,
  stack: string,
  flags: RolloutFlags,
  aim: Aim,
  place: PlaceInLine,
): Promise<number> {
  const progress = { ...context, stdout: progressOutput(context, flags) };
  const timeoutNs = flags.timeout ?? DEFAULT_TIMEOUT_NS;
  for (let turn = 0; turn < MAX_TURNS; turn += 1) {
    if (!flags['dry-run']) {
      await place.awaitTurn(timeoutNs / 1e6 || Infinity);
    }
    const own = await readCluster(context.api, stack);
    const [last] = releasesAmong(own.data.config);
    if (!flags['dry-run']) {
      requireRollouts(own.nodes);
    }
    const goal = await aim(own);
    if (goal === undefined) {
      return 0;
    }
    const cluster = await withForeignData(context.api, own, goal.wanted);
    const build = flags['dry-run'] ? undefined : goal.build;
    const plan = await checkedPlan(context, cluster, { ...goal, build }, last, flags['remove-files']);
    if (build !== undefined) {
      await checkNotRemoved(context, own);
    }
    const shown = withOriginWarning(plan, goal, own, flags['dry-run']);
    await present(context, flags['keep-data'] ? keepingData(shown) : shown, flags, place);
    if (flags['dry-run']) {
      print(progress.stdout, ['Dry run: nothing was changed.']);
      return 0;
    }
    if (await wasStoppedSince(context, own)) {
      continue;
    }
    const { rollbackTo, cause, origin = {}, commits = [] } = goal;
    if (changesNothing(plan) && last !== undefined && isGood(last)) {
      // The stack remembers the commit before the next command has its turn. It keeps a later one with the same specs.
      const id = await submitWatch(context.api, stack, {
        Watched: flags.detach ? [] : watchedIn(plan),
        Timeout: timeoutNs,
        Commits: goal.age?.isOlder ? [] : commits,
      });
      await place.leave();
      if (!flags.detach) {
        const outcome = await followRollout(progress, stack, id, false);
        checkOutcome(outcome, { stack, rollbackTo, canGoBack: false });
      }
      await reportAddresses(progress, plan, flags);
      return 0;
    }
    const submitted = await submit(context, {
      plan,
      cluster,
      own,
      cause,
      origin,
      commits,
      timeoutNs,
      withRegistryAuth: flags['with-registry-auth'],
      rollsBackOnFailure: flags['rollback-on-failure'],
      isRollback: rollbackTo !== undefined,
    });
    if (submitted !== undefined) {
      await place.leave();
      const canGoBack =
        last === undefined ? own.services.length > 0 : releasesAmong(own.data.config).some(isGood);
      const isFirst = !canGoBack && own.services.length === 0;
      await attend(progress, plan, submitted, flags, { stack, rollbackTo, canGoBack, isFirst });
      return 0;
    }
  }
  throw new CliError(`cannot record a release of ${stack}: other commands keep changing it`);
}

/** `stack rm` waits for no build. The deploy that came before it must not bring the stack back. */
async function checkNotRemoved({ api }: Context, { stack, services }: ClusterState): Promise<void> {
  if (services.length > 0 && (await stackServices(api, stack)).length === 0) {
    throw new CliError(
      `stack ${stack} was removed while this deploy built its images, so nothing was deployed. To create the stack again, repeat the command`,
    );
  }
}

/** `stack stop` waits for no build and no question. The plan would start only the services that it changes. */
async function wasStoppedSince({ api }: Context, { stack, services }: ClusterState): Promise<boolean> {
  const running = new Set(services.filter(({ Spec }) => !isStopped(Spec)).map(({ ID }) => ID));
  return (await stackServices(api, stack)).some(({ ID, Spec }) => running.has(ID) && isStopped(Spec));
}

function withOriginWarning(
  plan: Plan,
  { origin, age, build }: Goal,
  { data }: ClusterState,
  isDryRun: boolean,
): Plan {
  const releases = releasesAmong(data.config).map(({ config }) => config.Spec.Labels ?? {});
  // A dry run builds nothing, so its plan lacks the changes of the source.
  const mayChange = !changesNothing(plan) || (isDryRun && build !== undefined);
  if (origin?.[RELEASE_FOLDER_LABEL] === undefined || !mayChange) {
    return plan;
  }
  const ofAge =
    age === undefined ? [] : [age.isOlder ? `${age.text}, so this deploy takes the stack back` : age.text];
  return { ...plan, warnings: [...originWarnings(plan.stack, origin, releases), ...ofAge, ...plan.warnings] };
}

function keepingData(plan: Plan): Plan {
  const problem =
    '--keep-data forbids leaving data behind. If that is intended, run the command without the flag';
  return plan.leftData.length === 0 ? plan : { ...plan, problems: [...plan.problems, problem] };
}

/** A job that still runs belongs to an earlier command. It matters only if a service waits for it. */
function watchedIn(plan: Plan) {
  const names = new Set(plan.steps.map(({ spec }) => spec.Name));
  const awaited = new Set(
    plan.steps.flatMap(({ spec }) => dependenciesOf(spec, names)).map(({ name }) => name),
  );
  return plan.steps
    .filter(({ spec }) => !isJob(spec) || awaited.has(spec.Name))
    .map(({ spec }) => ({ Name: spec.Name, Changed: false }));
}

export async function checkedPlan(
  { api }: Pick<Context, 'api'>,
  cluster: ClusterState,
  goal: Goal,
  last: Release | undefined,
  mayRemoveFiles: boolean,
): Promise<Plan> {
  const options = { ...goal, lastSpecs: last && specsOf(last).services };
  const check = async (wanted: WantedStack) => {
    const plan = makePlan(wanted, cluster, options);
    await checkRights(api, plan, cluster);
    return plan.problems.length > 0
      ? plan
      : tryPlan(api, await withFileChanges({ api, plan, cluster }, mayRemoveFiles), cluster);
  };
  const plan = await check(goal.wanted);
  return plan.problems.length > 0 || goal.build === undefined ? plan : check(await goal.build());
}

/** @throws CliError if the plan cannot work, or the user says no */
async function present(context: Context, plan: Plan, flags: RolloutFlags, place: PlaceInLine): Promise<void> {
  const { stdin, stdout, stderr } = context;
  const asks = stdin.isTTY && stderr.isTTY && !flags.yes && !flags['dry-run'] && !changesNothing(plan);
  const cluster = await clusterName(context.api);
  const advice = traefikAdvice(plan, flags['dry-run']);
  print(stderr, leftDataLines(plan, widthOf(stderr)));
  if (flags.format === 'json') {
    const json = { ...planJson(plan), Cluster: cluster, ...(advice.length > 0 && { Traefik: advice }) };
    print(stdout, [JSON.stringify(json)]);
  } else if (!flags.quiet || asks || flags['dry-run']) {
    print(stdout, [...clusterLines(cluster), ...planLines(plan, widthOf(stdout))]);
    print(stdout, traefikLines(plan.stack, advice, widthOf(stdout)));
  }
  const warnings = foldedWarnings(plan.warnings, new Set(plan.steps.map(({ spec }) => spec.Name)));
  print(stderr, remarkLines({ ...plan, warnings }, widthOf(stderr)));
  if (plan.problems.length > 0) {
    throw new CliError('Nothing was changed.');
  }
  if (asks) {
    // A person may never answer.
    await place.leave();
  }
  const questions = [...(plan.leftData.length > 0 ? [leavingQuestion(plan)] : []), 'Go on?'];
  for (const question of asks ? questions : []) {
    if (!/^y(?:es)?$/i.test(await readTyped(context, `${question} [y/N] `, context.interrupt.signal()))) {
      throw new CliError('Nothing was changed.');
    }
  }
  checkInterrupt(context);
}

/** The list may have scrolled away behind a long plan. */
function leavingQuestion({ leftData: [first, ...others] }: Plan): string {
  const more = others.length === 0 ? '' : ` The top of the plan names ${others.length} more.`;
  return `${first}.${more}\nLeave this data behind?`;
}

type Ways = Pick<Setback, 'stack' | 'rollbackTo' | 'canGoBack' | 'isFirst'>;

/** Follows the rollout, and tells its result. @throws CliError if it fails */
async function attend(
  context: Context,
  plan: Plan,
  { OperationID, Release }: SubmittedJson,
  flags: RolloutFlags,
  ways: Ways,
): Promise<void> {
  const outcome = await followRollout(context, plan.stack, OperationID, flags.detach);
  checkOutcome(outcome, ways);
  if (!flags.detach) {
    await awaitSecondCopies(
      context,
      plan.steps.map(({ spec }) => spec.Name),
      flags.quiet,
    );
  }
  const title = `Release ${Release} of ${plan.stack}`;
  if (outcome.state === 'canary') {
    await report(context, plan, `${title} waits at a canary.`);
    const services = await stackServices(context.api, plan.stack);
    const waiting = services
      .filter(({ UpdateStatus }) => UpdateStatus?.AwaitsPromotion)
      .map(({ Spec }) => Spec.Name);
    print(
      context.stdout,
      waiting.map(
        (name) =>
          `Go on with \`skein service promote ${name}\`, or go back with \`skein service abort ${name}\`.`,
      ),
    );
  } else {
    await report(context, plan, `${title} is ${flags.detach ? 'on its way' : 'ready'}.`);
  }
  await reportAddresses(context, plan, flags);
}

function checkOutcome({ state, lines, isLate, isUndone }: Outcome, ways: Ways): void {
  if (state === 'cancelled') {
    throw new CliError([...lines, adviceAfterCancel(ways)].join('\n'));
  }
  if (state === 'failed') {
    throw new CliError([...lines, ...adviceAfter({ isLate, isUndone, ...ways })].join('\n'));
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

async function reportAddresses(context: Context, { steps }: Plan, { detach }: RolloutFlags): Promise<void> {
  const services = new Set(steps.filter(({ spec }) => hasDomains(spec)).map(({ spec }) => spec.Name));
  if (services.size > 0) {
    await tellAddresses(context, { services, waits: !detach, out: context.stdout });
  }
}

function progressOutput({ stdout, stderr }: Context, { quiet, format }: RolloutFlags): Output {
  return quiet ? SILENT : format === undefined ? stdout : stderr;
}

function print(out: Output, lines: readonly string[]): void {
  out.write(lines.map((line) => `${line}\n`).join(''));
}
