// The new task of an update may find no node with enough memory or processors, or no free address. This file decides how
// long the update waits for a place, and what its status says meanwhile. Swarm waits for ever. Pure.
import type { Service, UpdateConfig } from '../../../shared/model/service.ts';
import type { Healed } from '../plan/heal.ts';

/** A node that restarts is back within this time, ms, and tasks that are stopping have freed their memory. */
export const PLACE_LIMIT_MS = 120_000;
/** A shorter wait, ms, is not worth a write: most tasks get their place when the old task has stopped. */
const SHORT_WAIT_MS = 1_000;

/** True while the new task has no place and the old task serves on. Only an update that starts first comes to this. */
export function waitsBesideOld({ unplaced, alive }: Healed): boolean {
  return unplaced !== undefined && alive.length > 1;
}

/**
 * When the wait beside the old task counts as a failure, epoch ms; undefined when nothing waits so. A longer
 * `--update-monitor` gives the new task more time.
 */
export function placeDeadlineMs(healed: Healed, config: UpdateConfig): number | undefined {
  const { unplaced } = healed;
  return unplaced !== undefined && waitsBesideOld(healed)
    ? unplaced.meta.createdAt + Math.max(PLACE_LIMIT_MS, config.monitorMs)
    : undefined;
}

export interface StatusMessage {
  /** What the update status should say now. */
  readonly message: string;
  /** The last message that named a waiting task. The next decision replaces it when the wait is over. */
  readonly waitMessage: string | undefined;
  readonly wakeAtMs?: number;
}

/** @param replaced instances that the update has replaced */
export function statusMessage(
  service: Service,
  replaced: readonly Healed[],
  waitMessage: string | undefined,
  now: number,
): StatusMessage {
  const stored = service.updateStatus?.message ?? '';
  const waiting = replaced.find(({ unplaced }) => unplaced !== undefined)?.unplaced;
  if (waiting === undefined) {
    return { message: stored === waitMessage ? inProgress(service) : stored, waitMessage: undefined };
  }
  const tellAtMs = waiting.meta.updatedAt + SHORT_WAIT_MS;
  if (now < tellAtMs) {
    return { message: stored, waitMessage, wakeAtMs: tellAtMs };
  }
  const message = `${inProgress(service)}, but task ${waiting.id} waits: ${waiting.status.error}`;
  return { message, waitMessage: message };
}

export function inProgress({ updateStatus }: Service): string {
  return `${updateStatus?.state === 'rollback_started' ? 'rollback' : 'update'} in progress`;
}
