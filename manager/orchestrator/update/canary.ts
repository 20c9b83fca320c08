// Decides how far an update may go before an operator promotes it. The stored tasks are the only count. Pure.
import { canariesOf } from '../../../shared/model/rollout.ts';
import type { Service, UpdateStatus } from '../../../shared/model/service.ts';

/** How many more instances the update may replace. A rollback never waits. @param current instances that have the new spec */
export function canaryRoom(
  { spec, specVersion, promotedVersion, updateStatus }: Service,
  current: number,
): number {
  const canaries = canariesOf(spec) ?? 0;
  const isFree =
    canaries === 0 || promotedVersion === specVersion || updateStatus?.state === 'rollback_started';
  return isFree ? Number.POSITIVE_INFINITY : Math.max(0, canaries - current);
}

/** `paused` is the state that makes the docker command stop waiting and print the message. */
export function canaryStatus(
  { spec, updateStatus }: Service,
  current: number,
  all: number,
  now: number,
): UpdateStatus {
  const message = `canary: ${current} of ${all} replicas updated. Use \`skein service promote ${spec.name}\` or \`skein service abort ${spec.name}\``;
  return { state: 'paused', startedAt: updateStatus?.startedAt ?? now, message, awaitsPromotion: true };
}
