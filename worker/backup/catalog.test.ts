import fc from 'fast-check';
import { expect, it } from 'vitest';
import { backupTags, draftTags, expired, partTags, readBackups } from './catalog.ts';
import type { Snapshot } from './restic.ts';

const readyNodes = new Set(['n']);

/** With a clock that runs backwards. */
function backup(
  series: string,
  number: number,
  isComplete: boolean,
  paths = new Map([['data', '/data']]),
): Snapshot[] {
  const key = `${series}${number}`;
  return [
    { id: `draft ${key}`, tags: draftTags(series) },
    { id: `part ${key}`, tags: partTags(series, { key, kind: 'files', nodeId: 'n', paths }) },
    { id: key, tags: backupTags({ clusterId: 'c', series, number, time: 100 - number, isComplete }, [key]) },
  ];
}

it('any name and path survives in tags', () => {
  const text = fc.string({ unit: fc.constantFrom(...'a/,=% \n2Cé'), minLength: 1 });
  fc.assert(
    fc.property(fc.array(fc.tuple(text, text)), (pairs) => {
      const snapshots = backup('s', 1, true, new Map(pairs));
      expect(snapshots.flatMap(({ tags }) => tags).join('')).not.toMatch(/[,\s]/);
      expect(readBackups(snapshots)[0]?.parts[0]?.paths).toEqual(new Map(pairs));
    }),
    { seed: 1 },
  );
});

it('only a complete backup pushes out another, and only of its own series', () => {
  fc.assert(
    fc.property(fc.array(fc.boolean()), fc.integer({ min: 1, max: 4 }), (outcomes, keep) => {
      const foreign = [...backup('other', 1, true), { id: 'by hand', tags: [] }];
      let snapshots = foreign;
      const good: string[] = [];
      for (const [index, isComplete] of outcomes.entries()) {
        snapshots = [...snapshots, ...backup('s', index + 1, isComplete)];
        const gone = expired(snapshots, { series: 's', keep, readyNodes }).snapshotIds;
        expect(gone.length > 0).toBe(isComplete);
        snapshots = snapshots.filter(({ id }) => !gone.includes(id));
        good.push(...(isComplete ? [`s${index + 1}`] : []));
      }
      const left = readBackups(snapshots).filter(({ series, isComplete }) => series === 's' && isComplete);
      expect(left.map(({ snapshotId }) => snapshotId)).toEqual(good.slice(-keep));
      expect(snapshots).toEqual(expect.arrayContaining(foreign));
    }),
    { seed: 1 },
  );
});

it('a backup whose part is not in the repository is incomplete', () => {
  const snapshots = [...backup('s', 1, true), ...backup('s', 2, true)].filter(({ id }) => id !== 'part s2');
  expect(readBackups(snapshots).map(({ isComplete }) => isComplete)).toEqual([true, false]);
  expect(expired(snapshots, { series: 's', keep: 1, readyNodes }).snapshotIds).toEqual([]);
});
