// Runs restic 0.14 or later on one repository. It knows nothing of volumes or of what the tags mean.
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { Clock } from '../../shared/clock.ts';
import { bytesText } from '../../shared/formats/amount_text.ts';
import { Fields } from '../../shared/json_fields.ts';
import type { BackupTarget } from '../../shared/model/volumes/backup.ts';
import { type SpawnRequest, textOf } from '../kernel/process/spawn.ts';
import { backupFailed, hasCode } from './errors.ts';
import { type Call, type Input, type ResticFolders, type ResticPlace, runRestic } from './restic_process.ts';
import { type Damage, damageIn, isFailedRead } from './restic_reason.ts';
import type { StallWatch } from './stall.ts';
import { checkTarget } from './target.ts';

export type { Input, ResticFolders };

/** For a list. Later versions retry a dead server for a quarter of an hour. */
const ANSWER_MS = 120_000;
/** For the few small files that open a repository. */
const OPEN_MS = 35_000;
/** restic 0.14 cannot wait for a lock. These pauses add up to five minutes. */
const LOCK_PAUSES_MS = [0, 2_000, 4_000, 9_000, 15_000, 30_000, 60_000, 60_000, 60_000, 60_000];
/** restic takes the lock of another host for stale if that has not renewed it for 30 minutes. These add up to 35. */
export const UNTIL_STALE_MS = [...LOCK_PAUSES_MS, ...Array.from({ length: 30 }, () => 60_000)];
/** For work on the whole repository. */
const LONG_MS = 48 * 3_600_000;
/** Of each kind. */
const MAX_DAMAGES = 20;
/** About 100,000 snapshots. */
const MAX_LIST_BYTES = 128 * 1024 * 1024;
const FORGOTTEN_AT_ONCE = 5_000;

export interface Snapshot {
  readonly id: string;
  readonly tags: readonly string[];
}

export interface Work {
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** What a snapshot leaves out. */
export interface Omitted {
  /** These folders are saved empty. */
  readonly folders: readonly string[];
  readonly files: readonly string[];
  /** Keys of this repository. A folder that has one of them is the repository itself, whatever its path or server. */
  readonly keyIds: readonly string[];
}

export type Source =
  | {
      readonly paths: readonly string[];
      readonly parent: string;
      /** For a pass beside writers, who remove files. It is called in place of a failure. */
      readonly onMissedFiles?: () => void;
      /** For a pass while writers are paused. It fails after so long without progress. */
      readonly stallMs?: number;
      readonly omitted?: Omitted;
      readonly view?: SpawnRequest['view'];
    }
  | { readonly filename: string; readonly input: Input };

export class Restic {
  private readonly place: ResticPlace;

  /** @throws SkeinError `backup-invalid` */
  constructor({ clock }: { readonly clock: Clock }, folders: ResticFolders, target: BackupTarget) {
    checkTarget(target);
    this.place = { clock, folders, target };
  }

  /** @throws SkeinError `repository-closed` */
  async repositoryId(signal: AbortSignal): Promise<string> {
    const config = await this.ask(['cat', 'config', '--no-lock', '--quiet'], signal, OPEN_MS);
    return new Fields(JSON.parse(config), 'config').string('id');
  }

  /** restic itself refuses to make a repository where one is. */
  async create(signal: AbortSignal): Promise<void> {
    await this.ask(['init'], signal, OPEN_MS);
  }

  /** Takes the lock that a backup takes. @throws SkeinError `repository-locked` */
  async keyIds(signal: AbortSignal): Promise<readonly string[]> {
    return (await this.ask(['list', 'keys', '--quiet'], signal)).match(/^[\da-f]{64}$/gm) ?? [];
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
        ? [
            source.parent === '' ? '--force' : `--parent=${source.parent}`,
            ...(source.omitted === undefined ? [] : excludesOf(source.omitted)),
            '--',
            ...source.paths,
          ]
        : ['--force', '--stdin', `--stdin-filename=${source.filename}`];
    return this.run(['backup', '--json', ...tags.map((tag) => `--tag=${tag}`), ...what], {
      ...source,
      signal,
      read: (output, watch) => followBackup(output, watch, onProgress),
    });
  }

  /** Repeats work that finds the repository locked. */
  async whenUnlocked<T>(
    { signal, onProgress }: Work,
    work: () => Promise<T>,
    pausesMs: readonly number[] = LOCK_PAUSES_MS,
  ): Promise<T> {
    for (const pauseMs of pausesMs) {
      try {
        return await work();
      } catch (error) {
        if (!hasCode(error, 'repository-locked')) {
          throw error;
        }
      }
      onProgress('the repository is locked: waiting');
      await this.place.clock.sleep(pauseMs, signal);
      await this.unlock(signal);
    }
    return work();
  }

  /** Removes only the locks that restic takes for stale: old ones, and those of this host's dead processes. */
  async unlock(signal: AbortSignal): Promise<void> {
    await this.ask(['unlock'], signal);
  }

  /** Writes some paths of the snapshot to the same paths below the folder. @returns whether sparse files have kept their holes */
  async restore(id: string, paths: readonly string[], folder: string, signal: AbortSignal): Promise<boolean> {
    const keepsHoles = (await this.ask(['restore', '--help'], signal)).includes('--sparse');
    const includes = paths.map((path) => `--include=${literal(path)}`);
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

  /** restic 0.18 ends well if a server refuses to remove a snapshot. Its prune would then only add packs. */
  async forget(ids: readonly string[], signal: AbortSignal): Promise<void> {
    for (let at = 0; at < ids.length; at += FORGOTTEN_AT_ONCE) {
      const some = ids.slice(at, at + FORGOTTEN_AT_ONCE);
      await this.run(['forget', '--quiet', '--', ...some], { signal, read: discard });
    }
  }

  async prune(signal: AbortSignal): Promise<void> {
    await this.run(['prune', '--quiet'], { signal, read: discard });
  }

  /**
   * Takes no lock, because restic's would keep all other work out. So a prune at the same time looks like damage.
   * @param subset the data to read, as restic's `--read-data-subset` takes it. Empty: only the index and the folders
   */
  check(subset: string, signal: AbortSignal): Promise<readonly Damage[]> {
    const read = subset === '' ? [] : [`--read-data-subset=${subset}`];
    return this.damageOf(['check', '--no-lock', '--quiet', ...read], signal);
  }

  /** Whether the index has all data of these snapshots. Without ids, of all. */
  async isWhole(ids: readonly string[], signal: AbortSignal): Promise<boolean> {
    return (await this.damageOf(['stats', '--quiet', '--mode=raw-data', '--', ...ids], signal)).length === 0;
  }

  /** Makes the index say what the repository has. It deletes no data and no snapshot. */
  async rebuildIndex(signal: AbortSignal): Promise<void> {
    await this.run(['rebuild-index', '--quiet'], { signal, limitMs: LONG_MS, read: discard });
  }

  /** @throws if restic fails for another reason */
  private async damageOf(command: readonly string[], signal: AbortSignal): Promise<readonly Damage[]> {
    const found: Damage[] = [];
    let hasMissed = false;
    const hear = (line: string) => {
      const damage = damageIn(line);
      hasMissed ||= isFailedRead(line);
      if (damage !== undefined && found.filter(({ kind }) => kind === damage.kind).length < MAX_DAMAGES) {
        found.push(damage);
      }
      // restic 0.14 would try for a minute to read each file that is gone.
      return damage?.kind === 'index' ? backupFailed(damage.text) : undefined;
    };
    try {
      await this.run(command, { signal, limitMs: LONG_MS, hear, read: discard });
      return [];
    } catch (error) {
      signal.throwIfAborted();
      // Data that old snapshots have lost is no news, and must not hide that the server went away meanwhile.
      const isOnlyLost = found.every(({ kind }) => kind === 'lost');
      if (found.length === 0 || (isOnlyLost && hasMissed)) {
        throw error;
      }
      return found;
    }
  }

  private ask(args: readonly string[], signal: AbortSignal, limitMs = ANSWER_MS): Promise<string> {
    return this.run(args, { signal, limitMs, read: (output) => textOf(output, MAX_LIST_BYTES) });
  }

  private run<T>(command: readonly string[], call: Call<T>): Promise<T> {
    return runRestic(this.place, command, call);
  }
}

/** A pattern that matches only this path. */
function literal(path: string): string {
  return path.replace(/[\\*?[]/g, '\\$&');
}

function excludesOf({ folders, files, keyIds }: Omitted): readonly string[] {
  return [
    ...folders.map((path) => `--exclude=${literal(path)}/*`),
    ...files.map((path) => `--exclude=${literal(path)}`),
    ...keyIds.map((id) => `--exclude-if-present=keys/${id}`),
  ];
}

async function discard(output: Readable): Promise<void> {
  output.resume();
}

async function followBackup(
  output: Readable,
  watch: StallWatch,
  onProgress: Work['onProgress'],
): Promise<string> {
  let id = '';
  for await (const line of createInterface({ input: output })) {
    const start = line.indexOf('{"message_type"');
    const message = new Fields(start < 0 ? {} : JSON.parse(line.slice(start)), 'restic');
    id ||= message.string('snapshot_id');
    const [done, total] = [message.float('bytes_done'), message.float('total_bytes')];
    watch.noteCounters([done, message.float('files_done'), message.float('total_files')].join());
    if (done > 0) {
      onProgress(total > done ? `${bytesText(done)} of ${bytesText(total)}` : bytesText(done));
    }
  }
  if (id === '') {
    throw backupFailed('restic has named no snapshot');
  }
  return id;
}
