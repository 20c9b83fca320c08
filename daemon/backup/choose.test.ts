import { expect, it } from 'vitest';
import type { Backup } from '../../worker/backup/catalog.ts';
import { backupsUpTo, earlierBackup, lastPart, ownPart } from './choose.ts';
import { otherSeriesOf } from './series.ts';

function backup(clusterId: string, time: number, ...nodes: readonly string[]): Backup {
  const paths = new Map([['data', '/data']]);
  const parts = nodes.map(
    (nodeId) =>
      ({
        snapshotId: '',
        key: '',
        kind: 'files',
        marks: new Map(),
        without: new Map(),
        nodeId,
        paths,
      }) as const,
  );
  return {
    snapshotId: `${clusterId}${time}`,
    clusterId,
    series: '',
    number: 0,
    time,
    isComplete: true,
    parts,
  };
}

const ALL = [backup('new', 3500, 'n3'), backup('old', 2500, 'n1'), backup('old', 1500, 'n1', 'n2')];
const NOW = { backup: '', at: undefined };

it("another cluster's backup is restored only by its id", () => {
  expect(backupsUpTo(ALL, NOW, 'old')).toEqual(ALL.slice(1));
  expect(() => backupsUpTo(ALL, NOW, '')).toThrow('several clusters');
  expect(backupsUpTo(ALL, { ...NOW, backup: 'old1' }, 'new')).toEqual(ALL.slice(2));
});

it('a time chooses the backup that is listed with it, and no later one', () => {
  expect(backupsUpTo(ALL, { ...NOW, at: 1000 }, 'old')).toEqual(ALL.slice(2));
  expect(() => backupsUpTo(ALL, { ...NOW, at: 0 }, 'old')).toThrow('no backup');
});

it('a time before all backups is told the oldest one', () => {
  expect(() => backupsUpTo(ALL, { ...NOW, at: 0 }, 'old')).toThrow(
    /from that time or before.*\. The oldest is old1\w* of 1970-01-01T00:00:01Z$/,
  );
  expect(() => backupsUpTo([], { ...NOW, at: 0 }, 'old')).toThrow(/from that time or before$/);
});

it('a lost home does not get the data of another home of that name', () => {
  const found = lastPart(ALL.slice(1), { name: 'data', from: 'n2', otherHomes: ['n1'] });
  expect(found).toMatchObject({ backup: { time: 1500 }, part: { nodeId: 'n2' } });
});

it('a home that has gone back to earlier files gets their backup, and not a newer one of other data', () => {
  const marked = (time: number, mark: string): Backup => {
    const one = backup('c', time, 'n1');
    return { ...one, parts: one.parts.map((part) => ({ ...part, marks: new Map([['data', mark]]) })) };
  };
  const all = [marked(2000, 'empty'), marked(1000, 'rows')];
  const timeFor = (...marks: string[]) =>
    ownPart(all, { name: 'data', from: 'n1', otherHomes: [], marks })?.backup.time;
  expect([timeFor('now', 'rows'), timeFor('now')]).toEqual([1000, 2000]);
});

it('a restore of the newest data names the last backup of the data before it', () => {
  const all = [backup('c', 4, 'n2'), backup('c', 3, 'n2'), backup('c', 2, 'n1'), backup('c', 1, 'n1')];
  const data = { name: 'data', otherHomes: [] };
  expect(earlierBackup(all, NOW, data)?.time).toBe(2);
  expect(earlierBackup(all.slice(0, 2), NOW, data)).toBeUndefined();
  expect(earlierBackup(all, NOW, { ...data, otherHomes: ['n1'] })).toBeUndefined();
  expect(earlierBackup(all, { ...NOW, backup: 'c4' }, data)).toBeUndefined();
});

const ofSeries = (series: string, seriesAt: number, time: number) => ({
  ...backup('c', time),
  series,
  seriesAt,
});
const [BEFORE, REAL] = [ofSeries('real', 1, 1000), ofSeries('real', 1, 3000)];
const DRILL = ofSeries('drill', 2000, 4000);

it('a restore asks if the newest backup is of a copy that ran beside its original', () => {
  expect(() => backupsUpTo([DRILL, REAL], NOW, '')).toThrow(/side by side.*c4000.*c3000/);
  expect(backupsUpTo([DRILL, REAL, BEFORE], { backup: 'c4000' }, '')).toEqual([DRILL, BEFORE]);
  expect(backupsUpTo([DRILL, BEFORE], NOW, '')).toEqual([DRILL, BEFORE]);
});

it('the original never gets the backups of a drill', () => {
  const last = ofSeries('real', 1, 5000);
  expect(backupsUpTo([last, DRILL, REAL], NOW, '')).toEqual([last, REAL]);
  expect(backupsUpTo([DRILL, REAL], NOW, 'c', { series: 'real' })).toEqual([REAL]);
});

it('a restored cluster keeps to the backup that a person chose, until they name another moment', () => {
  const own = { series: 'new', restoredFrom: { id: 'c1000', time: 1000 } };
  expect(backupsUpTo([REAL, BEFORE], NOW, 'c', own)).toEqual([BEFORE]);
  expect(backupsUpTo([REAL, BEFORE], { ...NOW, at: 9000 }, 'c', own)).toEqual([REAL, BEFORE]);
});

it('a cluster tells its original, its copy and its former self apart', () => {
  const kinds = (all: readonly Backup[], own: Backup) => [...otherSeriesOf(all, 'c', own, 9000).values()];
  expect(kinds([DRILL, REAL, BEFORE], DRILL)).toEqual(['original', 'original']);
  expect(kinds([DRILL, REAL, BEFORE], REAL)).toEqual(['copy']);
  expect(kinds([DRILL, BEFORE, ...ALL], DRILL)).toEqual(['former']);
});
