// What the calls on services do for safe updates: they check the labels, promote canaries and keep the history.
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import { isJob } from '../../../shared/model/job.ts';
import {
  CANARY_LABEL,
  canariesOf,
  DEADLINE_LABEL,
  isSameVersion,
  updateDeadlineMs,
  versionsOf,
} from '../../../shared/model/rollout.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { checkParts, type PartCheck } from '../checks/changed_parts.ts';
import { precondition } from '../errors.ts';
import { resolve } from '../reference.ts';

const HISTORY_ENTRIES = 10;
/** Characters of all versions as JSON, because every write of the service carries them. */
const MAX_HISTORY_LENGTH = 64 * 1024;

export function rolloutCheck(view: ReadView): PartCheck<ServiceSpec> {
  return checkParts(
    (spec) => (CANARY_LABEL in spec.labels || DEADLINE_LABEL in spec.labels ? [problemOf(spec, view)] : []),
    (problem) => problem,
  );
}

function problemOf(spec: ServiceSpec, view: ReadView): string | undefined {
  if (canariesOf(spec) === undefined) {
    return 'invalid canary: give a number of replicas, or 0 for none';
  }
  if (updateDeadlineMs(spec) === undefined) {
    return 'invalid update deadline: give a duration of up to 24h, such as 5m, or 0s for none';
  }
  return isJob(spec.mode)
    ? 'jobs may not have a canary or an update deadline: an update runs the job again'
    : managerUpgradeProblem(view.managers(), 'rollouts', 'a canary or an update deadline');
}

export function promote(tx: WriteTransaction, ref: string): void {
  const service = resolve(tx, 'service', ref);
  const { spec, specVersion, updateStatus } = service;
  if (updateStatus?.awaitsPromotion !== true) {
    throw precondition(
      `service ${spec.name} has no canary that waits: ${updateStatus?.message ?? 'it is not being updated'}`,
    );
  }
  tx.update('service', {
    ...service,
    promotedVersion: specVersion,
    updateStatus: { state: 'updating', startedAt: tx.now, message: 'update in progress' },
  });
}

function isOnTrial({ spec, specVersion, promotedVersion, updateStatus }: Service): boolean {
  const isOpen = updateStatus?.state === 'paused' || updateStatus?.state === 'updating';
  return isOpen && (canariesOf(spec) ?? 0) > 0 && promotedVersion !== specVersion;
}

/** The tasks from before the canaries need no trial. They would count as its canaries, and the real ones would stay. */
export function promotingReturn(before: Service, after: Service): Service {
  const isReturn =
    same(after.spec.task, before.previousSpec?.task) && !same(after.spec.task, before.spec.task);
  return isOnTrial(before) && isReturn ? { ...after, promotedVersion: after.specVersion } : after;
}

/** While canaries run or an update is held, further changes keep the spec from before as the previous one, so that an abort returns to it. */
export function keepingStable(before: Service, after: Service): Service {
  const { previousSpec, previousSpecVersion, spec } = before;
  return (isOnTrial(before) || before.hold !== undefined) &&
    previousSpec !== undefined &&
    previousSpecVersion !== undefined
    ? {
        ...after,
        previousSpec: same(spec.mode, after.spec.mode)
          ? previousSpec
          : { ...previousSpec, mode: after.spec.mode },
        previousSpecVersion,
      }
    : after;
}

/** Returns `after` with both versions in its history. A promotion lasts while the version does, for example through scaling. */
export function withHistory(before: Service, after: Service, view: ReadView, now: number): Service {
  const { promotedVersion, history: _, ...rest } = after;
  if (isSameVersion(before.spec, after.spec)) {
    return promotedVersion === before.specVersion ? { ...after, promotedVersion: after.specVersion } : after;
  }
  if (managerUpgradeProblem(view.managers(), 'rollouts', 'history') !== undefined) {
    return after;
  }
  let length = 0;
  const history = versionsOf({ ...after, history: versionsOf(before) }, now).filter((version, index) => {
    length += JSON.stringify(version).length;
    return index < HISTORY_ENTRIES && length <= MAX_HISTORY_LENGTH;
  });
  return history.length === 0 ? rest : { ...rest, history };
}

/** For lists, which would be many times as long with it. */
export function withoutHistory(service: Service): Service {
  const { history, ...rest } = service;
  return history === undefined ? service : rest;
}
