// Runs a migration again when its database is new, although its own spec stays the same. Pure.
import type { DataCopy } from '../../client/cluster_data.ts';
import type { Mount, ServiceSpec, Task } from '../../client/types.ts';
import { withDependencies } from '../daily/order.ts';
import { dataMounts, dependenciesOf, isJob, isScheduled, ofSlot } from '../model.ts';
import { onlyStarts, replacesTasks, type Step } from './step.ts';

/**
 * @param steps each after those that it depends on
 * @param idle the stored services that have no step
 */
export function withReruns(
  steps: readonly Step[],
  idle: readonly ServiceSpec[],
  tasks: ReadonlyMap<string, readonly Task[]>,
): { readonly steps: readonly Step[]; readonly warnings: readonly string[] } {
  /** By the name of a service: itself if it begins empty, or such a service that it depends on. */
  const causes = new Map<string, string>();
  const causeBehind = (spec: ServiceSpec) =>
    dependenciesOf(spec, causes).flatMap(({ name }) => causes.get(name) ?? [])[0];
  const warnings: string[] = [];
  const warn = (name: string, cause: string) => warnings.push(noRerunText(name, cause));
  const revised = steps.map((step): Step => {
    const { action, spec, stored } = step;
    const cause = causeBehind(spec);
    const passed = beginsEmpty(step) ? spec.Name : cause;
    if (passed !== undefined) {
      causes.set(spec.Name, passed);
    }
    if (cause === undefined || (action !== 'keep' && !onlyStarts(step)) || isScheduled(spec)) {
      return step;
    }
    if (isJob(spec)) {
      return { ...step, action: 'retry', changes: [`runs again, because ${cause} may start empty`] };
    }
    // Only a job waits for its dependencies when it runs the same code again.
    if (hasCompleted(tasks.get(stored?.ID ?? '') ?? [])) {
      warn(spec.Name, cause);
    }
    return step;
  });
  for (const spec of idle.filter((one) => isJob(one) && !isScheduled(one))) {
    const cause = causeBehind(spec);
    if (cause !== undefined) {
      warn(spec.Name, cause);
    }
  }
  return { steps: revised, warnings };
}

/** For data whose home was given up. A person may still choose the old copy, so no job runs unasked. */
export function releasedDataWarnings(steps: readonly Step[], copies: readonly DataCopy[]): readonly string[] {
  const named = (state: string) =>
    new Set(copies.filter(({ State }) => State === state).map(({ Name }) => Name));
  const [left, homes] = [named('left'), named('home')];
  const hasLostHome = (spec: ServiceSpec) =>
    dataMounts(spec).some(
      ({ Source, ReadOnly }) => !ReadOnly && left.has(ofSlot(Source, 1)) && !homes.has(ofSlot(Source, 1)),
    );
  const specs = steps.map(({ spec }) => spec);
  const empty = specs.filter((spec) => !isJob(spec) && hasLostHome(spec));
  return steps
    .filter((step) => isJob(step.spec) && !isScheduled(step.spec) && !replacesTasks(step))
    .flatMap(({ spec: { Name } }) => {
      const cause = empty.find((one) => withDependencies([Name], specs).has(one.Name));
      return cause === undefined ? [] : noRerunText(Name, cause.Name);
    });
}

function noRerunText(name: string, cause: string): string {
  return `${name} does not run again, now or with a later deploy, although ${cause} may start empty. If it must, run \`skein service update --force --detach ${name}\` after the deploy`;
}

/** A service without a volume loses what it has written with each task. */
function beginsEmpty(step: Step): boolean {
  const { spec, stored } = step;
  if (isJob(spec)) {
    return false;
  }
  if (stored === undefined || writtenPlaces(spec).length === 0) {
    return replacesTasks(step) || onlyStarts(step);
  }
  return writtenPlaces(spec).some((place) => !writtenPlaces(stored.Spec).includes(place));
}

function writtenPlaces(spec: ServiceSpec): readonly string[] {
  const placeOf = ({ Source, Target, VolumeOptions }: Mount) =>
    `${Source}/${VolumeOptions?.Subpath ?? ''}:${Target}`;
  return dataMounts(spec)
    .filter(({ ReadOnly }) => !ReadOnly)
    .map(placeOf);
}

function hasCompleted(tasks: readonly Task[]): boolean {
  const states = tasks.map(({ Status }) => Status.State);
  return states.includes('complete') && !states.includes('running');
}
