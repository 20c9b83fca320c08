// Entry point of skeind: flags in, a daemon until a signal, exit code 1 with one clear line when it cannot start.
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { systemClock } from '../shared/clock.ts';
import { ADDRESS_ATTEMPT_MS } from '../shared/dial.ts';
import { errorMessage } from '../shared/errors.ts';
import { returnFreeMemory } from '../shared/free_memory.ts';
import { createLogger, type Logger } from '../shared/log.ts';
import { DAEMON_OOM_SCORE, lockUsedCode, lowerOomScore } from '../worker/kernel/process/low_memory.ts';
import { addAccount } from './access/account.ts';
import { SKEIN_VERSION } from './api/version.ts';
import { Daemon } from './daemon.ts';
import { readInvocation } from './flags/invocation.ts';
import { isMachineStopping, takeEndMark } from './host/machine_state.ts';
import { type DaemonOptions, USAGE } from './flags/options.ts';
import { watchUnhandledErrors } from './unhandled_errors.ts';

/** Handing over leadership, ending the manager and closing the API take a few seconds at most. */
const STOP_TIMEOUT_MS = 25_000;

function fail(error: unknown): never {
  process.stderr.write(`skeind: ${errorMessage(error)}\n`);
  process.exit(1);
}

/** Comes before any child starts, because children inherit the score. */
function guardAgainstLowMemory(log: Logger): void {
  if (!lowerOomScore(DAEMON_OOM_SCORE)) {
    log.info(
      {},
      'without CAP_SYS_RESOURCE, the kernel may kill skeind before a container when memory runs out',
    );
  }
  if (!lockUsedCode()) {
    log.info({}, 'without CAP_IPC_LOCK, skeind may stall when memory runs out');
  }
}

async function run(options: DaemonOptions): Promise<void> {
  setDefaultAutoSelectFamilyAttemptTimeout(ADDRESS_ATTEMPT_MS);
  Object.assign(process.env, options.proxyVariables);
  const log = createLogger(options.logLevel, { process: 'skeind' });
  returnFreeMemory(systemClock, log);
  guardAgainstLowMemory(log);
  const daemon = new Daemon({ log }, options);
  const stop = async (signal: NodeJS.Signals): Promise<void> => {
    if ((await isMachineStopping()) || (await takeEndMark(options.execRoot))) {
      log.info({ signal }, 'stopping with all containers of this node');
      await daemon.shutDown();
    } else {
      log.info({ signal }, 'stopping; containers keep running');
    }
    const timer = setTimeout(
      () => fail(new Error(`not stopped within ${STOP_TIMEOUT_MS / 1000} s`)),
      STOP_TIMEOUT_MS,
    );
    timer.unref();
    await daemon.stop();
  };
  let stopping = false;
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      if (!stopping) {
        stopping = true;
        stop(signal).then(() => process.exit(0), fail);
      }
    });
  }
  process.on('SIGHUP', () => {
    daemon.reload().then(
      () => log.info({}, 'reloaded'),
      (error: unknown) => log.error({ error: errorMessage(error) }, 'cannot reload; nothing has changed'),
    );
  });
  watchUnhandledErrors(log);
  await daemon.start();
}

async function main(): Promise<void> {
  const invocation = await readInvocation(process.argv.slice(2), process.env);
  switch (invocation.kind) {
    case 'help':
      process.stdout.write(USAGE);
      return;
    case 'version':
      process.stdout.write(`skeind version ${SKEIN_VERSION}\n`);
      return;
    case 'validate':
      process.stdout.write(
        `configuration OK${invocation.hasFile ? '' : ` (there is no ${invocation.path})`}\n`,
      );
      process.stdout.write(invocation.understood.map((line) => `  ${line}\n`).join(''));
      return;
    case 'add-ssh-account':
      await addAccount();
      return;
    case 'run':
      await run(invocation.options);
  }
}

main().catch(fail);
