import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { systemRandom } from '../../shared/random.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { Snapshotter } from './snapshotter.ts';
import { realDisk } from './storage/disk.ts';
import { openDataKey } from './storage/key.ts';
import { RaftStorage } from './storage/storage.ts';
import { ListMachine } from './test/cluster.ts';

const MEMBERS = [{ raftId: 1, nodeId: 'node-1', address: '10.0.0.1:2377', learner: false }];
const EVERY_ENTRIES = 1_000;

/** The only member of a group. While `full` is set, its disk takes the log but no snapshots. */
class Member {
  full = false;
  /** When each snapshot was tried, in seconds since the start. */
  readonly tries: number[] = [];
  /** The indexes of the written snapshots. */
  readonly written: number[] = [];
  readonly clock = new VirtualClock(0);
  settings = { snapshotEveryEntries: EVERY_ENTRIES, keepEntries: 0, keepSnapshots: 0 };
  private index = EVERY_ENTRIES - 1;
  private readonly storage: RaftStorage;
  private readonly snapshotter: Snapshotter;

  constructor(directory: string, dataKey: Uint8Array) {
    const disk: typeof realDisk = {
      ...realDisk,
      open: (path, mode) =>
        this.full && path.endsWith('.tmp') ? Promise.reject(new Error('ENOSPC')) : realDisk.open(path, mode),
    };
    this.storage = new RaftStorage({ disk, random: systemRandom }, { directory, dataKey });
    const state = new ListMachine();
    this.snapshotter = new Snapshotter(
      {
        clock: this.clock,
        log: silentLogger,
        storage: this.storage,
        stateMachine: {
          apply: (entry) => state.apply(entry),
          restore: (index, chunks) => state.restore(index, chunks),
          snapshot: () => {
            this.tries.push(this.clock.monotonic() / 1_000);
            return state.snapshot();
          },
        },
        breathe: async () => undefined,
        tailStart: (index) => index,
        compact: ({ index }) => void this.written.push(index),
      },
      () => this.settings,
    );
  }

  async open(): Promise<void> {
    await this.storage.load();
    await this.storage.create(1, MEMBERS);
  }

  close(): Promise<void> {
    return this.storage.close();
  }

  /** Applies one more entry. Resolves when the snapshot that it caused, if any, has ended. */
  async apply(): Promise<void> {
    this.index += 1;
    const core = { termAt: () => 1, members: () => MEMBERS };
    this.snapshotter.progress(core, this.index, Number.POSITIVE_INFINITY);
    await this.snapshotter.stop();
  }

  /** Applies an entry each second. */
  async live(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 1) {
      await this.apply();
      await this.clock.advance(1_000);
    }
  }
}

let directory: string;
let member: Member;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skt-snapshotter-'));
  member = new Member(directory, await openDataKey(realDisk, systemRandom, directory));
  await member.open();
});

afterEach(async () => {
  await member.close();
  await rm(directory, { recursive: true, force: true });
});

it('a failed snapshot is tried again soon, not after thousands of entries', async () => {
  member.full = true;
  await member.apply();
  member.full = false;
  await member.live(20);
  expect(member.tries).toEqual([0, 1]);
  expect(member.written).toEqual([EVERY_ENTRIES + 2]);
});

it('retries become rarer while the disk stays full, down to one a minute', async () => {
  member.full = true;
  await member.live(250);
  expect(member.tries).toEqual([0, 1, 3, 7, 15, 31, 63, 123, 183, 243]);
  expect(member.written).toEqual([]);
});

it('new settings of the cluster apply to the next snapshot', async () => {
  await member.apply();
  member.settings = { snapshotEveryEntries: 2, keepEntries: 0, keepSnapshots: 1 };
  await member.live(6);
  expect(member.written).toEqual([0, 2, 4, 6].map((more) => EVERY_ENTRIES + more));
  expect(await readdir(join(directory, 'snap'))).toHaveLength(2);
});
