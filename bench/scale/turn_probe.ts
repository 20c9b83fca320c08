// Node loads this into the manager of any release, by NODE_OPTIONS. It finds the longest turn of the event loop in processor
// time, so other work of the machine does not count. A connection to its socket gets the figure and resets it.
// The socket's name ends with the process id.
import { openSync, readSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { isMainThread } from 'node:worker_threads';

/** Turns that are shorter than this together count as one. */
const TICK_MS = 5;

const prefix = process.env['SKEIN_TURN_SOCKET'];
if (isMainThread && prefix !== undefined && process.argv[1]?.endsWith('manager/main.js') === true) {
  const socket = `${prefix}${process.pid}`;
  const file = openSync('/proc/thread-self/schedstat', 'r');
  const text = Buffer.alloc(64);
  let [spentMs, longestMs] = [0, 0];
  setInterval(() => {
    const nowMs =
      Number.parseInt(text.toString('latin1', 0, readSync(file, text, 0, text.length, 0)), 10) / 1e6;
    longestMs = Math.max(longestMs, nowMs - spentMs);
    spentMs = nowMs;
  }, TICK_MS).unref();
  rmSync(socket, { force: true });
  createServer((reader) => {
    reader.end(String(longestMs));
    longestMs = 0;
  })
    .listen(socket)
    .unref();
}
