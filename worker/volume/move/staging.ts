// The hidden folder in which volumes arrive. No container sees it. Only a sealed copy gets its name, and a volume that had
// the name is kept under another.
import { type FileHandle, mkdir, open, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { poll } from '../../../shared/async/poll.ts';
import type { Clock } from '../../../shared/clock.ts';
import { syncDirectory, writeDurably } from '../../../shared/durable_file.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { MovedVolume } from '../../../shared/protocol/move_steps.ts';
import { syncFileSystem, tryLock } from '../../../shared/system_calls/files.ts';
import { removeTree } from '../../kernel/files/remove_tree.ts';
import type { LocalVolumes } from '../local_volumes.ts';
import { readIfThere, VolumeRecords } from '../volume_records.ts';
import { moveInterrupted, roundOver } from './errors.ts';

/** Has the round whose copy is whole and on the disk. */
const SEAL = '.sealed';
const BOOT = '.boot';
/** An rsync whose skeind was killed ends when it has written what it had read. */
const LOCK_WAIT = { everyMs: 20, limitMs: 60_000 };

export interface StagingDependencies {
  readonly clock: Clock;
  readonly volumes: LocalVolumes;
}

export class Staging {
  readonly directory: string;
  private readonly dependencies: StagingDependencies;
  private readonly id: Id;

  constructor(dependencies: StagingDependencies, id: Id) {
    this.dependencies = dependencies;
    this.id = id;
    this.directory = dependencies.volumes.replacements.stagingPath(id);
  }

  /** Begins a round with the files of earlier ones. After a reboot they go, because a file may have its size and time but not its bytes. */
  async open(round: number): Promise<void> {
    if (round <= (await this.sealedRound())) {
      throw roundOver();
    }
    const boot = await readFile('/proc/sys/kernel/random/boot_id', 'utf8');
    if ((await readIfThere(join(this.directory, BOOT))) !== boot) {
      await this.discard();
      await mkdir(this.directory, { recursive: true, mode: 0o700 });
      await writeDurably(join(this.directory, BOOT), boot);
    }
    await rm(join(this.directory, SEAL), { force: true });
    await syncDirectory(this.directory);
  }

  /** @returns the folder to fill */
  async prepare(volume: MovedVolume): Promise<string> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    return (await this.dependencies.volumes.replacements.stage(this.id, volume)).mountpoint;
  }

  /** @param write gives the lock to its processes, so that it lasts as long as they do */
  fill(name: string, write: (folder: string, lock: number) => Promise<void>): Promise<void> {
    return this.locked(async ({ fd }) => {
      const volume = await new VolumeRecords({ directory: this.directory }).get(name);
      if (volume === undefined || (await this.sealedRound()) >= 0) {
        throw roundOver();
      }
      await write(volume.mountpoint, fd);
    });
  }

  flush(): Promise<void> {
    return this.locked(({ fd }) => syncFileSystem(fd));
  }

  async seal(round: number): Promise<void> {
    await this.flush();
    await writeDurably(join(this.directory, SEAL), String(round));
  }

  /** May be repeated after a crash. @returns the new name of the copy that was there, or '' */
  async install(name: string, round: number): Promise<string> {
    if ((await this.sealedRound()) !== round) {
      throw roundOver();
    }
    return this.dependencies.volumes.replacements.install(this.id, name);
  }

  async discard(): Promise<void> {
    // The seal goes first, so that half a copy is never installed.
    if ((await this.sealedRound()) >= 0) {
      await rm(join(this.directory, SEAL));
      await syncDirectory(this.directory);
    }
    await removeTree(this.directory);
  }

  private async sealedRound(): Promise<number> {
    return Number((await readIfThere(join(this.directory, SEAL))) ?? -1);
  }

  private async locked(work: (folder: FileHandle) => Promise<void>): Promise<void> {
    const folder = await open(this.directory);
    try {
      if (
        !(await poll({ clock: this.dependencies.clock, ...LOCK_WAIT }, () => tryLock(folder.fd) || undefined))
      ) {
        throw moveInterrupted('an earlier rsync still writes the copy');
      }
      await work(folder);
    } finally {
      await folder.close();
    }
  }
}
