// Joins the chunks of a copy, because waking a reader for each costs more than its bytes do. Clients send 32 KiB at a time,
// and TLS delivers 16 KiB.
import { type Readable, Transform, type Writable } from 'node:stream';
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

/** Like `pipe` into a socket, in batches. Unlike `inBatches` it joins no buffers, and so makes half the garbage. */
export function pipeInBatches(clock: Clock, from: Readable, to: Writable): void {
  if (from.readableEnded) {
    to.end();
    return;
  }
  let timer: Timer | undefined;
  const passOn = (): void => {
    timer?.cancel();
    timer = undefined;
    to.uncork();
  };
  from.on('data', (chunk: Buffer) => {
    if (!to.writable) {
      from.pause();
      return;
    }
    if (timer === undefined) {
      to.cork();
      timer = clock.after(WAIT_MS, passOn);
    }
    if (!to.write(chunk) && to.writableLength >= BATCH_BYTES) {
      from.pause();
      passOn();
    }
  });
  to.on('drain', () => from.resume());
  from.once('end', () => to.end());
  from.resume();
}
