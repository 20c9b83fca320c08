// The turns in the course of a rollout. Each runs in a transaction, and returns the operation's next form.
import { isStoppedByUser } from '../../shared/api/stack_labels.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { OperationOf } from '../../shared/model/operation.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { Rollout, RolloutFault, RolloutPlan } from '../../shared/model/stack.ts';
import { beginningOf } from '../../shared/text.ts';
import { refusalOf } from '../control/errors.ts';
import { withNotes } from '../operations/records.ts';
import { dropPlan, putStack } from '../stacks/records.ts';
import { setReleaseState } from '../stacks/release_configs.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';
import type { Standings } from './judge.ts';
import {
  apply,
  bringBackPredecessor,
  finishingSteps,
  isWait,
  type Step,
  subjectOf,
  type Writer,
  weightOf,
} from './steps.ts';
import { undoPlan } from './undo.ts';

/** Of one transaction. The bytes leave room in the raft entry for one more large service. */
const BATCH = { changes: 25, bytes: 256 * 1024 };
/** The record of an operation is written whole. */
const FAULTS = { most: 100, length: 2_000, inError: 5 };
const RELEASE_STATES = { done: 'deployed', failed: 'failed', cancelled: 'interrupted' } as const;

export type RolloutOperation = OperationOf<'rollout'>;

export function planOf(view: ReadView, { id, rollout }: RolloutOperation): RolloutPlan {
  const stack = view.get('stack', rollout.stack);
  if (stack?.operationId !== id || stack.plan === undefined) {
    throw new SkeinError('conflict', 'stack-changed', `stack ${rollout.stack} has been removed`);
  }
  return stack.plan;
}

/** A changed service that somebody has stopped or scaled to 0. It would pass for ready without having run. */
export function haltedService(view: ReadView, operation: RolloutOperation): string | undefined {
  const { releaseId, isUndoing } = operation.rollout;
  const planned = releaseId === '' || isUndoing ? [] : planOf(view, operation).services;
  return planned.find(
    ({ spec }) => !isHalted(spec) && view.byName('service', spec.name).some((now) => isHalted(now.spec)),
  )?.spec.name;
}

function isHalted(spec: ServiceSpec): boolean {
  return isStoppedByUser(spec) || (spec.mode.kind === 'replicated' && spec.mode.replicas === 0);
}

export function withRollout(operation: RolloutOperation, fields: Partial<Rollout>): RolloutOperation {
  return { ...operation, error: '', rollout: { ...operation.rollout, ...fields } };
}

/** Makes the next changes. The caller has waited, if the step at the cursor is a wait. */
export function afterBatch(on: Writer, stored: RolloutOperation, steps: readonly Step[]): RolloutOperation {
  const { tx } = on;
  const first = stored.rollout.cursor;
  let operation = stored;
  let cursor = first;
  let bytes = 0;
  for (const step of steps.slice(first, first + BATCH.changes)) {
    if (bytes >= BATCH.bytes || (isWait(step) && cursor > first)) {
      break;
    }
    cursor += 1;
    if (isWait(step)) {
      continue;
    }
    const refusal = refusalOf(() => apply(on, step));
    if (refusal !== undefined) {
      const subject = subjectOf(tx, step);
      const text = refusal.message + bringBackPredecessor(on, step);
      const fault: RolloutFault = { kind: 'refused', subject, text, taskId: '' };
      if (!operation.rollout.isUndoing) {
        return afterFailure(tx, operation, [fault]);
      }
      // The other services return all the same.
      operation = notUndone(operation, [fault]);
    }
    bytes += weightOf(tx, step);
  }
  if (cursor < steps.length) {
    return withRollout(operation, { cursor });
  }
  if (operation.rollout.phase === 'sending') {
    const { watched } = planOf(tx, operation);
    return withRollout(operation, { phase: 'watching', cursor: 0, watchedSince: tx.now, watched });
  }
  return afterFinish(tx, operation);
}

/** The wait for the services is over. */
export function afterVerdict(
  tx: WriteTransaction,
  operation: RolloutOperation,
  standings: Standings,
  faults: readonly RolloutFault[],
): RolloutOperation {
  const { releaseId, isUndoing, watched } = operation.rollout;
  const plan = releaseId === '' ? undefined : planOf(tx, operation);
  if (faults.length > 0 && !isUndoing) {
    const changed = watched.filter(({ isChanged }) => isChanged);
    const isUndone =
      plan?.removedFirst.length === 0 &&
      plan.handovers.length === 0 &&
      changed.length > 0 &&
      changed.every(({ name }) => standings.get(name)?.hasReturned);
    return afterFailure(tx, withRollout(operation, { isUndone }), faults);
  }
  const judged = notUndone(operation, faults);
  return plan === undefined || finishingSteps(plan).length === 0
    ? afterFinish(tx, judged)
    : withRollout(judged, { phase: 'finishing', cursor: 0, watched: [] });
}

/** A step or the services have failed. */
export function afterFailure(
  tx: WriteTransaction,
  stored: RolloutOperation,
  found: readonly RolloutFault[],
): RolloutOperation {
  const { stack, releaseId, phase, since, isUndoing, watched } = stored.rollout;
  if (isUndoing) {
    return afterFinish(tx, notUndone(stored, found));
  }
  const faults = found
    .slice(0, FAULTS.most)
    .map((fault) => ({ ...fault, text: beginningOf(fault.text, FAULTS.length) }));
  const operation = withRollout(stored, { faults });
  const plan = releaseId === '' ? undefined : planOf(tx, operation);
  // `docker stack rm` removes the services before the release, and none of them may come back.
  const isDismantled = watched.some(({ name }) => tx.byName('service', name).length === 0);
  if (!plan?.rollsBackOnFailure || phase === 'finishing' || isDismantled) {
    return afterFinish(tx, operation);
  }
  dropPlan(tx, stack, operation.id);
  putStack(tx, {
    id: stack,
    operationId: operation.id,
    plan: undoPlan(tx, stack, plan, since),
    removingAt: 0,
  });
  return withRollout(operation, {
    phase: 'sending',
    isUndoing: true,
    cursor: 0,
    since: tx.now,
    watched: [],
    isUndone: true,
  });
}

/** Records the result of an operation that has just got its last state. It never throws. */
export function ended(tx: WriteTransaction, operation: RolloutOperation): RolloutOperation {
  const { id, state, rollout } = operation;
  const result = state === 'done' || state === 'cancelled' ? state : 'failed';
  setReleaseState(tx, rollout.releaseId, RELEASE_STATES[rollout.isUndoing ? 'failed' : result]);
  dropPlan(tx, rollout.stack, id);
  return { ...operation, rollout: { ...rollout, watched: [] } };
}

/** For an end before all is done. */
export function cutShort(tx: WriteTransaction, operation: RolloutOperation): RolloutOperation {
  return ended(tx, { ...operation, rollout: { ...operation.rollout, isUndone: false } });
}

function afterFinish(tx: WriteTransaction, operation: RolloutOperation): RolloutOperation {
  const { faults } = operation.rollout;
  const error = faults.slice(0, FAULTS.inError).map(lineOf).join('\n');
  return ended(tx, { ...operation, state: faults.length === 0 ? 'done' : 'failed', error });
}

/** For the faults on the way back. The rollout's own faults stay those of the release. */
function notUndone(operation: RolloutOperation, faults: readonly RolloutFault[]): RolloutOperation {
  const notes = faults.map((fault) => `Not rolled back: ${lineOf(fault)}`);
  return faults.length === 0 ? operation : withNotes(withRollout(operation, { isUndone: false }), notes);
}

function lineOf({ kind, subject, text }: RolloutFault): string {
  return `${subject}${{ refused: '', failed: ' failed', late: ' is not ready in time' }[kind]}: ${text}`;
}
