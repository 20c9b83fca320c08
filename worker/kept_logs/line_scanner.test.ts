import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { linePattern } from '../../shared/logging/line_pattern.ts';
import { LineScanner } from './line_scanner.ts';
import { piece } from './test/node_bed.ts';

it('the search for words finds the lines that a test of every line finds', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', 'A', ' ', 'P', 'é', 'stdout'), maxLength: 6 });
  const line = fc.oneof(
    {
      weight: 20,
      arbitrary: fc
        .tuple(fc.nat(9), text, fc.constantFrom('F', 'F', 'P'), fc.constantFrom('stdout', 'stderr'))
        .map((parts) => piece(...parts)),
    },
    { weight: 1, arbitrary: fc.constantFrom('\nend of run\n', 'ab P damage\n') },
  );
  const chunks = fc.array(fc.array(line).map((lines) => Buffer.from(lines.join(''))));
  const patterns = fc.constantFrom('ab', '(?i)ba', 'aé|bP', '^a b+$', 'stdout', ' P ');
  await fc.assert(
    fc.property(chunks, patterns, (log, source) => {
      const { required, matches } = linePattern(source);
      const found = (scanner: LineScanner) =>
        [...log.flatMap((chunk) => scanner.add(chunk)), ...scanner.parser.end()].filter(({ data }) =>
          matches(String(data)),
        );
      expect(required).toBeDefined();
      expect(found(new LineScanner(required))).toEqual(found(new LineScanner(undefined)));
    }),
    { seed: 70, numRuns: 300 },
  );
});
