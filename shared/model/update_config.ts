// The settings by which a service is updated.
import type { Service, UpdateConfig } from './service.ts';

/** Docker's defaults. */
export const DEFAULT_UPDATE: UpdateConfig = {
  parallelism: 1,
  delayMs: 0,
  failureAction: 'pause',
  monitorMs: 5_000,
  maxFailureRatio: 0,
  order: 'stop-first',
};

/** How the service is updated now: a rollback has settings of its own. */
export function updateConfig({ spec, updateStatus }: Service): UpdateConfig {
  const isRollback = updateStatus?.state === 'rollback_started' || updateStatus?.state === 'rollback_paused';
  return (isRollback ? spec.rollback : spec.update) ?? DEFAULT_UPDATE;
}
