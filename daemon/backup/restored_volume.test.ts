import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  backupTags,
  type Part,
  partTags,
  readBackups,
  type SavedVolume,
} from '../../worker/backup/catalog.ts';
import { differences, fetchOf } from './restored_volume.ts';

const DATA = { name: 'data', from: '', wasLost: false, otherHomes: [], labels: {}, options: {} };
const SAVED = { labels: { team: 'a', 'com.docker.stack.namespace': 's' }, size: '2m', fileSystem: '' };

/** As it comes back from the repository, where restic splits tags at commas. */
function partWith(volume?: SavedVolume, without: readonly string[] = []): Part {
  const tags = partTags('series', {
    key: 'key',
    kind: 'files',
    nodeId: 'n1',
    paths: new Map([['data', '/d']]),
    marks: new Map(),
    without: new Map([['data', without]]),
    volumes: new Map(volume && [['data', volume]]),
  });
  const backup = { clusterId: 'c', series: 'series', number: 1, time: 1, isComplete: true };
  const [read] = readBackups([
    { id: 'part', tags: tags.join().split(',') },
    { id: 'state', tags: backupTags(backup, ['key']) },
  ]);
  return read?.parts[0] ?? expect.fail('no part');
}

it('a backup keeps any labels', async () => {
  const text = fc.string({ unit: 'grapheme' });
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, text)), (pairs) => {
      const volume = { ...SAVED, labels: Object.fromEntries(pairs) };
      expect(partWith(volume).volumes?.get('data')).toEqual(volume);
    }),
    { seed: 1 },
  );
});

it('a volume gets its saved labels and limit, unless its service asks for others', () => {
  expect(fetchOf({ ...DATA, labels: { team: 'b' } }, partWith(SAVED), '')).toMatchObject({
    labels: { ...SAVED.labels, team: 'b' },
    options: { size: '2m' },
  });
  expect(differences(DATA, partWith(SAVED), '')).toEqual([]);
});

it('a copy under another name belongs to no stack', () => {
  expect(fetchOf(DATA, partWith(SAVED), 'copy').labels).toEqual({ team: 'a' });
});

it.each([
  [partWith(), '', 'does not have the labels'],
  [partWith(SAVED), 'copy', 'limited to 2m'],
  [partWith({ ...SAVED, fileSystem: 'ext4' }), '', 'its own file system (ext4)'],
  [partWith(SAVED, ['cache']), '', 'lacks it: cache'],
  [{ ...partWith(), kind: 'dump' as const }, 'copy', 'has only the file dump'],
])('a restore says what differs (%#)', (part, as, words) => {
  expect(differences(DATA, part, as)).toEqual([expect.stringContaining(words)]);
});
