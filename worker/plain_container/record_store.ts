// The records of this node's plain containers on disk, one directory each below `<root>/standalone`: the record, and
// beside it what the container wrote to its root. Written atomically; a damaged record is told and left alone.
import { isContainerId } from '../../shared/ids.ts';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../shared/durable_file.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { removeTree } from '../kernel/files/remove_tree.ts';
import type { ContainerRecord } from './api.ts';

const FORMAT = 1;
const FILE = 'record.json';
/** Ending of the empty file that `dropping` keeps beside a container's directory. */
const DROPPING = '.dropping';

export class RecordStore {
  readonly directory: string;
  private readonly log: Logger;

  constructor(dependencies: { readonly log: Logger }, options: { readonly root: string }) {
    this.log = dependencies.log;
    this.directory = join(options.root, 'standalone');
  }

  /** Where a container's writable layer lies; lasts until it is removed. */
  writable(id: string): string {
    return join(this.directory, id);
  }

  async load(): Promise<readonly ContainerRecord[]> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    const records: ContainerRecord[] = [];
    for (const name of await readdir(this.directory)) {
      const record = isContainerId(name) ? await this.read(name) : undefined;
      if (record !== undefined) {
        records.push(record);
      }
    }
    return records.sort((one, other) => one.createdAt - other.createdAt);
  }

  async save(record: ContainerRecord): Promise<void> {
    const directory = this.writable(record.id);
    await mkdir(directory, { recursive: true, mode: 0o710 });
    await writeDurably(join(directory, FILE), JSON.stringify({ format: FORMAT, ...record }));
  }

  /** The record first: without one, what is left is nobody's and goes at the next start. */
  async remove(id: string): Promise<void> {
    await rm(join(this.writable(id), FILE), { force: true });
    await removeTree(this.writable(id));
  }

  /**
   * Runs work that makes or removes a container with its anonymous volumes. If the daemon dies meanwhile, the next one
   * finds the container's id by `finishDropping`.
   */
  async dropping<T>(id: string, work: () => Promise<T>): Promise<T> {
    const mark = `${this.writable(id)}${DROPPING}`;
    // A removal must work on a full disk too.
    await writeFile(mark, '').catch(() => undefined);
    try {
      return await work();
    } finally {
      await rm(mark, { force: true });
    }
  }

  /** Calls `finish` for each container whose `dropping` was interrupted. */
  async finishDropping(finish: (id: string) => Promise<void>): Promise<void> {
    for (const name of (await readdir(this.directory)).filter((one) => one.endsWith(DROPPING))) {
      const id = name.slice(0, -DROPPING.length);
      await finish(id).catch((error: unknown) =>
        this.log.warn(
          { container: id, error: errorMessage(error) },
          'cannot remove the volumes of a removed container',
        ),
      );
      await rm(join(this.directory, name), { force: true });
    }
  }

  private async read(id: string): Promise<ContainerRecord | undefined> {
    let text: string;
    try {
      text = await readFile(join(this.writable(id), FILE), 'utf8');
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        await rm(this.writable(id), { recursive: true, force: true });
        return undefined;
      }
      throw error;
    }
    try {
      return parse(text, id);
    } catch (error) {
      this.log.error(
        { container: id, error: errorMessage(error) },
        'the record of a container is damaged: it is left as it is',
      );
      return undefined;
    }
  }
}

/** What the file of this version holds was written by `save`; another version, or another id, is not understood. */
function parse(text: string, id: string): ContainerRecord {
  const record: ContainerRecord & { readonly format?: number } = JSON.parse(text);
  if (record.format !== FORMAT || record.id !== id || typeof record.config !== 'object') {
    throw new Error(`format ${String(record.format)} of a record of ${String(record.id)}`);
  }
  return record;
}
