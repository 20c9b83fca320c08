// Joins the chunks of a copy, because waking a reader for each costs more than its bytes do. Clients send 32 KiB at a time,
// and TLS delivers 16 KiB.
import { Transform } from 'node:stream';
import type { Clock, Timer } from '../clock.ts';

/** Half of a helper's pipe. */
const BATCH_BYTES = 512 * 1024;
/** The longest that a byte waits for others. */
const WAIT_MS = 5;

export function inBatches(clock: Clock): Transform {
  const chunks: Buffer[] = [];
  let bytes = 0;
  let timer: Timer | undefined;
  const passOn = (): void => {
    timer?.cancel();
    [timer, bytes] = [undefined, 0];
    if (chunks.length > 0 && !stream.destroyed) {
      stream.push(Buffer.concat(chunks.splice(0)));
    }
  };
  const stream = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      chunks.push(chunk);
      bytes += chunk.length;
      // Only a push in here makes the writer wait for the reader.
      if (bytes >= BATCH_BYTES || stream.readableLength > 0) {
        passOn();
      } else {
        timer ??= clock.after(WAIT_MS, passOn);
      }
      done();
    },
    flush(done) {
      passOn();
      done();
    },
  });
  return stream;
}
