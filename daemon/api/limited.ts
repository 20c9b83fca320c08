// A call that ends after some time, even if its client stays.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import type { Clock } from '../../shared/clock.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';

/** The call ends with the client, as before, or after this long. */
export function limited(clock: Clock, context: CallContext, withinMs: number): CallContext {
  const child = new ChildAbort(context.signal);
  const timer = clock.after(withinMs, () => child.abort());
  child.signal.addEventListener('abort', () => timer.cancel(), { once: true });
  return { ...context, signal: child.signal };
}
