import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { familiarName, parseNameIfValid } from '../../shared/image_reference.ts';
import { familiarImage } from './reference.ts';

const DIGEST = `sha256:${'0a'.repeat(32)}`;

describe('the image of a service in a list', () => {
  it.each([
    ['web', 'web'],
    ['web:1', 'web:1'],
    [`web:1@${DIGEST}`, 'web:1'],
    [`docker.io/library/web@${DIGEST}`, `web@${DIGEST}`],
    [`registry.example:5000/web:1@${DIGEST}`, 'registry.example:5000/web:1'],
    [DIGEST, DIGEST],
  ])('%s is shown as %s', (image, shown) => {
    expect(familiarImage(image)).toBe(shown);
  });

  it('has the same short name as in the daemon', async () => {
    const part = fc.constantFrom(
      'library',
      'docker.io',
      'index.docker.io',
      'localhost',
      'a.b:5000',
      'Host',
      'web',
    );
    const name = fc.array(part, { minLength: 1, maxLength: 4 }).map((parts) => `${parts.join('/')}:1`);
    await fc.assert(
      fc.property(name, (text) => {
        const reference = parseNameIfValid(text);
        if (reference !== undefined) {
          expect(familiarImage(text)).toBe(familiarName(reference));
        }
      }),
      { seed: 5, numRuns: 500 },
    );
  });
});
