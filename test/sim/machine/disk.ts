// Simulates a disk with a page cache. Processes see each write at once. After a power loss only synced data is
// certain. Of the rest, nothing, everything or a part remains, and its last write may be torn.
import { dirname } from 'node:path';
import type { Disk, DiskFile, OpenMode } from '../../../manager/raft/storage/disk.ts';
import { type Random, randomInt } from '../../../shared/random.ts';
import type { Scope, World } from '../world.ts';

/** A disk writes a sector completely or not at all. */
const SECTOR_BYTES = 512;

type Change =
  | { readonly kind: 'write'; readonly at: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly size: number };

/** The content of a file. */
class Content {
  private bytes = new Uint8Array(256);
  size = 0;

  write(at: number, data: Uint8Array): void {
    this.reserve(at + data.length);
    if (at > this.size) {
      this.bytes.fill(0, this.size, at);
    }
    this.bytes.set(data, at);
    this.size = Math.max(this.size, at + data.length);
  }

  truncate(size: number): void {
    this.reserve(size);
    this.bytes.fill(0, Math.min(this.size, size), size);
    this.size = size;
  }

  read(at: number, length: number): Uint8Array {
    return this.bytes.slice(Math.min(at, this.size), Math.min(at + length, this.size));
  }

  copyFrom(other: Content): void {
    this.bytes = other.bytes.slice();
    this.size = other.size;
  }

  private reserve(size: number): void {
    if (size > this.bytes.length) {
      const grown = new Uint8Array(Math.max(size, this.bytes.length * 2));
      grown.set(this.bytes.subarray(0, this.size));
      this.bytes = grown;
    }
  }
}

class Inode {
  readonly durable = new Content();
  readonly cached = new Content();
  pending: Change[] = [];

  change(change: Change): void {
    apply(this.cached, change);
    this.pending.push(change);
  }

  /** The first changes have reached the disk. */
  settle(count: number): void {
    for (const change of this.pending.splice(0, count)) {
      apply(this.durable, change);
    }
  }
}

function apply(content: Content, change: Change): void {
  if (change.kind === 'write') {
    content.write(change.at, change.bytes);
  } else {
    content.truncate(change.size);
  }
}

type Names = Map<string, Inode>;
type NameChange = (names: Names) => void;

interface Directory {
  durable: Names;
  cached: Names;
  pending: NameChange[];
}

/** Faults of a disk. */
export interface DiskFaults {
  /** A factor for the duration of a sync. */
  slowness: number;
  /** The next sync fails. */
  failSync: boolean;
  full: boolean;
}

export class SimDisk {
  readonly faults: DiskFaults = { slowness: 1, failSync: false, full: false };
  /** How many faults the processes have met. They may have stopped because of them. */
  faultsMet = 0;
  torn = 0;
  private readonly world: World;
  private readonly random: Random;
  private readonly directories = new Map<string, Directory>();

  constructor(world: World, random: Random) {
    this.world = world;
    this.random = random;
  }

  /** The disk for one process. After the death of the process, nothing that it asked for happens. */
  for(scope: Scope): Disk {
    return new ProcessDisk(this, this.world, scope);
  }

  /** The machine loses its power. Its processes must be dead already. */
  powerLoss(): void {
    for (const directory of this.directories.values()) {
      const kept = randomInt(this.random, 0, directory.pending.length);
      for (const change of directory.pending.slice(0, kept)) {
        change(directory.durable);
      }
      directory.pending = [];
      directory.cached = new Map(directory.durable);
      for (const inode of directory.durable.values()) {
        this.tear(inode);
      }
    }
  }

  /** Removes all files, because the machine is set up again. */
  wipe(): void {
    this.directories.clear();
  }

  private tear(inode: Inode): void {
    const { pending } = inode;
    if (pending.length > 0) {
      const kept = this.random.next() < 0.4 ? 0 : randomInt(this.random, 0, pending.length);
      const next = pending[kept];
      inode.settle(kept);
      if (next?.kind === 'write' && this.random.next() < 0.7) {
        this.tearWrite(inode, next.at, next.bytes);
      }
    }
    inode.pending = [];
    inode.cached.copyFrom(inode.durable);
  }

  /**
   * Where the file had content before, any sectors of the write may be missing. Beyond that, the write is too short, or
   * zero from a sector boundary on.
   */
  private tearWrite(inode: Inode, at: number, bytes: Uint8Array): void {
    this.torn += 1;
    const cut = randomInt(this.random, 0, bytes.length - 1);
    const { size } = inode.durable;
    if (at + cut < size) {
      const end = Math.min(size, at + bytes.length);
      for (let sector = at - (at % SECTOR_BYTES); sector < end; sector += SECTOR_BYTES) {
        const [from, to] = [Math.max(at, sector), Math.min(end, sector + SECTOR_BYTES)];
        if (this.random.next() < 0.5) {
          inode.durable.write(from, bytes.subarray(from - at, to - at));
        }
      }
      return;
    }
    if (this.random.next() < 0.5) {
      inode.durable.write(at, bytes.subarray(0, cut));
      return;
    }
    const boundary = Math.ceil((at + cut) / SECTOR_BYTES) * SECTOR_BYTES - at;
    const kept = Math.min(boundary, bytes.length);
    // Zeros appear only where the file grew. Existing sectors keep their content.
    const end = Math.max(inode.durable.size, at + bytes.length);
    inode.durable.write(at, bytes.subarray(0, kept));
    inode.durable.truncate(end);
  }

  // ---- calls of processes ----

  directory(path: string): Directory {
    let found = this.directories.get(path);
    if (found === undefined) {
      found = { durable: new Map(), cached: new Map(), pending: [] };
      this.directories.set(path, found);
    }
    return found;
  }

  find(path: string): Inode | undefined {
    return this.directory(dirname(path)).cached.get(path);
  }

  rename(path: string, change: NameChange): void {
    const directory = this.directory(dirname(path));
    change(directory.cached);
    directory.pending.push(change);
  }

  write(inode: Inode, at: number, bytes: Uint8Array): void {
    this.world.noteWritten(at, bytes);
    if (this.faults.full) {
      this.faultsMet += 1;
      const cut = randomInt(this.random, 0, bytes.length - 1);
      // The kernel does not stop within a block that the file already has.
      const taken = at + cut < inode.cached.size ? 0 : cut;
      inode.change({ kind: 'write', at, bytes: bytes.slice(0, taken) });
      throw diskError('ENOSPC', 'no space left on device');
    }
    inode.change({ kind: 'write', at, bytes });
  }

  syncTime(): number {
    const base = 0.2 + this.random.next() * 1.5;
    return base * this.faults.slowness * (this.random.next() < 0.02 ? 20 : 1);
  }

  /** After a failed sync, the content of the disk is unknown, and the cache claims that all is written. */
  finishSync(inode: Inode, count: number): void {
    if (!this.faults.failSync) {
      inode.settle(count);
      return;
    }
    this.faults.failSync = false;
    this.faultsMet += 1;
    const kept = randomInt(this.random, 0, count);
    inode.settle(kept);
    inode.pending.splice(0, count - kept);
    throw diskError('EIO', 'input/output error');
  }

  /** @param count how many changes of names were pending when the sync began */
  syncDirectory(path: string, count: number): void {
    const directory = this.directory(path);
    for (const change of directory.pending.splice(0, count)) {
      change(directory.durable);
    }
  }
}

class ProcessDisk implements Disk {
  private readonly disk: SimDisk;
  private readonly world: World;
  private readonly scope: Scope;

  constructor(disk: SimDisk, world: World, scope: Scope) {
    this.disk = disk;
    this.world = world;
    this.scope = scope;
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    await this.alive();
    let inode = this.disk.find(path);
    if (inode === undefined) {
      if (mode !== 'create' && mode !== 'log') {
        throw diskError('ENOENT', `no such file: ${path}`);
      }
      const made = new Inode();
      inode = made;
      this.disk.rename(path, (names) => names.set(path, made));
    } else if (mode === 'create' || mode === 'log') {
      inode.change({ kind: 'truncate', size: 0 });
    }
    return this.file(inode);
  }

  private file(inode: Inode): DiskFile {
    const write = async (parts: readonly Uint8Array[], position: number): Promise<void> => {
      await this.alive();
      this.disk.write(inode, position, Buffer.concat(parts));
    };
    const sync = (): Promise<void> => {
      const count = inode.pending.length;
      return this.later(() => this.disk.finishSync(inode, count));
    };
    return {
      write,
      writeDurably: async (parts, position) => {
        await write(parts, position);
        await sync();
      },
      read: async (position, length) => {
        await this.alive();
        return inode.cached.read(position, length);
      },
      size: async () => inode.cached.size,
      truncate: async (size) => {
        await this.alive();
        inode.change({ kind: 'truncate', size });
      },
      sync,
      close: async () => undefined,
    };
  }

  async list(directory: string): Promise<readonly string[]> {
    await this.alive();
    const start = directory.length + 1;
    return [...this.disk.directory(directory).cached.keys()].map((path) => path.slice(start)).sort();
  }

  async makeDirectory(path: string): Promise<void> {
    this.disk.directory(path);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.alive();
    const inode = this.disk.find(from);
    if (inode === undefined) {
      throw diskError('ENOENT', `no such file: ${from}`);
    }
    this.disk.rename(from, (names) => {
      names.delete(from);
      names.set(to, inode);
    });
  }

  async remove(path: string): Promise<void> {
    await this.alive();
    if (this.disk.find(path) !== undefined) {
      this.disk.rename(path, (names) => names.delete(path));
    }
  }

  syncDirectory(path: string): Promise<void> {
    const count = this.disk.directory(path).pending.length;
    return this.later(() => this.disk.syncDirectory(path, count));
  }

  /** A dead process waits for ever. */
  private alive(): Promise<void> {
    return this.scope.dead ? new Promise(() => undefined) : Promise.resolve();
  }

  private later(work: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      this.world.schedule(this.scope, this.disk.syncTime(), () => {
        try {
          work();
          resolve();
        } catch (error) {
          reject(error);
        }
      });
    });
  }
}

function diskError(code: string, message: string): Error {
  return Object.assign(new Error(`${code}: ${message}`), { code });
}
