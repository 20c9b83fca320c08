import * as fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import {
  familiarName,
  fullName,
  isImageId,
  parseName,
  parseReference,
  type Reference,
  withTagOrDigest,
} from './image_reference.ts';

const HEX = '0a'.repeat(32);
const DIGEST = `sha256:${HEX}`;

describe('an image name', () => {
  test.each([
    ['web', 'docker.io/library/web:latest', 'web:latest'],
    ['web:2', 'docker.io/library/web:2', 'web:2'],
    ['docker.io/web', 'docker.io/library/web:latest', 'web:latest'],
    ['index.docker.io/web', 'docker.io/library/web:latest', 'web:latest'],
    ['docker.io/library/web', 'docker.io/library/web:latest', 'web:latest'],
    ['library/web', 'docker.io/library/web:latest', 'web:latest'],
    ['team/web', 'docker.io/team/web:latest', 'team/web:latest'],
    ['library/team/web', 'docker.io/library/team/web:latest', 'library/team/web:latest'],
    ['localhost/web', 'localhost/web:latest', 'localhost/web:latest'],
    ['localhost:5000', 'docker.io/library/localhost:5000', 'localhost:5000'],
    ['registry.example:5000/a/b:tag', 'registry.example:5000/a/b:tag', 'registry.example:5000/a/b:tag'],
    ['[fd00::1]:5000/a', '[fd00::1]:5000/a:latest', '[fd00::1]:5000/a:latest'],
    ['Registry/web', 'Registry/web:latest', 'Registry/web:latest'],
    ['docker.io/example.com/web', 'docker.io/example.com/web:latest', 'docker.io/example.com/web:latest'],
    [`web@${DIGEST}`, `docker.io/library/web@${DIGEST}`, `web@${DIGEST}`],
    [`web:1@${DIGEST}`, `docker.io/library/web:1@${DIGEST}`, `web:1@${DIGEST}`],
  ])('%s is stored as %s and shown as %s', (text, full, familiar) => {
    const reference = parseReference(text);
    expect([fullName(reference), familiarName(reference)]).toEqual([full, familiar]);
  });

  test.each([
    ['', 'the name is empty'],
    [':1', 'the name is empty'],
    ['Web', 'repository name must be lowercase'],
    ['docker.io/Web', 'repository name must be lowercase'],
    ['web:', 'a tag has'],
    ['web:-x', 'a tag has'],
    [`web:${'a'.repeat(129)}`, 'a tag has'],
    ['web@sha256:12', 'a digest is'],
    [`web@sha512:${HEX}${HEX}`, 'a digest is'],
    ['a//b', 'a repository name has'],
    ['/a', 'a repository name has'],
    [' web', 'a repository name has'],
    ['web\n', 'a repository name has'],
    ['a b', 'a repository name has'],
    ['a..b/web', 'is not a registry'],
    ['user:secret@host.example/web', 'a digest is'],
    ['a'.repeat(256), 'must not be more than 255 characters'],
    ['a'.repeat(2_000), 'it is longer than'],
    [HEX, 'the form of an image id'],
    [DIGEST, 'the form of an image id'],
  ])('%j is refused with the reason', (text, why) => {
    expect(() => parseReference(text)).toThrow(/^invalid reference format: /);
    expect(() => parseReference(text)).toThrow(why);
  });

  test.each([
    ['dashes', `${'a-'.repeat(511)}!`],
    ['underscores', `${'a_'.repeat(511)}!`],
    ['slashes', `${'a/'.repeat(511)}!`],
    ['dots', `${'a.'.repeat(511)}!`],
    ['a registry of dashes', `${'a-'.repeat(500)}!.b/web`],
  ])('of hostile %s does not hold the process', (_what, text) => {
    expect(() => parseReference(text)).toThrow('invalid reference format');
  });

  it('takes the tag or digest that a query has beside it', () => {
    const combined = (name: string, tag: string) => fullName(withTagOrDigest(parseName(name), tag));
    expect(combined('web:1', '2')).toBe('docker.io/library/web:2');
    expect(combined('docker.io/web', DIGEST)).toBe(`docker.io/library/web@${DIGEST}`);
    expect(combined('web', '')).toBe('docker.io/library/web');
    expect(() => combined('web', 'a/b')).toThrow('invalid reference format');
  });

  it('is no image id, and an image id is no name', () => {
    expect([HEX, DIGEST, 'web', HEX.slice(1)].map(isImageId)).toEqual([true, true, false, false]);
  });
});

/** Few letters, so that special names such as `library` and `docker.io` meet by chance. */
const part = fc.oneof(
  fc.constantFrom('library', 'localhost', 'sha256', 'a.b', 'docker.io', 'index.docker.io', HEX),
  fc.stringMatching(/^[a-z0-9]{1,3}(?:(?:\.|_|__|-{1,2})[a-z0-9]{1,2}){0,2}$/),
);
const path = fc.array(part, { minLength: 1, maxLength: 3 }).map((parts) => parts.join('/'));
const registry = fc.constantFrom(
  '',
  'docker.io/',
  'index.docker.io/',
  'localhost/',
  'a.b:5000/',
  '[::1]/',
  'Host/',
);
const ending = fc.constantFrom('', ':1', ':latest', `@${DIGEST}`, `:1@${DIGEST}`);
const name = fc.tuple(registry, path, ending).map((parts) => parts.join(''));

function parsed(text: string): Reference | undefined {
  try {
    return parseReference(text);
  } catch {
    return undefined;
  }
}

describe('every image name', () => {
  it('parses back to the same reference from its full and its familiar form', async () => {
    let accepted = 0;
    await fc.assert(
      fc.property(name, (text) => {
        const reference = parsed(text);
        if (reference !== undefined) {
          accepted += 1;
          expect(parseReference(fullName(reference))).toEqual(reference);
          expect(parseReference(familiarName(reference))).toEqual(reference);
          expect(familiarName(reference).length).toBeLessThanOrEqual(fullName(reference).length);
        }
      }),
      { seed: 11, numRuns: 500 },
    );
    expect(accepted).toBeGreaterThan(250);
  });

  it('of Docker Hub has one full form, however the registry is written', async () => {
    await fc.assert(
      fc.property(path, ending, (repository, end) => {
        const forms = [`docker.io/${repository}${end}`, `index.docker.io/${repository}${end}`];
        if (!repository.includes('/')) {
          forms.push(
            `${repository}${end}`,
            `library/${repository}${end}`,
            `docker.io/library/${repository}${end}`,
          );
        }
        const full = forms.map(parsed).map((reference) => reference && fullName(reference));
        expect(new Set(full).size).toBe(1);
      }),
      { seed: 12, numRuns: 300 },
    );
  });
});
