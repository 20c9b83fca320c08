// HAProxy's master process: started as a daemon, found again, reloaded and ended. It reads the files and forks the workers,
// which serve without root. If a worker crashes, the master ends too.
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { poll } from '../../shared/async/poll.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { inNamespace } from '../kernel/namespace.ts';
import { childResult } from '../kernel/process/child_result.ts';
import { spawnProcess } from '../kernel/process/spawn.ts';
import { writeSysctls } from '../kernel/sysctl.ts';
import {
  identifyProcess,
  isAlive,
  type ProcessIdentity,
  signalProcess,
} from '../runtime/host/process_identity.ts';
import { CommandSocket, reasonOf } from './command_socket.ts';
import { proxyFailed, proxySilent } from './errors.ts';
import type { Listeners } from './listeners.ts';
import { FILE } from './names.ts';

/** HAProxy loads some hundred certificates a second. */
const LOAD_LIMIT_MS = 60_000;
/** The master never answers a command whose worker has ended meanwhile. All changes would wait behind it. */
const ANSWER_LIMIT_MS = 2_000;
/** For the last requests when HAProxy ends. */
const GRACE_MS = 3_000;
const POLL_MS = 20;
const OUTPUT_MAX_BYTES = 1024 * 1024;
const SIGUSR1 = 10;
/** A request to a dead host fails after 25 s. The kernel's default takes 15 minutes. */
const SYSCTLS = { 'net/ipv4/tcp_retries2': '6' };

export interface Launch {
  readonly program: string;
  readonly namespacePath: string;
  readonly listeners: Listeners;
}

interface Workers {
  readonly current: number;
  /** They finish the requests that they had at a reload. */
  readonly old: readonly number[];
}

export class Master {
  readonly socket: CommandSocket;
  private readonly forReloads: CommandSocket;
  private readonly clock: Clock;
  private readonly identity: ProcessIdentity;

  private constructor(clock: Clock, directory: string, identity: ProcessIdentity) {
    this.clock = clock;
    this.identity = identity;
    this.socket = new CommandSocket(clock, join(directory, FILE.masterSocket), ANSWER_LIMIT_MS);
    this.forReloads = new CommandSocket(clock, join(directory, FILE.masterSocket), LOAD_LIMIT_MS);
  }

  /** Only a process that was started with this directory's file counts, because the kernel reuses pids. */
  static async find(clock: Clock, directory: string): Promise<Master | undefined> {
    const read = (path: string) => readFile(path, 'utf8').catch(emptyIfGone);
    const identity = await identifyProcess(Number(await read(join(directory, FILE.pid))));
    if (identity === undefined) {
      return undefined;
    }
    // The arguments are empty for a moment while the master executes itself again.
    const args = await poll(
      { clock, everyMs: POLL_MS, limitMs: GRACE_MS },
      async () => (await read(`/proc/${identity.pid}/cmdline`)) || undefined,
    );
    return args?.includes(`\0-f\0${join(directory, FILE.config)}\0`)
      ? new Master(clock, directory, identity)
      : undefined;
  }

  /** @throws SkeinError `proxy-failed` */
  static async launch(
    clock: Clock,
    directory: string,
    { program, namespacePath, listeners }: Launch,
  ): Promise<Master> {
    const socket = `unix@${FILE.masterSocket},mode,600`;
    const args = ['-W', '-D', '-f', join(directory, FILE.config), '-p', FILE.pid, '-S', socket];
    writeSysctls(namespacePath, SYSCTLS);
    const child = inNamespace(namespacePath, () =>
      spawnProcess({ file: program, args, cwd: directory, readFrom: [2], ...listeners }),
    );
    const limits = { stdoutMaxBytes: 0, stderrMaxBytes: OUTPUT_MAX_BYTES };
    const { stderr } = await childResult(child, { clock, limitMs: LOAD_LIMIT_MS }, limits);
    const master = await Master.find(clock, directory);
    if (master === undefined) {
      const reason = /^\[ALERT\].*?: (.*)/m.exec(stderr)?.[1] ?? stderr;
      throw proxyFailed(`did not start (skein needs version 2.6 or later): ${reasonOf(reason)}`);
    }
    return master;
  }

  isAlive(): Promise<boolean> {
    return isAlive(this.identity);
  }

  async runsIn(namespacePath: string): Promise<boolean> {
    const [own, other] = await Promise.all([stat(`/proc/${this.identity.pid}/ns/net`), stat(namespacePath)]);
    return own.ino === other.ino;
  }

  /** Waits for a reload that is under way. */
  workers(): Promise<Workers> {
    return this.eventually(async () => {
      const answer = await this.socket.ask('show proc');
      const [current, ...old] = Array.from(answer.matchAll(/^(\d+) +worker /gm), ([, pid]) => Number(pid));
      return current === undefined ? undefined : { current, old };
    });
  }

  /**
   * Resolves when only a worker with the new files takes new requests.
   * @throws SkeinError `proxy-failed`. The old worker serves on then.
   */
  async reload(): Promise<void> {
    const { current: before } = await this.workers();
    // Version 2.6 closes the connection without an answer.
    const answer = this.forReloads.ask('reload').catch(() => '');
    // A new worker shows the success too, so a lost answer holds nothing up.
    const current = await this.eventually(async () => {
      const isAnswered = await endsWithin(this.clock, ANSWER_LIMIT_MS, answer);
      const now = (await this.workers()).current;
      return isAnswered || now !== before ? now : undefined;
    });
    if (current === before) {
      throw proxyFailed(`could not reload its files. ${reasonOf(await answer)}`.trim());
    }
    await this.eventually(async () => {
      const isGone = !(await this.workers()).old.includes(before);
      return isGone || /^Stopping: 1$/m.test(await this.socket.ask(`@!${before} show info`)) || undefined;
    });
  }

  async end(): Promise<void> {
    await signalProcess(this.identity, SIGUSR1);
    await this.waitForEnd();
    await this.kill();
  }

  /** The master leads a process group, which has its workers. */
  private async kill(): Promise<void> {
    try {
      if (await this.isAlive()) {
        process.kill(-this.identity.pid, 'SIGKILL');
      }
    } catch (error) {
      emptyIfGone(error);
    }
    await this.waitForEnd();
  }

  private async waitForEnd(): Promise<void> {
    const polling = { clock: this.clock, everyMs: POLL_MS, limitMs: GRACE_MS };
    await poll(polling, async () => !(await this.isAlive()) || undefined);
  }

  /** The master drops its connections whenever it executes itself again. */
  private async eventually<T>(ask: () => Promise<T | undefined>): Promise<T> {
    const answer = await poll({ clock: this.clock, everyMs: POLL_MS, limitMs: LOAD_LIMIT_MS }, async () => {
      if (!(await this.isAlive())) {
        throw proxySilent('it has ended');
      }
      return await ask().catch(() => undefined);
    });
    if (answer === undefined) {
      throw proxySilent('its master process is stuck');
    }
    return answer;
  }
}

function emptyIfGone(error: unknown): string {
  if (hasErrno(error, 'ENOENT', 'ESRCH')) {
    return '';
  }
  throw error;
}
