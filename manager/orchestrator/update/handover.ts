// In an update that starts first, the old task of an instance serves until the new one has proved itself. This file decides
// how long the new task must have run. Pure.
import { readinessOf } from '../../../shared/container/readiness.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { UpdateConfig } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Healed, Succession } from '../plan/heal.ts';
import { type Decision, earlier, type Step } from '../plan/plan.ts';

/** Most programs that cannot work end within this time, ms: a wrong argument, a missing file, a port in use. */
const SHORT_PROOF_MS = 2_000;
/** Docker's default for `--update-monitor`, ms. A task that ends earlier failed to start. */
const FULL_PROOF_MS = 5_000;

/**
 * How long the new task must have run before the old one is told to stop, ms. If more tasks wait for their update, the proof
 * is short, or as long as `--update-delay`, which passes anyway. A task with a health or readiness check has passed it once
 * it runs, so it needs no time.
 */
export function proofMs(task: Task, config: UpdateConfig, moreToReplace: boolean): number {
  const { labels, healthcheck } = containerSpecOf(task);
  const [check = 'NONE'] = (readinessOf(labels) ?? healthcheck)?.test ?? [];
  if (check !== 'NONE') {
    return 0;
  }
  const wanted = moreToReplace ? Math.max(SHORT_PROOF_MS, config.delayMs) : FULL_PROOF_MS;
  return Math.min(wanted, FULL_PROOF_MS, config.monitorMs);
}

/** Epoch ms. The last write of the new task said that it runs. */
export function provedAtMs({ to }: Succession, config: UpdateConfig, moreToReplace: boolean): number {
  return to.meta.updatedAt + proofMs(to, config, moreToReplace);
}

/** Stops the old task of each instance whose new one has proved itself. */
export function decideHandovers(healed: readonly Healed[], config: UpdateConfig, now: number): Decision {
  const moreToReplace = healed.some(({ dirty }) => dirty);
  const steps: Step[] = [];
  let wakeAtMs: number | undefined;
  for (const { handover } of healed) {
    if (handover === undefined) {
      continue;
    }
    const atMs = provedAtMs(handover, config, moreToReplace);
    if (now < atMs) {
      wakeAtMs = earlier(wakeAtMs, atMs);
    } else {
      const changes = [{ kind: 'desire', taskId: handover.from.id, state: 'shutdown' }] as const;
      steps.push({ reason: 'the new task has proved itself', changes });
    }
  }
  return wakeAtMs === undefined ? { steps } : { steps, wakeAtMs };
}
