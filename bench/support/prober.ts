// Asks one TCP address again and again and prints when it begins and ceases to answer: a line
// `up <milliseconds since 1970>` or `down <…>` for each change, and `failed <…>` with the beginning of each
// attempt that failed while it was up. `late <…>` is an attempt that succeeded only with a second SYN.
// Runs inside a network namespace of a bench.
// node dist/bench/support/prober.js ADDRESS PORT PERIOD_MS LIMIT_MS
import { connect } from 'node:net';

/** So many failures in a row mean that it is down. */
const DOWN_AFTER = 5;
/** The kernel sends a SYN again after a second. */
const LATE_MS = 900;

const [host = '', port = '', periodMs = '', limitMs = ''] = process.argv.slice(2);
let isUp = false;
let failures = 0;

function attempt(): void {
  const begun = Date.now();
  const socket = connect({ host, port: Number(port) });
  socket.setTimeout(Number(limitMs), () => socket.destroy(new Error('no answer')));
  socket.once('connect', () => {
    failures = 0;
    if (Date.now() - begun >= LATE_MS) {
      process.stdout.write(`late ${begun}\n`);
    }
    if (!isUp) {
      isUp = true;
      process.stdout.write(`up ${Date.now()}\n`);
    }
    socket.destroy();
  });
  socket.once('error', () => {
    failures += 1;
    if (isUp) {
      process.stdout.write(`failed ${begun}\n`);
    }
    if (isUp && failures >= DOWN_AFTER) {
      isUp = false;
      process.stdout.write(`down ${Date.now()}\n`);
    }
  });
}

setInterval(attempt, Number(periodMs));
process.stdout.write('ready 0\n');
