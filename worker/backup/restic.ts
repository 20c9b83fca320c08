// Runs restic 0.14 or later on one repository. It knows nothing of volumes or of what the tags mean.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { endsWithin, withTimeLimit } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock } from '../../shared/clock.ts';
import { assert, errorMessage } from '../../shared/errors.ts';
import { bytesText } from '../../shared/formats/amount_text.ts';
import { Fields } from '../../shared/json_fields.ts';
import type { BackupTarget } from '../../shared/model/volumes/backup.ts';
import { type SpawnedProcess, spawnProcess, textOf } from '../kernel/process/spawn.ts';
import { findProgram } from '../runtime/host/host_facts.ts';
import { backupFailed, programMissing } from './errors.ts';
import { checkTarget, invocationOf, withoutSecrets } from './target.ts';

/** Later versions retry a dead server for a quarter of an hour. */
const ANSWER_MS = 120_000;
/** For restic to remove its lock after SIGINT. */
const CLEANUP_MS = 3_000;
/** restic 0.14 cannot wait for a lock. These pauses add up to five minutes. */
const LOCK_PAUSES_MS = [0, 2_000, 4_000, 9_000, 15_000, 30_000, 60_000, 60_000, 60_000, 60_000];
/** About 100,000 snapshots. */
const MAX_LIST_BYTES = 128 * 1024 * 1024;
/** Characters that are kept of restic's errors. */
const MAX_SAID = 16_000;
const EXIT_MISSED_FILES = 3;
const SHOWN_LINES = 4;
const FORGOTTEN_AT_ONCE = 5_000;

export interface ResticFolders {
  readonly cache: string;
  /** On a tmpfs, for the files with keys. */
  readonly keys: string;
}

export interface Snapshot {
  readonly id: string;
  readonly tags: readonly string[];
}

export interface Work {
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** Makes a stream anew for each try. If the stream throws, restic saves nothing. */
export type Input = (signal: AbortSignal) => AsyncIterable<Uint8Array>;

export type Source =
  | {
      readonly paths: readonly string[];
      readonly parent: string;
      /** For a pass beside writers, who remove files. */
      readonly mayMissFiles?: true;
    }
  | { readonly filename: string; readonly input: Input };

interface Call<T> {
  readonly signal: AbortSignal;
  readonly input?: Input;
  readonly mayMissFiles?: true;
  readonly read: (output: Readable) => Promise<T>;
}

export class Restic {
  private readonly clock: Clock;
  private readonly folders: ResticFolders;
  private readonly target: BackupTarget;

  /** @throws SkeinError `backup-invalid` */
  constructor({ clock }: { readonly clock: Clock }, folders: ResticFolders, target: BackupTarget) {
    checkTarget(target);
    this.clock = clock;
    this.folders = folders;
    this.target = target;
  }

  /** restic itself refuses to make a repository where one is. */
  async openOrCreate(signal: AbortSignal): Promise<void> {
    await this.ask(['cat', 'config', '--no-lock'], signal).catch((error: unknown) => {
      if (!errorMessage(error).includes('Is there a repository')) {
        throw error;
      }
      return this.ask(['init'], signal);
    });
  }

  async snapshots(signal: AbortSignal): Promise<readonly Snapshot[]> {
    const all: unknown = JSON.parse(await this.ask(['snapshots', '--json', '--no-lock'], signal));
    return new Fields({ all }, 'snapshots')
      .objects('all')
      .map((one) => ({ id: one.string('id'), tags: one.strings('tags') }));
  }

  /** Fails also if restic could read only some files, although it leaves a snapshot then. @returns the snapshot's id */
  backup(source: Source, tags: readonly string[], { signal, onProgress }: Work): Promise<string> {
    // Without a parent that is known to be whole, every file is read.
    const what =
      'paths' in source
        ? [source.parent === '' ? '--force' : `--parent=${source.parent}`, '--', ...source.paths]
        : ['--force', '--stdin', `--stdin-filename=${source.filename}`];
    return this.run(['backup', '--json', ...tags.map((tag) => `--tag=${tag}`), ...what], {
      ...source,
      signal,
      read: (output) => followBackup(output, onProgress),
    });
  }

  /** Repeats work that finds the repository locked. It removes only the locks that restic takes for stale. */
  async whenUnlocked<T>(
    { signal, onProgress }: Work,
    work: () => Promise<T>,
    tries = LOCK_PAUSES_MS.length,
  ): Promise<T> {
    for (const pauseMs of LOCK_PAUSES_MS.slice(0, tries)) {
      try {
        return await work();
      } catch (error) {
        if (!errorMessage(error).includes('repository is already locked')) {
          throw error;
        }
      }
      onProgress('the repository is locked: waiting');
      await this.clock.sleep(pauseMs, signal);
      await this.ask(['unlock'], signal);
    }
    return work();
  }

  /** Writes some paths of the snapshot to the same paths below the folder. @returns whether sparse files have kept their holes */
  async restore(id: string, paths: readonly string[], folder: string, signal: AbortSignal): Promise<boolean> {
    const keepsHoles = (await this.ask(['restore', '--help'], signal)).includes('--sparse');
    const includes = paths.map((path) => `--include=${path.replace(/[\\*?[]/g, '\\$&')}`);
    const args = [...includes, `--target=${folder}`, ...(keepsHoles ? ['--sparse'] : [])];
    await this.run(['restore', '--no-lock', '--quiet', ...args, '--', id], { signal, read: discard });
    return keepsHoles;
  }

  /** A failure may look like the end of the file to `read`, so that must check what it gets. */
  read<T>(
    id: string,
    filename: string,
    signal: AbortSignal,
    read: (file: Readable) => Promise<T>,
  ): Promise<T> {
    return this.run(['dump', '--no-lock', '--quiet', '--', id, `/${filename}`], { signal, read });
  }

  async forget(ids: readonly string[], signal: AbortSignal): Promise<void> {
    for (let at = 0; at < ids.length; at += FORGOTTEN_AT_ONCE) {
      const some = ids.slice(at, at + FORGOTTEN_AT_ONCE);
      await this.run(['forget', '--quiet', '--prune', '--', ...some], { signal, read: discard });
    }
  }

  private ask(args: readonly string[], signal: AbortSignal): Promise<string> {
    const late = () => backupFailed(`${this.target.repository} did not answer within ${ANSWER_MS / 1_000} s`);
    return withTimeLimit({ clock: this.clock, limitMs: ANSWER_MS, signal, late }, (limited) =>
      this.run(args, { signal: limited, read: (output) => textOf(output, MAX_LIST_BYTES) }),
    );
  }

  private async run<T>(command: readonly string[], call: Call<T>): Promise<T> {
    const { args, env, files } = invocationOf(this.target);
    const { cache, keys } = this.folders;
    const program = await requireProgram('restic', 'restic');
    if (this.target.sshKey !== '') {
      await requireProgram('ssh', 'openssh-client');
    }
    await mkdir(keys, { recursive: true, mode: 0o700 });
    const cwd = await mkdtemp(`${keys}/`);
    try {
      for (const [name, content] of Object.entries(files)) {
        await writeFile(join(cwd, name), content, { mode: 0o600 });
      }
      call.signal.throwIfAborted();
      // If skeind dies, restic must not go on and save a half dump, or files whose writers run again.
      const child = spawnProcess({
        file: 'setpriv',
        args: ['--pdeathsig', 'KILL', program, ...args, ...command],
        env: { ...inheritedVariables(), ...env, RESTIC_CACHE_DIR: cache, RESTIC_PROGRESS_FPS: '1' },
        cwd,
        readFrom: [1, 2],
        writeTo: [0],
      });
      return await this.follow(child, call).finally(() => this.end(child));
    } finally {
      await rm(cwd, { recursive: true, force: true });
    }
  }

  private async follow<T>(child: SpawnedProcess, { signal, input, read, mayMissFiles }: Call<T>): Promise<T> {
    const [stdin, stdout, stderr] = [0, 1, 2].map((fd) => child.pipes.get(fd)?.on('error', () => undefined));
    assert(stdin !== undefined && stdout !== undefined && stderr !== undefined, 'restic has three pipes');
    const exit = Promise.all([child.exited, lastText(stderr)]).then(([{ code }, said]) => {
      if (code !== 0 && !(mayMissFiles && code === EXIT_MISSED_FILES)) {
        const lines = withoutSecrets(this.target, said)
          .trim()
          .split(/\s*\n\s*/);
        const reason = [
          ...new Set([...lines.filter((line) => /already locked/.test(line)), ...lines.slice(-SHOWN_LINES)]),
        ];
        throw backupFailed(`restic: ${reason.join(' ') || 'it was killed'}`);
      }
    });
    const over = new AbortController();
    // A pipe that restic has closed says less than restic's own words.
    const explain = (isClosed: () => boolean) => async (error: unknown) => {
      await (isClosed() ? exit : undefined);
      throw error;
    };
    const fed = feed(input?.(over.signal), stdin).catch(explain(() => stdin.destroyed));
    const result = read(stdout).catch(explain(() => stdout.readableEnded));
    const [value] = await untilAborted(Promise.all([result, fed, exit]), signal).finally(() => over.abort());
    return value;
  }

  /** The input stays open until restic is dead, because restic takes its end for success. */
  private async end(child: SpawnedProcess): Promise<void> {
    child.kill('SIGINT');
    if (!(await endsWithin(this.clock, CLEANUP_MS, child.exited))) {
      child.kill('SIGKILL');
    }
    for (const pipe of child.pipes.values()) {
      pipe.destroy();
    }
  }
}

export async function requireProgram(name: string, debianPackage: string): Promise<string> {
  const path = await findProgram(name);
  if (path === undefined) {
    throw programMissing(name, debianPackage, hostname());
  }
  return path;
}

function inheritedVariables(): Record<string, string> {
  return Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value = '']) =>
      /^(?:PATH|(?:https?|no)_proxy)$/i.test(name) ? [[name, value]] : [],
    ),
  );
}

/** Closes the pipe only after the whole input. */
async function feed(input: AsyncIterable<Uint8Array> | undefined, pipe: Writable): Promise<void> {
  for await (const chunk of input ?? []) {
    await new Promise<void>((resolve, reject) =>
      pipe.write(chunk, (error) => (error ? reject(error) : resolve())),
    );
  }
  pipe.destroy();
}

async function discard(output: Readable): Promise<void> {
  output.resume();
}

async function lastText(pipe: Readable): Promise<string> {
  let text = '';
  for await (const chunk of pipe.setEncoding('utf8')) {
    text = (text + chunk).slice(-MAX_SAID);
  }
  return text;
}

async function followBackup(output: Readable, onProgress: Work['onProgress']): Promise<string> {
  let id = '';
  for await (const line of createInterface({ input: output })) {
    const start = line.indexOf('{"message_type"');
    const message = new Fields(start < 0 ? {} : JSON.parse(line.slice(start)), 'restic');
    id ||= message.string('snapshot_id');
    const [done, total] = [message.float('bytes_done'), message.float('total_bytes')];
    if (done > 0) {
      onProgress(total > done ? `${bytesText(done)} of ${bytesText(total)}` : bytesText(done));
    }
  }
  if (id === '') {
    throw backupFailed('restic has named no snapshot');
  }
  return id;
}
