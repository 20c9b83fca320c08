// Runs the command in this process: the real streams, clock and signals become the context that commands know.
import { once } from '../shared/once.ts';
import type { Context } from './context.ts';
import { Client } from './client/client.ts';
import type { Endpoint } from './client/host.ts';
import { EXIT_INTERRUPTED } from './errors.ts';
import { GuardedOutput } from './format/controls.ts';
import { run } from './run.ts';

export function runProcess(words: readonly string[]): Promise<number> {
  // `skein service logs | head` closes the pipe early. That is not a failure.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1));
  return run(words, {
    stdout: new GuardedOutput(process.stdout),
    stderr: new GuardedOutput(process.stderr),
    env: process.env,
    context: (endpoint) => processContext(endpoint),
  });
}

function processContext(endpoint: Endpoint): Context {
  const api = new Client(endpoint);
  process.once('exit', () => api.close());
  return {
    // Opened only when a command reads it, because an open stdin keeps the process alive.
    get stdin() {
      return process.stdin;
    },
    stdout: new GuardedOutput(process.stdout),
    stderr: new GuardedOutput(process.stderr),
    env: process.env,
    api,
    now: () => Date.now(),
    sleep,
    interrupt: { signal: once(interruptSignal) },
    setRawTerminal,
    onSignal,
  };
}

/**
 * In Node's raw mode the terminal still turns each line feed into a new line, which spoils the screens of editors. `stty`
 * ends that. Without this program the mode is Node's.
 */
async function setRawTerminal(isRaw: boolean): Promise<void> {
  process.stdin.setRawMode(isRaw);
  if (isRaw) {
    const { spawn } = await import('node:child_process');
    const child = spawn('stty', ['-opost'], { stdio: ['inherit', 'ignore', 'ignore'] });
    await new Promise<void>((resolve) => {
      child.once('error', () => resolve());
      child.once('close', () => resolve());
    });
  }
}

const PASSED_ON = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2', 'SIGWINCH'] as const;

function onSignal(listener: (signal: string) => void): () => void {
  for (const signal of PASSED_ON) {
    process.on(signal, listener);
  }
  return () => {
    for (const signal of PASSED_ON) {
      process.off(signal, listener);
    }
  };
}

/** The first Ctrl-C asks the command to stop. The second ends the process. */
function interruptSignal(): AbortSignal {
  const controller = new AbortController();
  process.once('SIGINT', () => {
    controller.abort();
    process.once('SIGINT', () => process.exit(EXIT_INTERRUPTED));
  });
  return controller.signal;
}

function sleep(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    const done = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    signal.addEventListener('abort', done, { once: true });
  });
}
