// The thread of stall_guard.ts. When the beats stop, it prints where the main thread is and kills the process.
import { readFileSync, writeSync } from 'node:fs';
import { Session } from 'node:inspector';
import { workerData } from 'node:worker_threads';

/** A thread that runs JavaScript pauses at once. One that waits in the kernel never does. */
const PAUSE_MS = 1_000;
const STDERR = 2;
/** Loading may take this many limits, because a file that imports all of skeind needs minutes on a busy machine. */
const LOADING_LIMITS = 5;

const { beats, limitMs, file } = workerData;
const isLoading = () => Atomics.load(beats, 0) === 0;
const patienceMs = () => (isLoading() ? LOADING_LIMITS * limitMs : limitMs);

function stackOfMainThread() {
  return new Promise((resolve) => {
    setTimeout(resolve, PAUSE_MS, []);
    const session = new Session();
    const scripts = new Map();
    session.connectToMainThread();
    session.on('Debugger.scriptParsed', ({ params }) => scripts.set(params.scriptId, params.url));
    session.on('Debugger.paused', ({ params }) =>
      resolve(
        params.callFrames.map(
          ({ functionName, location }) => `  at ${functionName} ${scripts.get(location.scriptId)}\n`,
        ),
      ),
    );
    session.post('Debugger.enable');
    session.post('Debugger.pause');
  });
}

while (Atomics.wait(beats, 0, Atomics.load(beats, 0), patienceMs()) !== 'timed-out') {
  // Each beat starts the wait again.
}
try {
  const what = isLoading() ? 'was not loaded within' : 'stood still for';
  const wait = readFileSync(`/proc/${process.pid}/wchan`, 'utf8');
  const stack = (await stackOfMainThread()).join('');
  writeSync(STDERR, `\nSTALLED: ${file} ${what} ${patienceMs()} ms (wchan ${wait})\n${stack}`);
} finally {
  process.kill(process.pid, 'SIGKILL');
}
