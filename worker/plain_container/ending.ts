// A container's end: brought about, waited for with a limit, or found to be long past. Knows nothing of what is done about one that does not end.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import type { Clock } from '../../shared/clock.ts';
import { DEFAULT_STOP_GRACE_MS } from '../../shared/model/container.ts';
import type { ContainerExit } from '../runtime/api.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import type { ContainerRecord } from './api.ts';
import { killWithoutEffect } from './errors.ts';

/** `--time -1` waits without end in Docker; here a day. */
const LONGEST_GRACE_MS = 24 * 3600 * 1000;
/** After SIGKILL a container is gone in milliseconds unless the kernel is stuck in I/O. */
const KILL_WAIT_MS = 10_000;

/** Of a container of which nothing was found when the daemon started; what a shell shows for SIGKILL. */
const GONE = { code: 137, oomKilled: false, error: 'the container is gone (the host restarted)' };

/**
 * When an end is seen. `now`: as it comes, and the restart policy decides. `daemon`, `machine`: as the daemon starts or the
 * machine stops, which have rules of their own. `restart`: between the halves of a restart.
 */
export type Seen = 'now' | 'daemon' | 'machine' | 'restart';

/** How a container is asked to end. */
export interface StopWish {
  /** Negative: no limit but a day. Absent: the container's own. */
  readonly graceSeconds?: number;
  /** In place of the container's own stop signal. */
  readonly stopSignal?: string;
}

export interface EndingDependencies {
  readonly clock: Clock;
  readonly runtime: ContainerRuntime;
}

/** How the last run ended, of which nothing may be left. */
export function exitOf(on: EndingDependencies, id: string): ContainerExit {
  return on.runtime.get(id)?.exit ?? { ...GONE, at: on.clock.now() };
}

/**
 * Sends the stop signal, and SIGKILL when the grace period is over.
 * @throws SkeinError `kill-without-effect`, or the signal's reason
 */
export async function endRun(
  on: EndingDependencies,
  record: Pick<ContainerRecord, 'id' | 'config'>,
  options: StopWish & { readonly onKill: () => void; readonly signal: AbortSignal },
): Promise<void> {
  const { ends } = await askToEnd(on, record, options, options.signal);
  if (!(await ends)) {
    await on.runtime.kill(record.id, 'KILL');
    options.onKill();
    await mustEnd(on, record.id, options.signal);
  }
}

/** Sends the stop signal. `ends` says whether the container has ended within its grace period. */
export async function askToEnd(
  on: EndingDependencies,
  { id, config }: Pick<ContainerRecord, 'id' | 'config'>,
  { graceSeconds, stopSignal }: StopWish,
  signal: AbortSignal,
): Promise<{ readonly ends: Promise<boolean> }> {
  const own = config.spec.stopGracePeriodMs ?? DEFAULT_STOP_GRACE_MS;
  const asked = graceSeconds === undefined ? own : graceSeconds * 1000;
  if (stopSignal === undefined) {
    await on.runtime.signalStop(id);
  } else {
    await on.runtime.kill(id, stopSignal);
    // A paused container would not see it.
    await on.runtime.living.resume(id);
  }
  const limitMs = asked < 0 ? LONGEST_GRACE_MS : Math.min(asked, LONGEST_GRACE_MS);
  return { ends: endsWithin(on, id, limitMs, signal) };
}

/** After SIGKILL. */
export async function mustEnd(on: EndingDependencies, id: string, signal: AbortSignal): Promise<void> {
  if (!(await endsWithin(on, id, KILL_WAIT_MS, signal))) {
    throw killWithoutEffect(id, KILL_WAIT_MS);
  }
}

/** @param signal aborts the wait. @throws its reason */
async function endsWithin(
  on: EndingDependencies,
  id: string,
  limitMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const limit = new ChildAbort(signal);
  const timer = on.clock.after(limitMs, () => limit.abort());
  try {
    await on.runtime.wait(id, limit.signal);
    return true;
  } catch {
    signal.throwIfAborted();
    return false;
  } finally {
    timer.cancel();
    limit.release();
  }
}
