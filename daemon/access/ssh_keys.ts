// Keeps the account's authorized_keys equal to this node's grants. It never touches sshd or its settings.
import { execFile } from 'node:child_process';
import { chmod, mkdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import type { SshProblem } from '../../shared/doctor/facts.ts';
import { writeDurably } from '../../shared/durable_file.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { AccessBook } from './access_book.ts';
import { type Account, findAccount } from './account.ts';
import { authorizedKeys } from './authorized_keys.ts';

/** Somebody may add the account, or change the file, while skeind runs. */
const RECHECK_MS = 30_000;
const TRIAL_MS = 5_000;
const WRITABLE_BY_OTHERS = 0o022;

export interface SshKeysDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly book: AccessBook;
  /** Lets this user name grants, and nobody else. */
  readonly trust: (uid: number | undefined) => Promise<void>;
}

export interface SshKeysOptions {
  /** The folder with `passwd`. */
  readonly etc: string;
  /** The file of the forced command, and its socket. */
  readonly script: string;
  readonly socket: string;
}

export class SshKeys implements Startable {
  private readonly dependencies: SshKeysDependencies;
  private readonly options: SshKeysOptions;
  private readonly writes = new WorkQueue();
  private stopWatching: (() => void) | undefined;
  private timer: Timer | undefined;
  private lastFailure = '';
  /** The trial starts a process, so it is not repeated after it has worked. */
  private canRun = false;

  constructor(dependencies: SshKeysDependencies, options: SshKeysOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  async start(): Promise<void> {
    this.stopWatching = this.dependencies.book.onChange(() => void this.update());
    await this.update();
  }

  /** The keys stay, so that users can wait for the next skeind. */
  async stop(): Promise<void> {
    this.stopWatching?.();
    this.stopWatching = undefined;
    this.timer?.cancel();
    await this.writes.settled();
  }

  /** Updates the file first. Undefined if the keys work, or if there are none. */
  async problem(): Promise<SshProblem | undefined> {
    const account = await this.update();
    if (![...this.dependencies.book.grants.values()].some(({ spec }) => spec.sshKeys.length > 0)) {
      return undefined;
    }
    if (typeof account === 'string') {
      return account;
    }
    this.canRun ||= await this.tryCommand(account);
    return this.canRun ? undefined : 'cannot-run';
  }

  private update(): Promise<Account | SshProblem> {
    const { clock, log, trust } = this.dependencies;
    this.timer?.cancel();
    this.timer = this.stopWatching && clock.after(RECHECK_MS, () => void this.update());
    return this.writes.run(async () => {
      const account = await findAccount(this.options.etc);
      try {
        await trust(typeof account === 'string' ? undefined : account.uid);
        if (typeof account !== 'string') {
          await this.write(account);
        }
        this.lastFailure = '';
        return account;
      } catch (error) {
        if (this.lastFailure !== errorMessage(error)) {
          this.lastFailure = errorMessage(error);
          log.error({ error: this.lastFailure }, 'cannot write the ssh keys of the grants');
        }
        return 'cannot-write';
      }
    });
  }

  private async write({ home }: Account): Promise<void> {
    const { book } = this.dependencies;
    // A locked manager keeps its keys, so that it can tell their users that it is locked.
    if (book.standing === 'unknown') {
      return;
    }
    const { script, socket } = this.options;
    const text = authorizedKeys(book.grants.values(), [process.execPath, script, socket]);
    const folder = join(home, '.ssh');
    const file = join(folder, 'authorized_keys');
    await requireRoots(home);
    if ((await mkdir(folder, { recursive: true })) !== undefined) {
      await chmod(folder, 0o755);
    }
    await requireRoots(folder);
    const present = await requireRoots(file)
      .then(() => readFile(file, 'utf8'))
      .catch(() => undefined);
    if (present !== text) {
      await writeDurably(file, text, 0o644);
    }
  }

  /** Node.js or skein may lie in a folder that only root can enter. */
  private tryCommand({ uid, gid }: Account): Promise<boolean> {
    const options = { uid, gid, cwd: '/', env: {}, timeout: TRIAL_MS };
    return new Promise<boolean>((resolve) => {
      execFile(process.execPath, ['--check', this.options.script], options, (error) =>
        resolve(error === null || error.killed === true),
      );
    }).catch(() => false);
  }
}

/** Whoever can change the keys can give themselves a shell, and name any grant from there. */
async function requireRoots(path: string): Promise<void> {
  const { uid, mode } = await stat(path);
  if (uid !== process.getuid?.() || (mode & WRITABLE_BY_OTHERS) !== 0) {
    throw new Error(`${path} must belong to root, and nobody else may write to it`);
  }
}
