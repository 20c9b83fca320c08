import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { backupTags, draftTags, partTags, readBackups } from './catalog.ts';
import type { Snapshot } from './restic.ts';
import { continuedBy, expired, heldOnlyBy, lastOfEarlierGenerations, type Retention } from './retention.ts';

const NO_PERIODS = { hourly: 0, daily: 0, weekly: 0, monthly: 0 };

interface Made {
  readonly series?: string;
  readonly isComplete?: boolean;
  readonly time?: number;
  readonly nodeId?: string;
  /** Empty: none. */
  readonly mark?: string;
  readonly name?: string;
  readonly count?: number;
}

/** Without a time, the clock runs backwards. */
function backup(number: number, made: Made = {}): Snapshot[] {
  const {
    series = 's',
    isComplete = true,
    time = 100 - number,
    nodeId = 'n',
    mark = '',
    name = 'data',
  } = made;
  const key = `${series}${number}`;
  const paths = new Map([[name, '/data']]);
  const marks = new Map(mark === '' ? [] : [[name, mark]]);
  const counts = new Map(made.count === undefined ? [] : [[name, made.count]]);
  return [
    { id: `draft ${key}`, tags: draftTags(series) },
    {
      id: `part ${key}`,
      tags: partTags(series, { key, kind: 'files', nodeId, paths, marks, counts, without: new Map() }),
    },
    { id: key, tags: backupTags({ clusterId: 'c', series, number, time, isComplete }, [key]) },
  ];
}

/** The backups that are left, oldest first, if each is followed by the removal of old ones. */
function left(history: readonly Made[], retention: Omit<Retention, 'series'>) {
  let snapshots: readonly Snapshot[] = [];
  for (const [index, made] of history.entries()) {
    snapshots = [...snapshots, ...backup(index + 1, made)];
    const gone = expired(snapshots, { ...retention, series: 's' });
    snapshots = snapshots.filter(({ id }) => !gone.includes(id));
  }
  return readBackups(snapshots).toSorted((a, b) => a.number - b.number);
}

it('only a complete backup pushes out another, and only of its own series', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean()), fc.integer({ min: 1, max: 4 }), (outcomes, keep) => {
      const foreign = [...backup(1, { series: 'other' }), { id: 'by hand', tags: [] }];
      let snapshots = foreign;
      const good: string[] = [];
      for (const [index, isComplete] of outcomes.entries()) {
        snapshots = [...snapshots, ...backup(index + 1, { isComplete })];
        const gone = expired(snapshots, { series: 's', keep });
        expect(gone.length > 0).toBe(isComplete);
        snapshots = snapshots.filter(({ id }) => !gone.includes(id));
        good.push(...(isComplete ? [`s${index + 1}`] : []));
      }
      const kept = readBackups(snapshots).filter(({ series, isComplete }) => series === 's' && isComplete);
      expect(kept.map(({ snapshotId }) => snapshotId)).toEqual(good.slice(-keep).toReversed());
      expect(snapshots).toEqual(expect.arrayContaining(foreign));
    }),
    { seed: 1 },
  );
});

it('a backup whose part is not in the repository is incomplete', () => {
  const snapshots = [...backup(1), ...backup(2)].filter(({ id }) => id !== 'part s2');
  expect(readBackups(snapshots).map(({ isComplete }) => isComplete)).toEqual([false, true]);
  expect(expired(snapshots, { series: 's', keep: 1 })).toEqual([]);
});

it('the last backup of each generation stays with its part, and no other old one', async () => {
  const made = fc.record({
    name: fc.constantFrom('a', 'b'),
    mark: fc.constantFrom('', 'x.1.n', 'x.2.n', 'y.1.n'),
    nodeId: fc.constantFrom('n', 'm'),
    isComplete: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(made), (earlier) => {
      const history = [...earlier, { name: 'c', mark: '', nodeId: 'n', isComplete: true }];
      const last = new Map(
        history.map(({ name, mark, nodeId }, index) => [`${name} ${mark || nodeId}`, index + 1]),
      );
      const kept = left(history, { keep: 1 });
      expect(kept.map(({ number }) => number)).toEqual([...last.values()].sort((a, b) => a - b));
      expect(kept.every(({ parts }) => parts.length === 1)).toBe(true);
    }),
    { seed: 1 },
  );
});

it.each([
  [{ hourly: 2 }, ['03-03T06', '03-03T18']],
  [{ daily: 3 }, ['03-01T18', '03-02T18', '03-03T18']],
  [{ weekly: 3 }, ['02-22T18', '03-01T18', '03-03T18']],
  [{ monthly: 12 }, ['01-31T18', '02-28T18', '03-03T18']],
  [{ daily: 2, monthly: 2 }, ['02-28T18', '03-02T18', '03-03T18']],
])('%j keeps the last backup of each period', (periods, times) => {
  const first = Date.parse('2026-01-25T06:00Z');
  const history = Array.from({ length: 76 }, (_, index) => ({ time: first + index * 12 * 3_600_000 }));
  const kept = left(history, { keep: 1, periods: { ...NO_PERIODS, ...periods } });
  expect(kept.map(({ time }) => new Date(time).toISOString().slice(5, 13))).toEqual(times);
});

it('a forgotten backup leaves the parts that another one holds', () => {
  const tags = backupTags({ clusterId: 'c', series: 's', number: 2, time: 0, isComplete: true }, ['s1']);
  const all = readBackups([...backup(1), { id: 's2', tags }]);
  expect(heldOnlyBy(all, all.slice(1))).toEqual(['s1']);
  expect(heldOnlyBy(all, all).toSorted()).toEqual(['part s1', 's1', 's2']);
});

it('a generation is earlier once a complete backup lacks it', () => {
  const history = [{ mark: 'x.1.n' }, { mark: 'x.2.n' }, { name: 'other', isComplete: false }];
  const all = readBackups(history.flatMap((made, index) => backup(index + 1, { ...made, time: index })));
  expect(lastOfEarlierGenerations(all).map(({ backup: { number } }) => number)).toEqual([1]);
});

it.each([
  ['counters that rise spare nothing', [1, 2, 2, 5], [4]],
  ['a backup with a higher counter than the home stays', [4, 9, 5], [2, 3]],
  ['it stays when the home has counted past it', [9, 5, 8, 12, 13], [1, 2, 5]],
  ['a node that goes back to 1.2.0 saves no counter, and that is no fall', [9, undefined, 10], [3]],
])('%s', (_title, counts, kept) => {
  const history = counts.map((count) => ({ mark: 'a.1.n', ...(count !== undefined && { count }) }));
  expect(left(history, { keep: 1 }).map(({ number }) => number)).toEqual(kept);
});

it('a move does not continue a backup with a higher counter, also after the store has forgotten the counter', () => {
  const backupOf = (number: number, mark: string, count: number) => {
    const [marks, counts, paths] = [new Map([['a', mark]]), new Map([['a', count]]), new Map([['a', '/a']])];
    const part = {
      snapshotId: '',
      key: '',
      kind: 'files',
      nodeId: 'n',
      marks,
      counts,
      paths,
      without: new Map(),
    } as const;
    return {
      snapshotId: '',
      clusterId: 'c',
      series: 's',
      number,
      time: number,
      isComplete: true,
      parts: [part],
    };
  };
  const old = backupOf(1, 'old', 9);
  const after = (count: number) => [{ name: 'a', mark: 'old', count }];
  expect([9, 5].map((count) => continuedBy(after(count), [old]))).toEqual([['old a'], []]);
  expect(continuedBy(after(0), [backupOf(2, 'new', 1), old])).toEqual([]);
});

it('a backup that is dated ahead is not the newest, and pushes out no real one', () => {
  const [day, future] = [86_400_000, 900 * 86_400_000];
  const snapshots = [1 * day, 2 * day, future, 3 * day].flatMap((time, at) => backup(at + 1, { time }));
  expect(readBackups(snapshots).map(({ number }) => number)).toEqual([4, 3, 2, 1]);
  const periods = { ...NO_PERIODS, daily: 2 };
  const gone = expired(snapshots, { series: 's', keep: 1, periods });
  expect(gone.filter((id) => /^s\d/.test(id))).toEqual(['s1']);
});
