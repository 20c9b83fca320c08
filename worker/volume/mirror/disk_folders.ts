// The folders of the volumes on a mounted mirrored disk. A folder is deleted only if a person removes its volume, or if the node
// has its files in a plain volume. It knows no mount and no DRBD.
import { existsSync } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncDirectory, writeDurably } from '../../../shared/durable_file.ts';
import { newId } from '../../../shared/ids.ts';
import { Fields } from '../../../shared/json_fields.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Random } from '../../../shared/random.ts';
import { syncFileSystem } from '../../../shared/system_calls/files.ts';
import { removeTree } from '../../kernel/files/remove_tree.ts';
import type { LocalVolume } from '../api.ts';
import { hasEntries } from '../folder_facts.ts';
import type { LocalVolumes } from '../local_volumes.ts';
import { asideName } from '../replacements.ts';
import { RECEIPT_FILE } from '../shipped/receive.ts';
import { NEVER_RESUMED, readIfThere, VOLUME_NAME, type VolumeDefinition } from '../volume_records.ts';
import type { Run } from './programs.ts';

const DATA = '_data';
const PAPERS = 'volume.json';
/** A plain volume has got or given the files of this folder, and no container has seen the folder since. */
const SPARE = 'spare';
/** Files that are on their way, or replaced. No volume has a name with a dot in front. */
export const PASSING = '.passing';

type Papers = Pick<LocalVolume, 'name' | 'labels' | 'createdAt'> & { readonly mountpoint?: string };

export interface DiskFoldersDependencies {
  readonly random: Random;
  readonly volumes: LocalVolumes;
  readonly run: Run;
}

export class DiskFolders {
  private readonly dependencies: DiskFoldersDependencies;
  private readonly top: string;
  private present = new Set<string>();
  /** Stands for the labels and the receipt that each folder has. */
  private readonly papers = new Map<string, string>();

  constructor(dependencies: DiskFoldersDependencies, options: { readonly top: string }) {
    this.dependencies = dependencies;
    this.top = options.top;
  }

  get names(): readonly string[] {
    return [...this.present].sort();
  }

  has(name: string): boolean {
    return this.present.has(name);
  }

  async read(): Promise<void> {
    this.present = new Set((await readdir(this.top)).filter((name) => VOLUME_NAME.test(name)));
    this.papers.clear();
  }

  /** @returns the path of the files, which containers may now change */
  async use(name: string): Promise<string> {
    if (this.isSpare(name)) {
      await rm(join(this.top, name, SPARE));
      await syncDirectory(join(this.top, name));
    }
    return join(this.top, name, DATA);
  }

  /** @param source undefined: the volume is new */
  async fill(volume: Papers, source: string | undefined, signal: AbortSignal): Promise<void> {
    const passing = join(this.top, PASSING);
    await this.giveUp(volume.name, signal);
    await removeTree(passing);
    await mkdir(passing);
    try {
      await (source === undefined
        ? mkdir(join(passing, DATA), 0o755)
        : this.copy(source, join(passing, DATA), signal));
      await this.writePapers(volume, passing);
      await markSpare(passing);
    } catch (error) {
      await removeTree(passing);
      throw error;
    }
    await rename(passing, join(this.top, volume.name));
    await syncDirectory(this.top);
    this.present.add(volume.name);
    // After the abort, a write that has not happened may look like a success.
    signal.throwIfAborted();
  }

  copyTo(name: string, target: string, signal?: AbortSignal): Promise<void> {
    return this.copy(join(this.top, name, DATA), target, signal);
  }

  /** Call it when a plain volume has taken the files. */
  markSpare(name: string): Promise<void> {
    return markSpare(join(this.top, name));
  }

  /** Frees the name. Files that the node may not have elsewhere become a volume that is set aside. */
  async giveUp(name: string, signal?: AbortSignal): Promise<void> {
    if (!this.has(name)) {
      return;
    }
    // The caller may have the volume's turn, for which `find` would wait.
    const isKnown = (await this.dependencies.volumes.list()).some((volume) => volume.name === name);
    const hasPlainCopy = isKnown && this.isSpare(name);
    if (!hasPlainCopy && (await hasEntries(join(this.top, name, DATA)))) {
      await this.setAside(name, signal);
    }
    await this.remove(name);
  }

  /** Deletes the files, whatever they are. */
  async remove(name: string): Promise<void> {
    if (this.has(name)) {
      const passing = join(this.top, `${PASSING}-removed`);
      await removeTree(passing);
      await rename(join(this.top, name), passing);
      await syncDirectory(this.top);
      this.present.delete(name);
      this.papers.delete(name);
      await removeTree(passing);
    }
  }

  async writePapers(volume: Papers, folder = join(this.top, volume.name)): Promise<void> {
    const { name, labels, createdAt, mountpoint } = volume;
    const receipt = mountpoint && join(dirname(mountpoint), RECEIPT_FILE);
    const changedAt = receipt && existsSync(receipt) ? (await stat(receipt)).mtimeMs : 0;
    const text = JSON.stringify({ labels, createdAt });
    if (this.papers.get(name) !== `${changedAt} ${text}`) {
      await writeDurably(join(folder, PAPERS), text);
      await copyIfThere(receipt, join(folder, RECEIPT_FILE));
      this.papers.set(name, `${changedAt} ${text}`);
    }
  }

  /** Makes the node's record of the folder. A volume that has the name is set aside as a plain one, also from another mirror. */
  async install(name: string, mirror: Id): Promise<void> {
    await this.makeVolume(this.newStage(), { ...(await this.readPapers(name)), mirror }, (mountpoint) =>
      copyIfThere(join(this.top, name, RECEIPT_FILE), join(dirname(mountpoint), RECEIPT_FILE)),
    );
  }

  private async setAside(name: string, signal: AbortSignal | undefined): Promise<void> {
    const id = this.newStage();
    const aside = { ...(await this.readPapers(name)), name: asideName(name, id), isWritten: true } as const;
    await this.makeVolume(id, aside, (mountpoint) => this.copyTo(name, mountpoint, signal));
  }

  private newStage(): string {
    return newId(this.dependencies.random) + NEVER_RESUMED;
  }

  private async makeVolume(
    id: string,
    definition: VolumeDefinition,
    furnish: (mountpoint: string) => Promise<void>,
  ): Promise<void> {
    const { replacements } = this.dependencies.volumes;
    await mkdir(replacements.stagingPath(id), { recursive: true, mode: 0o700 });
    try {
      await furnish((await replacements.stage(id, definition)).mountpoint);
      await replacements.install(id, definition.name);
    } finally {
      await removeTree(replacements.stagingPath(id));
    }
  }

  private async readPapers(name: string): Promise<VolumeDefinition> {
    const papers = new Fields(JSON.parse((await readIfThere(join(this.top, name, PAPERS))) ?? '{}'), PAPERS);
    return { name, labels: papers.stringMap('labels'), options: {}, createdAt: papers.unsigned('createdAt') };
  }

  private isSpare(name: string): boolean {
    return existsSync(join(this.top, name, SPARE));
  }

  private async copy(source: string, target: string, signal: AbortSignal | undefined): Promise<void> {
    await this.dependencies.run(
      ['cp', '--archive', '--sparse=always', '--no-target-directory', '--', source, target],
      signal,
    );
    const folder = await open(target);
    await syncFileSystem(folder.fd).finally(() => folder.close());
  }
}

/** The file is empty, so a full disk takes it too. */
function markSpare(folder: string): Promise<void> {
  return writeDurably(join(folder, SPARE), '');
}

async function copyIfThere(source: string | undefined, target: string): Promise<void> {
  const text = source === undefined ? undefined : await readIfThere(source);
  if (text !== undefined) {
    await writeDurably(target, text);
  }
}
