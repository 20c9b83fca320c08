// Reads and writes the records of stacks, and says when a stack is free for the next rollout.
import type { Id } from '../../shared/model/meta.ts';
import { hasEnded, type OperationOf } from '../../shared/model/operation.ts';
import type { Config } from '../../shared/model/secret.ts';
import type { Release, Stack } from '../../shared/model/stack.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';
import { releaseOf, releasesOf } from './release_configs.ts';

/** `stack rm` and a deploy by the command of 1.1.0 write every three seconds. After so long, their command is gone. */
const SILENCE_MS = 10_000;

export function openRollout(view: ReadView, stack: string): OperationOf<'rollout'> | undefined {
  const operation = view.get('operation', view.get('stack', stack)?.operationId ?? '');
  return operation?.kind === 'rollout' && !hasEnded(operation) ? operation : undefined;
}

/** A rollout that waits at a canary holds up nobody: the next one ends it. */
export function isBusy(view: ReadView, stack: string, newest: Release | undefined, now: number): boolean {
  const open = openRollout(view, stack);
  const removingAt = view.get('stack', stack)?.removingAt ?? 0;
  return (
    (open !== undefined && open.rollout.phase !== 'canary') ||
    (removingAt > 0 && now - removingAt < SILENCE_MS) ||
    isDrivenByClient(newest, now)
  );
}

/** True while the command of 1.1.0 works on the release. */
export function isDrivenByClient(release: Release | undefined, now: number): boolean {
  return (
    release?.state === 'deploying' && release.operationId === '' && now - release.meta.updatedAt < SILENCE_MS
  );
}

export function putStack(tx: WriteTransaction, stack: Omit<Stack, 'meta'>): void {
  const stored = tx.get('stack', stack.id);
  if (stored === undefined) {
    tx.create('stack', { ...stack, meta: { version: 0, createdAt: 0, updatedAt: 0 } });
  } else {
    tx.update('stack', { ...stack, meta: stored.meta });
  }
}

/** From this transaction on, the open rollout writes nothing more. */
export function cancelRollout(tx: WriteTransaction, stack: string, author: string): void {
  const open = openRollout(tx, stack);
  if (open !== undefined) {
    tx.update('operation', { ...open, cancelledBy: open.cancelledBy || author || 'somebody' });
    dropPlan(tx, stack, open.id);
  }
}

/** Does nothing if the stack has another rollout by now. */
export function dropPlan(tx: WriteTransaction, name: string, operationId: Id): void {
  const stack = tx.get('stack', name);
  if (stack?.operationId !== operationId) {
    return;
  }
  for (const { kind, sourceId } of stack.plan?.data ?? []) {
    if (tx.get(kind, sourceId) !== undefined) {
      tx.remove(kind, sourceId);
    }
  }
  putStack(tx, { id: name, operationId: '', removingAt: stack.removingAt });
}

/** For a config that was just removed. A release goes with its config, and a stack with its last release. */
export function forgetRelease(tx: WriteTransaction, config: Config): void {
  const release = releaseOf(tx, config);
  if (release === undefined) {
    return;
  }
  if (tx.get('release', release.id) !== undefined) {
    tx.remove('release', release.id);
  }
  if (openRollout(tx, release.stack)?.id === release.operationId) {
    cancelRollout(tx, release.stack, `the removal of config ${config.spec.name}`);
  }
  if (tx.get('stack', release.stack) !== undefined && releasesOf(tx, release.stack).length === 0) {
    tx.remove('stack', release.stack);
  }
}
