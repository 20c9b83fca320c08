// Runs a migration again when its database is new, although its own spec stays the same. There is one rule: a job runs if
// its data, or that of a service behind it, began after the job's last run. Pure.
import type { DataCopy } from '../../client/cluster_data.ts';
import type { Mount, Service, ServiceSpec, Task } from '../../client/types.ts';
import { withDependencies } from '../daily/order.ts';
import { dataMounts, isJob, isScheduled, ofFirstSlot } from '../model.ts';
import { onlyStarts, replacesTasks, type Step } from './step.ts';
import { isHome } from './updates.ts';

/** The beginning of data that this deploy starts. It is later than every run. */
const WITH_THIS_DEPLOY = Number.POSITIVE_INFINITY;
/** The end of a run that has not completed. */
const NOT_YET = Number.MAX_SAFE_INTEGER;

interface Facts {
  /** By the id of their service. */
  readonly tasks: ReadonlyMap<string, readonly Task[]>;
  readonly copies: readonly DataCopy[];
}

/** @param idle the stored services that have no step */
export function withReruns(
  steps: readonly Step[],
  idle: readonly Service[],
  facts: Facts,
): { readonly steps: readonly Step[]; readonly warnings: readonly string[] } {
  const specs = [...steps.map(({ spec }) => spec), ...idle.map(({ Spec }) => Spec)];
  const beginnings = beginningsOf(steps, specs, facts);
  /** Why a service that would stay as it is should run again. */
  const reasonFor = (service: Service): string | undefined => {
    const { Name } = service.Spec;
    const endedAt = isScheduled(service.Spec) ? undefined : lastEnd(service, facts);
    if (endedAt === undefined) {
      return undefined;
    }
    const cause = [...withDependencies([Name], specs)]
      .filter((name) => name !== Name || isJob(service.Spec))
      .find((name) => (beginnings.get(name) ?? 0) > endedAt);
    if (cause === undefined) {
      return undefined;
    }
    return beginnings.get(cause) === WITH_THIS_DEPLOY
      ? `${cause} may start empty`
      : `the data of ${cause} is newer than its last run`;
  };
  const warnings: string[] = [];
  const revised = steps.map((step): Step => {
    const { action, spec, stored } = step;
    const reason = stored && (action === 'keep' || onlyStarts(step)) ? reasonFor(stored) : undefined;
    if (reason === undefined) {
      return step;
    }
    if (isJob(spec)) {
      return { ...step, action: 'retry', changes: [`runs again, because ${reason}`] };
    }
    // Only a job waits for its dependencies when it runs the same code again.
    warnings.push(noRerunText(spec.Name, reason));
    return step;
  });
  for (const service of idle.filter(({ Spec }) => isJob(Spec))) {
    const reason = reasonFor(service);
    if (reason !== undefined) {
      warnings.push(noRerunText(service.Spec.Name, reason));
    }
  }
  return { steps: revised, warnings };
}

function noRerunText(name: string, reason: string): string {
  return `${name} does not run again, although ${reason}. If it must, run \`skein service update --force --detach ${name}\` after the deploy`;
}

/** By the name of a service: when its newest data began, in epoch ms. */
function beginningsOf(
  steps: readonly Step[],
  specs: readonly ServiceSpec[],
  { tasks, copies }: Facts,
): ReadonlyMap<string, number> {
  const kept = Map.groupBy(
    copies.filter(({ State }) => State !== 'left'),
    ({ Name }) => Name,
  );
  const servers = steps.filter(({ spec }) => !isJob(spec));
  const emptied = new Set(servers.filter(getsOtherData).map(({ spec }) => spec.Name));
  const unborn = new Set(
    servers
      .filter((step) => startsOnlyReplica(step, tasks.get(step.stored?.ID ?? '') ?? []))
      .flatMap(({ spec }) => writtenNames(spec))
      .filter((name) => !kept.has(name)),
  );
  const beginningOf = (name: string, user: string): number => {
    const homes = (kept.get(name) ?? []).filter(({ State }) => State === 'home' || State === 'planned');
    // Other services may have data of their own under this name.
    const home = homes.length === 1 ? homes[0] : homes.find(({ Users }) => Users.includes(user));
    return unborn.has(name) ? WITH_THIS_DEPLOY : Date.parse(home?.BeganAt ?? '') || 0;
  };
  return new Map(
    specs.map((spec) => {
      const times = writtenNames(spec).map((name) => beginningOf(name, spec.Name));
      return [spec.Name, emptied.has(spec.Name) ? WITH_THIS_DEPLOY : Math.max(0, ...times)];
    }),
  );
}

/** A service without a volume loses what it has written with each task. */
function getsOtherData(step: Step): boolean {
  const { spec, stored } = step;
  if (stored === undefined || writtenMounts(spec).length === 0) {
    return replacesTasks(step) || onlyStarts(step);
  }
  const placeOf = ({ Source, Target, VolumeOptions }: Mount) =>
    `${Source}/${VolumeOptions?.Subpath ?? ''}:${Target}`;
  const before = writtenMounts(stored.Spec).map(placeOf);
  return writtenMounts(spec).some((mount) => !before.includes(placeOf(mount)));
}

/** The cluster lists the data of such a replica, if there is any. It knows no folders of several replicas. */
function startsOnlyReplica({ action, spec }: Step, tasks: readonly Task[]): boolean {
  const isRunning = tasks.some(({ Status }) => Status.State === 'running');
  return action !== 'keep' && spec.Mode?.Replicated?.Replicas === 1 && !isRunning;
}

/** Several tasks of a job give no home to their data, so that may begin after their end. */
function writtenNames(spec: ServiceSpec): readonly string[] {
  const isParallel = isJob(spec) && spec.Mode?.ReplicatedJob?.MaxConcurrent !== 1;
  return isParallel ? [] : writtenMounts(spec).map(({ Source }) => ofFirstSlot(Source));
}

/** Without the empty volume that only keeps a service on its node. */
function writtenMounts(spec: ServiceSpec) {
  return dataMounts(spec).filter((mount) => !mount.ReadOnly && !isHome(mount));
}

/** In epoch ms. Undefined for a service that is no job, unless its program has run to its end. */
function lastEnd({ ID, Spec, JobStatus }: Service, facts: Facts): number | undefined {
  if (isJob(Spec)) {
    const [run] = JobStatus?.Runs ?? [];
    return (run?.State === 'complete' && Date.parse(run.EndedAt ?? '')) || NOT_YET;
  }
  const tasks = facts.tasks.get(ID) ?? [];
  const ends = tasks
    .filter(({ Status }) => Status.State === 'complete')
    .map(({ UpdatedAt }) => Date.parse(UpdatedAt ?? '') || NOT_YET);
  return ends.length === 0 || tasks.some(({ Status }) => Status.State === 'running')
    ? undefined
    : Math.max(...ends);
}
