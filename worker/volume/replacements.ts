// Gives other files the name of a volume, as a move, a restore or a choice does. The volume that had the name is set aside,
// and nothing is deleted.
import { join } from 'node:path';
import type { Turns } from '../../shared/async/turns.ts';
import { syncDirectory } from '../../shared/durable_file.ts';
import type { Labels } from '../../shared/model/meta.ts';
import { mountsBelow } from '../kernel/mounts/mount_table.ts';
import type { LocalVolume } from './api.ts';
import { volumeNotReplaced } from './errors.ts';
import type { SizedRecords } from './sized_records.ts';
import { type VolumeDefinition, VolumeRecords } from './volume_records.ts';
import type { VolumeUsers } from './volume_users.ts';

/** The parts of the name of a volume that is set aside. Together they fit the 255 characters of a name. */
const ASIDE = { nameLength: 235, idLength: 8 };

/** The first two run in the volume's turn, and only for a volume that no container uses. */
export interface MirrorHooks {
  beforeRemoval(volume: LocalVolume): Promise<void>;
  /** @returns the record of a plain volume with the same files */
  copyOut(volume: LocalVolume): Promise<VolumeDefinition>;
  /** The folder on the mirrored disk that is bound onto the volume's mountpoint. */
  sourceOf(volume: LocalVolume): Promise<string>;
}

export interface ReplacementsDependencies {
  readonly records: VolumeRecords;
  readonly sized: SizedRecords;
  readonly users: VolumeUsers;
  /** All changes of one volume take turns. */
  readonly definitions: Turns;
  readonly mirrors: () => MirrorHooks | undefined;
  readonly fromDisk: (name: string) => Promise<LocalVolume | undefined>;
  readonly onCreated: (name: string) => void;
  readonly onRenamed: () => void;
}

export class Replacements {
  private readonly dependencies: ReplacementsDependencies;
  private readonly records: VolumeRecords;
  private readonly directory: string;
  private readonly afterInstall: ((volume: LocalVolume) => Promise<void>)[] = [];

  constructor(dependencies: ReplacementsDependencies, options: { readonly directory: string }) {
    this.dependencies = dependencies;
    this.records = dependencies.records;
    this.directory = options.directory;
  }

  /** Adds work that follows each install, before anybody hears that it is done. */
  onInstalled(work: (volume: LocalVolume) => Promise<void>): void {
    this.afterInstall.push(work);
  }

  stagingPath(id: string): string {
    return this.records.stagingPath(id);
  }

  /** Makes a volume that nobody sees until `install`. */
  async stage(id: string, definition: VolumeDefinition): Promise<LocalVolume> {
    const records = new VolumeRecords({ directory: this.stagingPath(id) });
    return this.dependencies.sized.write(
      { ...(await records.get(definition.name)), ...definition, arrivedBy: id },
      records,
    );
  }

  /** @returns the new name of the volume that had this name, or '' */
  install(id: string, name: string): Promise<string> {
    const aside = asideName(name, id);
    return this.dependencies.definitions.run(name, async () => {
      const old = await this.records.get(name);
      const mirrors = this.dependencies.mirrors();
      if (old?.arrivedBy !== id) {
        if (
          old?.mirror !== undefined &&
          mirrors !== undefined &&
          this.dependencies.users.runningOn(name).length === 0
        ) {
          // Without its mark no task starts on it, while the leader still takes it for mirrored.
          const { note: _, ...plain } = await mirrors.copyOut(old);
          await this.records.save({ ...plain, isWritten: true }, old.usedAt);
        }
        await this.requireUnmounted(name);
        await this.dependencies.sized.install(id, name, aside);
        this.dependencies.onCreated(name);
      }
      await syncDirectory(this.directory);
      const installed = await this.dependencies.fromDisk(name);
      await (installed && Promise.all(this.afterInstall.map((work) => work(installed))));
      return (await this.records.get(aside)) === undefined ? '' : aside;
    });
  }

  /** Gives a volume that was set aside its name back, if it exists. A volume that has the name is set aside under this id. */
  takeBack(aside: string, name: string, id: string): Promise<void> {
    return this.dependencies.definitions.run(name, async () => {
      const chosen = await this.dependencies.fromDisk(aside);
      const present = await this.dependencies.fromDisk(name);
      if (chosen === undefined) {
        return;
      }
      await this.requireUnmounted(aside);
      await this.requireUnmounted(name);
      if (present !== undefined) {
        await this.records.rename(present, asideName(name, id));
        // Its mark counts only under the old name.
        await this.records.reread(asideName(name, id));
      }
      await this.records.rename(chosen, name);
      await syncDirectory(this.directory);
      this.dependencies.onRenamed();
    });
  }

  /** Gives an anonymous volume a name, if it exists. A volume that has this name is set aside. */
  rename(anonymous: string, name: string, labels: Labels): Promise<void> {
    return this.dependencies.definitions.run(name, async () => {
      const [volume, earlier] = [await this.records.get(anonymous), await this.records.get(name)];
      if (volume === undefined) {
        return;
      }
      if (earlier !== undefined) {
        await this.records.rename(earlier, asideName(name, anonymous));
      }
      await this.records.rename(await this.records.put({ ...volume, labels }), name);
      await syncDirectory(this.directory);
      this.dependencies.users.rename(anonymous, name);
      this.dependencies.onRenamed();
    });
  }

  private async requireUnmounted(name: string): Promise<void> {
    const users = [
      ...(await mountsBelow(join(this.directory, name))),
      ...this.dependencies.users.runningOn(name),
    ];
    if (users.length > 0) {
      throw volumeNotReplaced(name, users);
    }
  }
}

export function asideName(name: string, id: string): string {
  return `${name.slice(0, ASIDE.nameLength)}${asideSuffix(id)}`;
}

export function asideSuffix(id: string): string {
  return `.before-${id.slice(0, ASIDE.idLength)}`;
}
