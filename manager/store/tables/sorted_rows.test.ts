import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { randomInt, seededRandom } from '../../../shared/random.ts';
import { RANKS, rankOfText, SortedRows } from './sorted_rows.ts';

test('a later text never has a lower rank', async () => {
  const text = fc.string({ unit: fc.constantFrom('\0', '0', 'z', '~', '\x7f', 'é', '\uffff'), maxLength: 6 });
  await fc.assert(
    fc.property(text, text, (one, other) => {
      const [first = '', second = ''] = [one, other].sort();
      expect(rankOfText(first)).toBeLessThanOrEqual(rankOfText(second));
      expect(rankOfText(second)).toBeLessThan(RANKS);
    }),
    { seed: 7, numRuns: 2_000 },
  );
});

test.each([
  ['ranks of their own', ''],
  ['few ranks', 'ab'],
  ['the highest rank', 'é'],
])('random changes keep the order of ids with %s', (_what, prefix) => {
  const random = seededRandom(42);
  const idOf = (row: number) => prefix + ((row * 7) % 6_001).toString(36).padStart(3, '0');
  const sorted = new SortedRows(Array.from({ length: 6_001 }, (_, row) => ({ id: idOf(row) })));
  const idsOf = (objects: Iterable<{ id: string }>) => Array.from(objects, ({ id }) => id);
  const model = new Set<string>();
  for (let step = 0; step < 20_000; step += 1) {
    const row = randomInt(random, 0, 6_000);
    const [id, rank] = [idOf(row), rankOfText(idOf(row))];
    const removes = random.next() < (step < 12_000 ? 0.3 : 0.8);
    sorted[removes ? 'remove' : 'add'](rank, row);
    model[removes ? 'delete' : 'add'](id);
    if (step % 2_500 === 0) {
      const ids = [...model].sort();
      expect(idsOf(sorted)).toEqual(ids);
      expect(idsOf(sorted.between())).toEqual(ids);
      expect(idsOf(sorted.between(rank, rank))).toEqual(ids.filter((one) => rankOfText(one) === rank));
      expect(idsOf([...sorted.copy(rank, id)].flat())).toEqual(ids.filter((one) => one >= id));
    }
  }
  for (let row = 0; row <= 6_000; row += 1) {
    sorted.remove(rankOfText(idOf(row)), row);
  }
  expect(sorted.isEmpty).toBe(true);
});

test.each([10, 5_000])('a copy of %i objects shows no later change', (count) => {
  const rows = Array.from({ length: count }, (_, row) => ({ id: String(row).padStart(4, '0') }));
  const before = [...rows];
  const sorted = new SortedRows(rows);
  for (const [row, { id }] of rows.entries()) {
    sorted.add(rankOfText(id), row);
  }
  const copy = sorted.copy(0, '');
  sorted.remove(rankOfText('0003'), 3);
  rows[3] = { id: 'other' };
  sorted.add(rankOfText('other'), 3);
  expect([...copy].flat()).toEqual(before);
});
