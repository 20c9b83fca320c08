import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MOMENT_KINDS } from '../../../shared/api/overview.ts';
import { figure, moment } from '../../../test/support/history.ts';
import { fileOf, readFileName, readLines, writeLine } from './lines.ts';

const SEEDED = { seed: 1, numRuns: 300 };
const time = fc.integer({ min: 0, max: 4e12 });
const text = fc.string({ unit: 'binary' });
const level = fc.record(
  { Mean: fc.maxSafeNat(), Peak: fc.maxSafeNat(), Total: fc.maxSafeNat() },
  { requiredKeys: ['Mean', 'Peak'], noNullPrototype: true },
);
const entry = fc.oneof(
  fc
    .tuple(time, text, level, level)
    .map(([at, Of, NanoCPUs, DiskBytes]) => figure(at, { Of, NanoCPUs, DiskBytes })),
  fc
    .tuple(time, fc.constantFrom(...MOMENT_KINDS), text, fc.boolean())
    .map(([at, Kind, Text, Fault]) => moment(at, { Kind, Text, Fault, Deploy: true, Stack: Text })),
);
const entries = fc.array(entry, { minLength: 1, maxLength: 5 });

test('entries are read as they were written, from the file of their hour', async () => {
  await fc.assert(
    fc.property(entry, (one) => {
      expect([...readLines(writeLine(one))]).toEqual([one]);
      expect(readFileName(fileOf(one))?.hour).toBe(one.Time - (one.Time % 3_600_000));
    }),
    SEEDED,
  );
});

test('a damaged byte loses at most its own line, and changes no other', async () => {
  await fc.assert(
    fc.property(entries, fc.nat(), fc.nat(255), (written, at, byte) => {
      const bytes = Buffer.from(written.map(writeLine).join(''));
      bytes[at % bytes.length] = byte;
      const read = [...readLines(bytes.toString())];
      expect(read.length).toBeGreaterThanOrEqual(written.length - 1);
      expect(written).toEqual(expect.arrayContaining(read));
    }),
    SEEDED,
  );
});

test('a torn line does not harm the lines that are appended after it', async () => {
  await fc.assert(
    fc.property(entry, fc.nat(), entries, (torn, at, later) => {
      const line = writeLine(torn);
      const file = line.slice(0, at % (line.length - 1)) + later.map(writeLine).join('');
      expect([...readLines(file)]).toEqual(later);
    }),
    SEEDED,
  );
});

test.each(['../lock', '2027-01-02T14.figures/..', '2027-13-02T14.figures', '2027-01-02T14.other', ''])(
  '%j is no file of the history',
  (name) => {
    expect(readFileName(name)).toBeUndefined();
  },
);
