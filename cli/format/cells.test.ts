import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { cellsOf, fitted, printable, wrapped } from './cells.ts';

const texts = fc.string({
  unit: fc.constantFrom('a', 'é', '漢', '🙂', ' ', '\n', '\u001b', '\u009b'),
  maxLength: 60,
  size: 'max',
});

it('any text fits its cells, loses no letter when wrapped, and cannot steer the terminal', async () => {
  await fc.assert(
    fc.property(texts, fc.integer({ min: 2, max: 30 }), (text, width) => {
      const lines = wrapped(text, width);
      expect(cellsOf(fitted(text, width))).toBe(width);
      expect(Math.max(...lines.map(cellsOf))).toBeLessThanOrEqual(width);
      expect(lines.join('').replaceAll(' ', '')).toBe(printable(text).replaceAll(' ', ''));
      expect(fitted(text, width) + lines.join('')).not.toMatch(/\p{Cc}/u);
    }),
    { seed: 1 },
  );
});
