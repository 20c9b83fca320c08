// Entry point of the manager process. It reads one line of configuration from standard input and writes reports as
// lines to standard output. It ends when its input closes.
import type { Socket } from 'node:net';
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { createInterface } from 'node:readline';
import { systemClock } from '../shared/clock.ts';
import { ADDRESS_ATTEMPT_MS } from '../shared/dial.ts';
import { errorMessage, SkeinError } from '../shared/errors.ts';
import { returnFreeMemory } from '../shared/free_memory.ts';
import { createLogger, type Logger } from '../shared/log.ts';
import { StallAlarm } from '../shared/async/stall_alarm.ts';
import type { Id } from '../shared/model/meta.ts';
import {
  MANAGER_BEHIND,
  type ManagerConfig,
  type ManagerReport,
} from '../shared/protocol/manager_process.ts';
import { systemRandom } from '../shared/random.ts';
import { emptyCoreDumps } from './core_dump.ts';
import { Manager } from './manager.ts';

/** A longer stop is cut short. That is safe because the log on disk is complete at any moment. */
const STOP_TIMEOUT_MS = 8_000;
/** After a disk failure: long enough to answer the waiting callers with the reason. */
const FAILED_STOP_TIMEOUT_MS = 2_000;
/** Connections that wait for the daemon. Strangers can make them too. A refused copy takes an ordinary channel. */
const HANDOVERS_MAX = 64;
/** A manager with less outside V8's heap has little to give back, and need not load koffi. */
const LARGE_BYTES = 96 * 1024 * 1024;

/** Gives the connection of a direct channel to the daemon. */
function handingOver(): (ticket: Id, socket: Socket) => void {
  let handovers = 0;
  return (ticket, socket) => {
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
  };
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

/** A manager that is behind is no defect of skein, so a trace would only hide the advice. */
function logTextOf(error: unknown): string {
  const hasTrace = error instanceof Error && codeOf(error) !== MANAGER_BEHIND;
  return hasTrace ? (error.stack ?? error.message) : errorMessage(error);
}

async function run(config: ManagerConfig, input: ReturnType<typeof createInterface>): Promise<void> {
  const log = createLogger(config.logLevel, { process: 'manager' });
  returnFreeMemory(systemClock, log, LARGE_BYTES);
  const manager = new Manager(
    {
      clock: systemClock,
      random: systemRandom,
      log,
      onLock: (lockKey) => report({ event: 'lock', lockKey: Buffer.from(lockKey).toString('base64') }),
      handOver: handingOver(),
      onFatal: (error) => {
        log.error({ error: logTextOf(error) }, 'the manager has failed and ends');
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
    log.error({ error: logTextOf(error) }, 'the manager cannot start');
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
const input = createInterface({ input: process.stdin });
input.once('line', (line) => {
  const config: ManagerConfig = JSON.parse(line);
  void run(config, input);
});
