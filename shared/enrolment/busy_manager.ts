// Repeats a join while the manager is too busy for it, because hundreds of machines may start together. A wrong address
// still fails at its first try.
import { BackOff } from '../async/back_off.ts';
import type { Clock } from '../clock.ts';
import { SkeinError } from '../errors.ts';
import type { Random } from '../random.ts';

/** A leader admits about 2,000 nodes in this time. The last try must end within the two minutes that `skein` waits. */
const JOIN_PATIENCE_MS = 60_000;
const RETRY = { firstMs: 1_000, lastMs: 16_000 };
/** A busy manager lets a handshake wait before it cuts it. Other programs refuse at once. */
const SLOW_REFUSAL_MS = 1_000;

export async function whileBusy<T>(
  { clock, random }: { readonly clock: Clock; readonly random?: Random },
  signal: AbortSignal,
  attempt: () => Promise<T>,
): Promise<T> {
  const backOff = new BackOff({ ...RETRY, ...(random && { random }) });
  const endMs = clock.monotonic() + JOIN_PATIENCE_MS;
  for (let wasBusy = false; ; wasBusy = true) {
    const beganMs = clock.monotonic();
    try {
      return await attempt();
    } catch (error) {
      const now = clock.monotonic();
      if (now >= endMs || !isBusy(error, now - beganMs >= SLOW_REFUSAL_MS, wasBusy)) {
        throw error;
      }
    }
    await clock.sleep(backOff.next(), signal);
  }
}

/** All these errors come before the manager stores a node, so a second try leaves none behind. */
function isBusy(error: unknown, wasSlow: boolean, wasBusy: boolean): boolean {
  switch (error instanceof SkeinError ? error.code : '') {
    case 'manager-busy':
    case 'too-many-requests':
      return true;
    case 'tls-failed':
      return wasSlow || wasBusy;
    case 'unreachable':
      return wasSlow && wasBusy;
    default:
      return false;
  }
}
