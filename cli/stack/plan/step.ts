// Decides what a deploy does to one service. Pure.
import type { Service, ServiceSpec, Task } from '../../client/types.ts';
import { isJob, isScheduled, isStopped } from '../model.ts';
import { differences, isEquivalent, modeOf } from './difference.ts';
import { hasSameTasks } from './lasting.ts';
import { hasGivenUp, isDown } from './tasks.ts';
import { chooseUpdate, type UpdateSettings, withUpdateSettings } from './updates.ts';

/**
 * `replace`: the mode changes or a network must go, which an update cannot do. `retry` starts failed tasks or a job anew, and
 * `resume` continues a paused update.
 */
export type Action = 'create' | 'update' | 'replace' | 'retry' | 'resume' | 'keep';

export interface Step {
  readonly action: Action;
  readonly spec: ServiceSpec;
  /** Its spec has the names of networks. */
  readonly stored: Service | undefined;
  readonly changes: readonly string[];
  /** For the case that the new task finds no room beside the old one. */
  readonly fallback?: UpdateSettings | undefined;
}

export function replacesTasks({ action, spec, stored }: Step): boolean {
  if (action !== 'update' || stored === undefined) {
    return action !== 'keep';
  }
  return (
    !hasSameTasks(stored.Spec, spec) ||
    !isEquivalent(stored.Spec.EndpointSpec?.Ports, spec.EndpointSpec?.Ports, 'Ports')
  );
}

/** True if the service is stopped, and its spec stays the same. That runs no job. */
export function onlyStarts({ stored, changes }: Pick<Step, 'stored' | 'changes'>): boolean {
  return stored !== undefined && isStopped(stored.Spec) && changes.length === 1;
}

export function stepOf(
  wanted: ServiceSpec,
  stored: Service | undefined,
  tasks: readonly Task[],
  isRollback: boolean,
): Step {
  const { best, present, fallback } = chooseUpdate(wanted, stored, tasks, isRollback);
  const spec = withUpdateSettings(wanted, best);
  if (stored === undefined) {
    return { action: 'create', spec, stored, changes: [] };
  }
  const compared = withUpdateSettings(wanted, present);
  const changes = differences(stored.Spec, compared);
  if (isJob(spec) && !isScheduled(spec) && onlyStarts({ stored, changes })) {
    return { action: remedyFor(stored, tasks) === 'retry' ? 'retry' : 'update', spec, stored, changes };
  }
  if (changes.length > 0) {
    const action = modeOf(spec) === modeOf(stored.Spec) ? 'update' : 'replace';
    return { action, spec, stored, changes, fallback };
  }
  return { action: isScheduled(spec) ? 'keep' : remedyFor(stored, tasks), spec: compared, stored, changes };
}

/** For a service whose spec stays the same. */
function remedyFor({ Spec, UpdateStatus: update, JobStatus: job }: Service, tasks: readonly Task[]): Action {
  if (isJob(Spec)) {
    return job?.Runs?.[0]?.State === 'failed' ? 'retry' : 'keep';
  }
  if (update?.State?.endsWith('paused') && !hasGivenUp(Spec, tasks)) {
    // While the new tasks fail, each try would take one more old replica away.
    return update.AwaitsPromotion || isDown(tasks) ? 'keep' : 'resume';
  }
  return hasGivenUp(Spec, tasks) || isDown(tasks) ? 'retry' : 'keep';
}

/** The present number stays if the managers set it, or if the file has none and had none. */
export function withReplicas(
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
  last: ServiceSpec | undefined,
): ServiceSpec {
  if (spec.Mode?.Replicated === undefined) {
    return spec;
  }
  const [asked, present, before] = [spec, stored, last].map((one) => one?.Mode?.Replicated?.Replicas);
  const isManaged =
    isScheduled(spec) || (spec.Labels?.['skein.replicas-max'] !== undefined && asked !== 0 && present !== 0);
  const usual = (before === undefined && present) || Number(spec.Labels?.['skein.replicas-min']) || 1;
  return { ...spec, Mode: { Replicated: { Replicas: (isManaged ? present : undefined) ?? asked ?? usual } } };
}

/** For a service that the deploy leaves alone. The next one must still know whether its file had a number of replicas. */
export function withWrittenMode(stored: ServiceSpec, lastSpecs: readonly ServiceSpec[] = []): ServiceSpec {
  const last = lastSpecs.find(({ Name }) => Name === stored.Name);
  return last?.Mode !== undefined && modeOf(last) === modeOf(stored)
    ? { ...stored, Mode: last.Mode }
    : stored;
}

/** @param wanted as the file has it */
export function scaleWarnings(wanted: ServiceSpec, { spec }: Step): readonly string[] {
  const replicas = spec.Mode?.Replicated?.Replicas ?? 1;
  const isManaged = isScheduled(spec) || spec.Labels?.['skein.replicas-max'] !== undefined;
  return wanted.Mode?.Replicated?.Replicas === undefined && replicas > 1 && !isManaged
    ? [
        `${spec.Name} keeps its ${replicas} replicas, because the file gives no number. To change that, write deploy.replicas`,
      ]
    : [];
}
