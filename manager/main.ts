// Entry point of the manager process. It reads one line of configuration from standard input and writes reports as
// lines to standard output. It ends when its input closes.
import type { Socket } from 'node:net';
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { createInterface } from 'node:readline';
import { setFlagsFromString } from 'node:v8';
import { systemClock } from '../shared/clock.ts';
import { ADDRESS_ATTEMPT_MS } from '../shared/dial.ts';
import { errorMessage, SkeinError } from '../shared/errors.ts';
import { sizeHeapRoom } from '../shared/heap_room.ts';
import { createLogger, type Logger } from '../shared/log.ts';
import { pauseLongWork } from '../shared/async/slices.ts';
import { StallAlarm } from '../shared/async/stall_alarm.ts';
import type { Id } from '../shared/model/meta.ts';
import type { ManagerConfig, ManagerReport } from '../shared/protocol/manager_process.ts';
import { systemRandom } from '../shared/random.ts';
import { CompilePace, pacesOf } from './compile_pace.ts';
import { emptyCoreDumps } from './core_dump.ts';
import { returnFreeMemory } from './free_memory.ts';
import { Manager } from './manager.ts';
import { markingPauses } from './marking_pauses.ts';

/** A longer stop is cut short. That is safe because the log on disk is complete at any moment. */
const STOP_TIMEOUT_MS = 8_000;
/** After a disk failure: long enough to answer the waiting callers with the reason. */
const FAILED_STOP_TIMEOUT_MS = 2_000;
/** Connections that wait for the daemon. Strangers can make them too. A refused copy takes an ordinary channel. */
const HANDOVERS_MAX = 64;
/** With more room, new connections reach V8's limit of 64 MiB for buffers first. V8 then marks the heap in a few long turns. */
const HEAP_ROOM_BYTES = 80 * 1024 * 1024;
const HURRIED_HEAP_ROOM_BYTES = 48 * 1024 * 1024;

const paces = pacesOf(process.versions.v8);
const compilePace = paces && new CompilePace({ clock: systemClock, setFlags: setFlagsFromString }, paces);
let handovers = 0;

/** Gives the connection of a direct channel to the daemon. */
function handOver(ticket: Id, socket: Socket): void {
  if (process.send === undefined || handovers >= HANDOVERS_MAX) {
    socket.destroy();
    return;
  }
  handovers += 1;
  // Without `keepOpen`, this process would read on until the daemon has confirmed.
  process.send(ticket, socket, { keepOpen: true }, () => {
    handovers -= 1;
    socket.destroy();
  });
}

function report(line: ManagerReport): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

function end(
  log: Logger,
  manager: Manager,
  how: { readonly timeoutMs: number; readonly code: number },
): void {
  systemClock.after(how.timeoutMs, () => process.exit(1));
  manager
    .stop()
    .catch((error: unknown) => log.error({ error: errorMessage(error) }, 'the manager did not stop cleanly'))
    .finally(() => process.exit(how.code));
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

function codeOf(error: unknown): string {
  return error instanceof SkeinError ? error.code : 'manager-failed';
}

async function run(config: ManagerConfig, input: ReturnType<typeof createInterface>): Promise<void> {
  const log = createLogger(config.logLevel, { process: 'manager' });
  returnFreeMemory(systemClock, log);
  const manager = new Manager(
    {
      clock: systemClock,
      random: systemRandom,
      log,
      onLock: (lockKey) => report({ event: 'lock', lockKey: Buffer.from(lockKey).toString('base64') }),
      onCommit: ({ changes }) => compilePace?.countCommit(changes.length),
      handOver,
      onFatal: (error) => {
        log.error(
          { error: error instanceof Error ? (error.stack ?? error.message) : String(error) },
          'the manager has failed and ends',
        );
        report({ event: 'ended', code: codeOf(error), message: errorMessage(error) });
        if (!(error instanceof SkeinError)) {
          // An invariant is broken, so nothing else may run.
          process.exit(1);
        }
        end(log, manager, { timeoutMs: FAILED_STOP_TIMEOUT_MS, code: 1 });
      },
    },
    config,
  );
  // When the daemon ends, this process ends too.
  input.once('close', () => end(log, manager, { timeoutMs: STOP_TIMEOUT_MS, code: 0 }));
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    // The daemon decides when its manager stops. A signal to the whole process group must not stop it earlier.
    process.on(signal, () => undefined);
  }
  try {
    await manager.start();
    report({ event: 'ready', nodeId: manager.nodeId });
    new StallAlarm({ clock: systemClock, log, processorMs }).start();
  } catch (error) {
    log.error(
      { error: error instanceof Error ? (error.stack ?? error.message) : String(error) },
      'the manager cannot start',
    );
    report({
      event: 'failed',
      kind: error instanceof SkeinError ? error.kind : 'unavailable',
      code: codeOf(error),
      message: errorMessage(error),
    });
    end(log, manager, { timeoutMs: STOP_TIMEOUT_MS, code: 0 });
  }
}

emptyCoreDumps();
setDefaultAutoSelectFamilyAttemptTimeout(ADDRESS_ATTEMPT_MS);
// V8 would drop the compiled code that a follower does not run. It needs that code at once when it is elected.
setFlagsFromString('--no-flush-bytecode');
pauseLongWork(systemClock, markingPauses(systemClock));
compilePace?.start();
sizeHeapRoom(HEAP_ROOM_BYTES, HURRIED_HEAP_ROOM_BYTES);
const input = createInterface({ input: process.stdin });
input.once('line', (line) => {
  const config: ManagerConfig = JSON.parse(line);
  void run(config, input);
});
