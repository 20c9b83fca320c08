// Defects of what a member has on disk after a crash: the log, the vote, and promises based on them.
import { RaftState } from '../../../manager/raft/core/state.ts';
import type { InitialState } from '../../../manager/raft/core/types.ts';
import type { Disk, DiskFile } from '../../../manager/raft/storage/disk.ts';
import { RaftStorage, type StoredState } from '../../../manager/raft/storage/storage.ts';
import { Wal } from '../../../manager/raft/storage/wal.ts';
import { type Method, type Mutant, patch } from './mutant.ts';

/** Changes what a member finds on its disk at a restart. */
function afterLoad(change: (initial: InitialState) => InitialState): () => void {
  return patch(RaftStorage.prototype, 'load', (original) => {
    return async function load(this: RaftStorage) {
      const stored = (await Reflect.apply(original, this, [])) as StoredState | undefined;
      return stored === undefined ? undefined : { ...stored, initial: change(stored.initial) };
    } as Method;
  });
}

export const DISK_MUTANTS: readonly Mutant[] = [
  {
    name: 'skips the sync of the log',
    rules: ['no-fatal', 'leader-completeness'],
    seed: 4,
    breakIt: () =>
      patch(Wal.prototype, 'append', (original) => {
        return async function append(this: Wal, items: readonly unknown[]) {
          const file = Reflect.get(this, 'file') as DiskFile;
          Reflect.set(this, 'file', { ...file, writeDurably: file.write });
          await Reflect.apply(original, this, [items]);
          Reflect.set(this, 'file', file);
        } as Method;
      }),
  },
  {
    name: 'loses the tail of the log at a restart',
    rules: ['core-asserts', 'leader-completeness'],
    seed: 3,
    breakIt: () =>
      afterLoad((initial) => {
        const entries = initial.entries.slice(0, -2);
        const last = Math.max(entries.at(-1)?.index ?? 0, initial.snapshot.index);
        const commit = Math.min(initial.hardState.commit, last);
        return { ...initial, entries, hardState: { ...initial.hardState, commit } };
      }),
  },
  {
    name: 'forgets its vote at a restart',
    rules: ['election-safety', 'one-vote'],
    seed: 4,
    breakIt: () =>
      afterLoad((initial) => {
        const term = Math.max(initial.snapshot.term, initial.hardState.term - 1);
        return { ...initial, hardState: { ...initial.hardState, term, vote: 0 } };
      }),
  },
  {
    name: 'sends a promise before it is on disk',
    rules: ['core-asserts', 'leader-completeness'],
    seed: 12,
    breakIt: () =>
      patch(RaftState.prototype, 'promise', (original) => {
        return function promise(this: RaftState, to: number, ...rest: unknown[]) {
          return Reflect.apply(to === this.id ? original : this.send, this, [to, ...rest]);
        } as Method;
      }),
  },
  {
    name: 'builds on log records that a failed sync did not write',
    rules: ['no-fatal'],
    seed: 8,
    histories: { faultKinds: ['sync-fails', 'kill-manager', 'power-loss'] },
    breakIt: () =>
      patch(Wal.prototype, 'replaySegment', (original) => {
        return async function replaySegment(this: Wal, ...given: unknown[]) {
          const disk = Reflect.get(this, 'disk') as Disk;
          const open = async (...how: Parameters<Disk['open']>): Promise<DiskFile> => {
            return { ...(await disk.open(...how)), write: async () => undefined };
          };
          Reflect.set(this, 'disk', { open });
          try {
            return await Reflect.apply(original, this, given);
          } finally {
            Reflect.set(this, 'disk', disk);
          }
        } as unknown as Method;
      }),
  },
];
