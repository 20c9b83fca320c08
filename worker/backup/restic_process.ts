// Runs one restic process: gives it the target, feeds and reads it, and ends it when it is cancelled or gets nowhere. It
// knows none of restic's commands.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock } from '../../shared/clock.ts';
import { assert } from '../../shared/errors.ts';
import type { BackupTarget } from '../../shared/model/volumes/backup.ts';
import { resetOomScore } from '../kernel/process/low_memory.ts';
import { type SpawnedProcess, type SpawnRequest, spawnProcess } from '../kernel/process/spawn.ts';
import { findProgram } from '../runtime/host/host_facts.ts';
import { backupFailed, programMissing, repositoryLocked } from './errors.ts';
import { isHopeless, isRetry, isVanishedLock, reasonOf, resticFailure, withLine } from './restic_reason.ts';
import { effortOf, StallWatch } from './stall.ts';
import { invocationOf, withoutSecrets } from './target.ts';

/** For restic to remove its lock after SIGINT. */
const CLEANUP_MS = 3_000;
/** What is kept of restic's errors. */
const MAX_SAID = { lines: 40, lineLength: 2_000 };
const EXIT_MISSED_FILES = 3;

export interface ResticFolders {
  readonly cache: string;
  /** On a tmpfs, for the files with keys. */
  readonly keys: string;
}

export interface ResticPlace {
  readonly clock: Clock;
  readonly folders: ResticFolders;
  readonly target: BackupTarget;
}

/** Makes a stream anew for each try. If the stream throws, restic saves nothing. */
export type Input = (signal: AbortSignal) => AsyncIterable<Uint8Array>;

export interface Call<T> extends Pick<SpawnRequest, 'view'> {
  readonly signal: AbortSignal;
  readonly input?: Input;
  readonly onMissedFiles?: () => void;
  /** For the whole call. */
  readonly limitMs?: number;
  /** For a time without progress. */
  readonly stallMs?: number;
  /** Takes each line of restic's errors. If it returns an error, restic is ended with that. */
  readonly hear?: (line: string) => Error | undefined;
  readonly read: (output: Readable, watch: StallWatch) => Promise<T>;
}

export async function runRestic<T>(
  place: ResticPlace,
  command: readonly string[],
  call: Call<T>,
): Promise<T> {
  const { args, env, files } = invocationOf(place.target);
  const { cache, keys } = place.folders;
  const program = await requireProgram('restic', 'restic');
  if (place.target.sshKey !== '') {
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
      view: call.view,
      readFrom: [1, 2],
      writeTo: [0],
    });
    resetOomScore(child.pid);
    return await follow(place, child, call).finally(() => end(place.clock, child));
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

async function follow<T>({ clock, target }: ResticPlace, child: SpawnedProcess, call: Call<T>): Promise<T> {
  const [stdin, stdout, stderr] = [0, 1, 2].map((fd) => child.pipes.get(fd)?.on('error', () => undefined));
  assert(stdin !== undefined && stdout !== undefined && stderr !== undefined, 'restic has three pipes');
  const over = new ChildAbort(call.signal);
  const watch = new StallWatch(clock);
  let said: readonly string[] = [];
  const heard = eachLine(stderr, (line) => {
    const harmless = withoutSecrets(target, line).slice(0, MAX_SAID.lineLength);
    said = withLine(said, harmless).slice(-MAX_SAID.lines);
    const verdict = call.hear?.(harmless);
    if (verdict !== undefined) {
      over.abort(verdict);
    }
    if (isRetry(line)) {
      watch.noteRetry();
    }
    if (call.stallMs !== undefined && isVanishedLock(line)) {
      over.abort(repositoryLocked(`restic: ${reasonOf(said)}`));
    }
    if (isHopeless(said)) {
      over.abort(resticFailure(said));
    }
  });
  const giveUp = (fault: string, ms: number) => {
    const reason = reasonOf(said);
    over.abort(
      backupFailed(`${target.repository} ${fault} ${ms / 1_000} s${reason && `. restic: ${reason}`}`),
    );
  };
  const { limitMs, stallMs } = call;
  const timer =
    limitMs === undefined ? undefined : clock.after(limitMs, () => giveUp('did not answer within', limitMs));
  if (stallMs !== undefined) {
    watch
      .untilStalled(stallMs, () => effortOf(child.pid), over.signal)
      .then(
        () => giveUp('took no data for', stallMs),
        () => undefined,
      );
  }
  const exit = Promise.all([child.exited, heard]).then(([{ code }]) => {
    if (code === EXIT_MISSED_FILES && call.onMissedFiles !== undefined) {
      call.onMissedFiles();
    } else if (code !== 0) {
      throw resticFailure(said);
    }
  });
  // A pipe that restic has closed says less than restic's own words.
  const explain = (isClosed: () => boolean) => async (error: unknown) => {
    await (isClosed() ? exit : undefined);
    throw error;
  };
  const fed = feed(call.input?.(over.signal), stdin).catch(explain(() => stdin.destroyed));
  const result = call.read(stdout, watch).catch(explain(() => stdout.readableEnded));
  try {
    const [value] = await untilAborted(Promise.all([result, fed, exit]), over.signal);
    return value;
  } finally {
    timer?.cancel();
    over.abort();
    over.release();
  }
}

/** The input stays open until restic is dead, because restic takes its end for success. */
async function end(clock: Clock, child: SpawnedProcess): Promise<void> {
  child.kill('SIGINT');
  if (!(await endsWithin(clock, CLEANUP_MS, child.exited))) {
    child.kill('SIGKILL');
  }
  for (const pipe of child.pipes.values()) {
    pipe.destroy();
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

/** Leaves out empty lines. */
async function eachLine(pipe: Readable, take: (line: string) => void): Promise<void> {
  let rest = '';
  for await (const chunk of pipe.setEncoding('utf8')) {
    const lines = `${rest}${chunk}`.split('\n');
    rest = (lines.pop() ?? '').slice(-MAX_SAID.lines * MAX_SAID.lineLength);
    lines.filter((line) => line.trim() !== '').forEach(take);
  }
  if (rest.trim() !== '') {
    take(rest);
  }
}
