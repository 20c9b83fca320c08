// The records of this node's volumes: a small file in the directory of each volume, and a copy of all in memory.
import { mkdir, readFile, readdir, rename, rm, rmdir, stat, utimes } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { unfinishedName, writeDurably } from '../../shared/durable_file.ts';
import { same } from '../../shared/model/same.ts';
import { LOCAL_DRIVER, pluginOf } from '../../shared/model/volumes/volume_options.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { LocalVolume } from './api.ts';
import { volumeNotFound, volumeOfOtherDriver } from './errors.ts';
import { readNote } from './marks/read_note.ts';

/** Docker's rule for names. It also makes them safe as names of directories. */
export const VOLUME_NAME = /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}$/;
const DATA = '_data';
const META = 'volume.json';
/** Begins the name of a directory that is being deleted. Names of volumes never begin with a dot. */
const REMOVED = '.removed-';
/** Begins the name of a directory in which volumes arrive. It has the layout of the directory of volumes. */
const STAGING = '.arriving-';
/** Ends the id of an arrival that a restart of skeind gives up. */
export const NEVER_RESUMED = '.once';
/** No move takes so long, so nobody will end this one: the node has left its cluster, or that was restored. */
const ABANDONED_MS = 30 * 86_400_000;

export type VolumeDefinition = Pick<
  LocalVolume,
  | 'name'
  | 'labels'
  | 'options'
  | 'createdAt'
  | 'project'
  | 'arrivedBy'
  | 'note'
  | 'isWritten'
  | 'isFound'
  | 'mirror'
> & { readonly driver?: string };

export class VolumeRecords {
  private readonly directory: string;
  private loading: Promise<Map<string, LocalVolume>> | undefined;
  /** Identifies the directory that was loaded. Mounting a disk on it makes it another. */
  private loadedFrom = '';

  constructor(options: { readonly directory: string }) {
    this.directory = options.directory;
  }

  async get(name: string): Promise<LocalVolume | undefined> {
    return (await this.loaded()).get(name);
  }

  async all(): Promise<readonly LocalVolume[]> {
    return [...(await this.loaded()).values()];
  }

  /** True also for files without a record. */
  async hasFolder(name: string): Promise<boolean> {
    return (await namesIn(join(this.directory, name))).length > 0;
  }

  /** Reads all records again if a disk has come or gone. @returns whether it has */
  async followDisk(): Promise<boolean> {
    await this.loaded();
    if ((await this.directoryId()) === this.loadedFrom) {
      return false;
    }
    this.loading = undefined;
    await this.loaded();
    return true;
  }

  /** Reads one record again, because people also move volumes by hand. @returns whether it has changed */
  async reread(name: string): Promise<boolean> {
    const records = await this.loaded();
    const known = records.get(name);
    const stored = VOLUME_NAME.test(name) ? await this.read(name, known?.usedAt) : undefined;
    if (same(known && { ...known, usedAt: 0 }, stored && { ...stored, usedAt: 0 })) {
      return false;
    }
    if (stored === undefined) {
      records.delete(name);
    } else {
      records.set(name, stored);
    }
    return true;
  }

  /**
   * Saves a volume, and creates its directory. Calls for one volume must take turns.
   * @param prepare gets the directory before the volume exists for others
   */
  async put(record: VolumeDefinition, prepare?: (path: string) => Promise<void>): Promise<LocalVolume> {
    const { name, createdAt } = record;
    const path = this.dataPath(name);
    await mkdir(path, { recursive: true, mode: 0o755 });
    try {
      await prepare?.(path);
    } catch (error) {
      // Only removes the directories of a new volume. Those of an existing one are not empty.
      await rmdir(path)
        .then(() => rmdir(join(this.directory, name)))
        .catch(() => undefined);
      throw error;
    }
    return this.save(record, createdAt);
  }

  /** Saves the record of a volume whose directory exists. */
  async save(record: VolumeDefinition, usedAt: number): Promise<LocalVolume> {
    const { name, labels, options, createdAt, project, arrivedBy, note, isWritten, isFound, mirror } = record;
    const driver = pluginOf(record.driver);
    const fields = { driver, labels, options, createdAt, project, arrivedBy, isWritten, isFound, mirror };
    const meta = JSON.stringify({ ...fields, note: note && { ...note, name } });
    await writeDurably(join(this.directory, name, META), meta);
    const volume = this.volumeOf(record, usedAt);
    (await this.loaded()).set(name, volume);
    return await this.touch(volume, usedAt);
  }

  /** Saves when the volume was last used, as the modification time of its file. */
  async touch(volume: LocalVolume, usedAt: number): Promise<LocalVolume> {
    const records = await this.loaded();
    const current = records.get(volume.name);
    if (current === undefined) {
      return volume;
    }
    const used = { ...current, usedAt };
    records.set(volume.name, used);
    await utimes(join(this.directory, volume.name, META), usedAt / 1000, usedAt / 1000);
    return used;
  }

  /** Deletes an unused volume with its files. The rename removes it for good, even if skeind ends before all is deleted. */
  async remove(name: string): Promise<void> {
    const records = await this.loaded();
    const removed = join(this.directory, `${REMOVED}${name}`);
    await rm(removed, { recursive: true, force: true });
    await rename(join(this.directory, name), removed);
    records.delete(name);
    await rm(removed, { recursive: true, force: true });
  }

  /** The new name must be free. A container that has the volume mounted notices nothing. */
  async rename(volume: LocalVolume, name: string): Promise<void> {
    const records = await this.loaded();
    requireLocal(volume);
    await rename(join(this.directory, volume.name), join(this.directory, name));
    records.delete(volume.name);
    records.set(name, this.volumeOf({ ...volume, name }, volume.usedAt));
  }

  folderOf(name: string): string {
    return join(this.directory, name);
  }

  stagingPath(id: string): string {
    return join(this.directory, `${STAGING}${id}`);
  }

  /** The volumes that are arriving. */
  async staged(): Promise<readonly LocalVolume[]> {
    const all = (await this.stagingPaths()).map((directory) => new VolumeRecords({ directory }).all());
    return (await Promise.all(all)).flat();
  }

  /** Gives a staged volume its name. A volume that has the name gets the name `aside`. */
  async install(id: string, name: string, aside: string): Promise<void> {
    const records = await this.loaded();
    const directory = this.stagingPath(id);
    const staged = await new VolumeRecords({ directory }).get(name);
    if (staged === undefined) {
      throw volumeNotFound(name);
    }
    const [path, old] = [join(this.directory, name), records.get(name)];
    requireLocal(old);
    await rename(path, join(this.directory, aside)).catch((error: unknown) =>
      hasErrno(error, 'ENOENT') ? undefined : Promise.reject(error),
    );
    if (old !== undefined) {
      const { note, ...rest } = old;
      records.set(
        aside,
        this.volumeOf({ ...rest, name: aside, ...(note && { isWritten: true }) }, old.usedAt),
      );
    }
    // The name stays listed between the renames, because the leader would take its absence for a removal.
    await rename(join(directory, name), path).catch((error: unknown) => {
      records.delete(name);
      throw error;
    });
    records.set(name, this.volumeOf(staged, staged.usedAt));
  }

  async removeAbandoned(now: number): Promise<void> {
    for (const path of await this.stagingPaths()) {
      if (path.endsWith(NEVER_RESUMED) || (await stat(path)).mtimeMs < now - ABANDONED_MS) {
        await rename(path, join(this.directory, `${REMOVED}${basename(path)}`));
      }
    }
  }

  /** Finishes the removals that an earlier skeind had begun. A half-created volume goes too, unless it has files. */
  async finishRemovals(): Promise<void> {
    for (const name of await namesIn(this.directory)) {
      if (name.startsWith(REMOVED) || (await this.isHalfCreated(name))) {
        await rm(join(this.directory, name), { recursive: true, force: true });
      }
    }
  }

  private async stagingPaths(): Promise<readonly string[]> {
    return (await namesIn(this.directory))
      .filter((name) => name.startsWith(STAGING))
      .map((name) => join(this.directory, name));
  }

  private async isHalfCreated(name: string): Promise<boolean> {
    if (!VOLUME_NAME.test(name) || (await this.loaded()).has(name)) {
      return false;
    }
    const files = await readdir(join(this.directory, name)).catch(() => undefined);
    const isOurs = files?.every((file) => file === DATA || file === unfinishedName(META)) === true;
    return isOurs && (await namesIn(this.dataPath(name))).length === 0;
  }

  /** Reads all records at the first call. A directory without a record is a volume whose creation was interrupted. */
  private async loaded(): Promise<Map<string, LocalVolume>> {
    this.loading ??= this.load();
    try {
      return await this.loading;
    } catch (error) {
      this.loading = undefined;
      throw error;
    }
  }

  private async load(): Promise<Map<string, LocalVolume>> {
    const records = new Map<string, LocalVolume>();
    this.loadedFrom = await this.directoryId();
    for (const name of (await namesIn(this.directory)).sort()) {
      const volume = name.startsWith('.') ? undefined : await this.read(name);
      if (volume !== undefined) {
        records.set(name, volume);
      }
    }
    return records;
  }

  /** @param usedAt if it is known, which saves a call */
  private async read(name: string, usedAt?: number): Promise<LocalVolume | undefined> {
    const path = join(this.directory, name, META);
    const text = await readIfThere(path);
    if (text === undefined) {
      return undefined;
    }
    return this.volumeOf(parseMeta(name, text), usedAt ?? (await stat(path)).mtimeMs);
  }

  private async directoryId(): Promise<string> {
    const found = await stat(this.directory).catch(() => undefined);
    return found === undefined ? '' : `${found.dev}:${found.ino}`;
  }

  private volumeOf(record: VolumeDefinition, usedAt: number): LocalVolume {
    const { driver = LOCAL_DRIVER } = record;
    return { ...record, driver, mountpoint: this.dataPath(record.name), usedAt: Math.round(usedAt) };
  }

  private dataPath(name: string): string {
    return join(this.directory, name, DATA);
  }
}

/** A plugin knows its volume by the name, so that cannot change. */
function requireLocal(volume: LocalVolume | undefined): void {
  if (volume !== undefined && volume.driver !== LOCAL_DRIVER) {
    throw volumeOfOtherDriver(volume.name, volume.driver);
  }
}

async function namesIn(directory: string): Promise<string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return [];
    }
    throw error;
  }
}

export async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return undefined;
    }
    throw error;
  }
}

/** A mark counts only under the name that got it. A volume that was set aside or copied has none. */
function parseMeta(name: string, text: string): VolumeDefinition {
  const value: unknown = JSON.parse(text);
  const fields: Record<string, unknown> = typeof value === 'object' && value !== null ? { ...value } : {};
  const { driver, createdAt, project, arrivedBy, mirror } = fields;
  const note = readNote(fields['note']);
  const isOwnNote = strings(fields['note'])['name'] === name;
  return {
    name,
    labels: strings(fields['labels']),
    options: strings(fields['options']),
    createdAt: typeof createdAt === 'number' ? createdAt : 0,
    ...(typeof driver === 'string' && { driver }),
    ...(fields['isFound'] === true && { isFound: true }),
    ...(typeof project === 'number' && { project }),
    ...(typeof arrivedBy === 'string' && { arrivedBy }),
    ...(typeof mirror === 'string' && { mirror }),
    ...(note && isOwnNote && { note }),
    ...((fields['isWritten'] === true || (note && !isOwnNote)) && { isWritten: true }),
  };
}

function strings(value: unknown): Readonly<Record<string, string>> {
  return typeof value === 'object' && value !== null
    ? Object.fromEntries(
        Object.entries(value).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
      )
    : {};
}
