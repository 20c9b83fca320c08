// Waits for a condition instead of sleeping. It polls until the condition holds. On a time-out, the error says what was
// seen last.
import { setTimeout as delay } from 'node:timers/promises';

/** Machines in software are some 13 times slower and share two cores: every wait is longer there. */
const SLOWNESS = process.env['SKEIN_LAB_KIND'] === 'vm' ? 6 : 1;
/** Added to every wait, because a shared machine stalls for seconds. So no wait asserts a speed. */
const SLACK_MS = 15_000;
const POLL_MS = 50 * SLOWNESS;
/** Each question takes processor time from the daemons. So the pauses of a long wait grow. */
const PAUSE_GROWTH = 1.3;
const LONGEST_PAUSE_MS = 8 * POLL_MS;

/**
 * Calls the condition until it returns something other than `undefined` or `false`; that is the answer.
 * A condition that throws counts as not yet met; its last error stands in the final message.
 * @throws Error naming what was awaited, after the time-out
 */
export async function eventually<T>(
  what: string,
  timeoutMs: number,
  condition: () => Promise<T | undefined | false> | T | undefined | false,
): Promise<T> {
  const limitMs = timeoutMs * SLOWNESS + SLACK_MS;
  const end = performance.now() + limitMs;
  let last = 'the condition was false';
  for (let pauseMs = POLL_MS; ; pauseMs = Math.min(pauseMs * PAUSE_GROWTH, LONGEST_PAUSE_MS)) {
    try {
      const value = await condition();
      if (value !== undefined && value !== false) {
        return value;
      }
      last = 'the condition was false';
    } catch (error) {
      last = error instanceof Error ? error.message : String(error);
    }
    if (performance.now() >= end) {
      throw new Error(`waited ${limitMs} ms in vain for: ${what} (${last})`);
    }
    await delay(pauseMs);
  }
}

/** Checks over a while that a condition goes on holding; for "it stays as it is". */
export async function always(
  what: string,
  durationMs: number,
  condition: () => Promise<boolean> | boolean,
): Promise<void> {
  const end = performance.now() + durationMs;
  while (performance.now() < end) {
    if (!(await condition())) {
      throw new Error(`it did not stay so: ${what}`);
    }
    await delay(POLL_MS);
  }
}
