// Writes no faster than the reader takes it. Node.js would keep all else in memory, for example behind `| less`.
import type { Output } from './context.ts';

/** @param signal ends the wait for the reader, with its reason */
export async function writePaced(out: Output, chunk: unknown, signal?: AbortSignal): Promise<void> {
  if (out.write(chunk instanceof Uint8Array ? chunk : String(chunk))) {
    return;
  }
  signal?.throwIfAborted();
  await new Promise<void>((resolve, reject) => {
    const onAbort = (): void => reject(signal?.reason);
    signal?.addEventListener('abort', onAbort, { once: true });
    out.once('drain', () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
  });
}
