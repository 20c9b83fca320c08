// Pings the silent peer of an HTTP/2 connection, and cuts the connection when no answer comes. A dead host sends nothing by
// itself.
import type { Http2Session } from 'node:http2';
import type { Clock, Timer } from '../clock.ts';

/** More than a turn of the event loop. */
const LAST_LOOK_MS = 100;
/** A timer that fires this late shows that this process stood still. */
const STALL_MS = 500;

/** Asked before each ping. */
export type PingTimes = () => { readonly periodMs: number; readonly timeoutMs: number };

/** Ends with the connection. */
export function keepAlive(
  clock: Clock,
  session: Http2Session,
  times: PingTimes,
  onAnswer?: () => void,
): void {
  let timer: Timer;
  // Checks for new bytes twice a period. So a silent peer is pinged at most one period after its last byte.
  const pingLater = (bytesBefore?: number): void => {
    const gapMs = times().periodMs / 2;
    const dueAt = clock.monotonic() + gapMs;
    timer = clock.after(gapMs, () => {
      const lateMs = clock.monotonic() - dueAt;
      if (lateMs > STALL_MS) {
        // The peer's bytes may still be unread, so skip this check.
        // The next one stays on the old schedule, because otherwise all connections would check together.
        timer = clock.after(Math.ceil(gapMs - (lateMs % gapMs)), () => check(bytesBefore));
      } else {
        check(bytesBefore);
      }
    });
  };
  const check = (bytesBefore: number | undefined): void => {
    if (session.destroyed) {
      return;
    }
    const { bytesRead } = session.socket;
    if (bytesRead === bytesBefore) {
      ping();
    } else {
      pingLater(bytesRead);
    }
  };
  const ping = (): void => {
    const { timeoutMs } = times();
    const dueAt = clock.monotonic() + timeoutMs;
    timer = clock.after(timeoutMs, () => {
      // If this process stood still, the answer may be unread, or the ping unsent.
      const hasStalled = clock.monotonic() - dueAt > LAST_LOOK_MS;
      timer = clock.after(hasStalled ? timeoutMs : LAST_LOOK_MS, () => session.destroy());
    });
    // A connection that closes sends no ping. Its last calls get the time of one.
    if (session.closed) {
      return;
    }
    const sent = session.ping((error) => {
      timer.cancel();
      if (error === null) {
        onAnswer?.();
        pingLater();
      } else {
        session.destroy();
      }
    });
    if (!sent) {
      session.destroy();
    }
  };
  session.once('close', () => timer.cancel());
  pingLater();
}
