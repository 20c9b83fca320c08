// Starts, watches and ends the manager as a process of its own, so that no container work delays a Raft
// heartbeat. It knows the process and its one line of configuration, nothing of what a manager does.
import { spawn, type ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';
import { setPriority } from 'node:os';
import { createInterface } from 'node:readline';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import {
  MANAGER_NODE_ARGUMENTS,
  type ManagerConfig,
  type ManagerReport,
} from '../../shared/protocol/manager_process.ts';

export interface ManagerProcessDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Takes the connection of a direct channel, which came to the manager's port. */
  readonly takeDirect: (ticket: string, socket: Socket) => void;
}

export interface ManagerProcessOptions {
  /** The manager's entry point. */
  readonly entry: string;
  /** Called when a manager that was ready ends by itself, with the reason. */
  readonly onCrash: (reason: string) => void;
  /** Called when the manager has made a lock key, which must seal the certificate's key. */
  readonly onLock: (lockKey: Uint8Array) => void;
}

/** A joining manager waits for the leader, its probe and a first snapshot. An operator waits for the result. */
const READY_TIMEOUT_MS = 60_000;
/** A manager that reads its log or a backup gets more time. Killed on a slow machine, it would never finish. */
const READING_TIMEOUT_MS = 15 * 60_000;
/** Handing over leadership and closing the log take much less. After this time the manager is killed. */
const STOP_TIMEOUT_MS = 10_000;
/** Gives the manager three times the processor share of an ordinary process. */
const MANAGER_NICENESS = -5;

type FirstReport = Exclude<ManagerReport, { event: 'lock' }>;

export class ManagerProcess {
  private readonly dependencies: ManagerProcessDependencies;
  private readonly options: ManagerProcessOptions;
  private child: ChildProcess | undefined;
  private ended: Promise<void> = Promise.resolve();
  private stopping = false;

  constructor(dependencies: ManagerProcessDependencies, options: ManagerProcessOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  get running(): boolean {
    return this.child !== undefined;
  }

  /** Resolves with the node's id once the manager serves. @throws SkeinError with the manager's own code */
  async start(config: ManagerConfig): Promise<string> {
    this.stopping = false;
    const child = spawn(process.execPath, [...MANAGER_NODE_ARGUMENTS, this.options.entry], {
      stdio: ['pipe', 'pipe', 'inherit', 'ipc'],
      cwd: '/',
    });
    this.child = child;
    prefer(child.pid);
    let ready = false;
    let reason = '';
    this.ended = new Promise((resolve) => {
      const end = (): void => {
        this.child = undefined;
        resolve();
      };
      child.on('error', (error) => {
        this.dependencies.log.error({ pid: child.pid, error: error.message }, 'the manager process failed');
        // A process that could not start has no exit.
        if (child.pid === undefined) {
          end();
        }
      });
      child.once('exit', (code, signal) => {
        end();
        if (ready && !this.stopping) {
          this.options.onCrash(reason || `the manager ended (${signal ?? `exit code ${code}`})`);
        }
      });
    });
    child.on('message', (ticket, socket) => {
      if (socket instanceof Socket) {
        this.dependencies.takeDirect(String(ticket), socket);
      }
    });
    // If the child has just died, its exit reports that.
    child.stdin?.on('error', (error) =>
      this.dependencies.log.debug({ error: error.message }, 'manager input closed'),
    );
    child.stdin?.write(`${JSON.stringify(config)}\n`);
    const reads = ['restart', 'restore', 'force-new-cluster'].includes(config.start.kind);
    const limitMs = reads ? READING_TIMEOUT_MS : READY_TIMEOUT_MS;
    const report = await this.firstReport(child, limitMs, (last) => {
      reason = last;
    });
    if (report.event === 'failed') {
      await this.stop();
      throw new SkeinError(report.kind, report.code, report.message, { retryable: false });
    }
    if (report.event === 'ended') {
      await this.stop();
      throw new SkeinError('unavailable', report.code, report.message);
    }
    ready = true;
    return report.nodeId;
  }

  /** Ends the manager: by the end of its input, by force when that takes too long. */
  async stop(): Promise<void> {
    const child = this.child;
    this.stopping = true;
    if (child === undefined) {
      return;
    }
    child.stdin?.end();
    const timer = this.dependencies.clock.after(STOP_TIMEOUT_MS, () => {
      this.dependencies.log.error({ pid: child.pid }, 'the manager does not end; killing it');
      child.kill('SIGKILL');
    });
    await this.ended;
    timer.cancel();
  }

  private firstReport(
    child: ChildProcess,
    limitMs: number,
    onLastWord: (reason: string) => void,
  ): Promise<FirstReport> {
    return new Promise((resolve) => {
      const fail = (message: string) =>
        resolve({ event: 'failed', kind: 'unavailable', code: 'manager-failed', message });
      const timer = this.dependencies.clock.after(limitMs, () =>
        fail(`the manager was not ready within ${limitMs / 1000} s: see the daemon's log`),
      );
      child.once('error', (error) => fail(`cannot start the manager: ${error.message}`));
      child.once('exit', (code, signal) =>
        fail(`the manager ended (${signal ?? `exit code ${code}`}): see the daemon's log`),
      );
      // Without a free descriptor there is no stdout, and an `error` event follows.
      if (child.stdout == null) {
        return;
      }
      createInterface({ input: child.stdout }).on('line', (line) => {
        try {
          const report: ManagerReport = JSON.parse(line);
          if (report.event === 'lock') {
            this.options.onLock(Buffer.from(report.lockKey, 'base64'));
            return;
          }
          if (report.event === 'ended') {
            onLastWord(report.message);
          }
          // Of a promise only the first settling counts.
          timer.cancel();
          resolve(report);
        } catch (error) {
          fail(`the manager sent a report that is not JSON: ${errorMessage(error)}`);
        }
      });
    });
  }
}

/**
 * Gives heartbeats and elections priority over containers. If the host does not allow it, the manager runs like any
 * process.
 */
function prefer(pid: number | undefined): void {
  try {
    if (pid !== undefined) {
      setPriority(pid, MANAGER_NICENESS);
    }
  } catch (error) {
    // ESRCH: the process has ended already, and its exit reports that.
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    if (!['EACCES', 'EPERM', 'ESRCH'].includes(code)) {
      throw error;
    }
  }
}
