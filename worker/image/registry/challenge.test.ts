import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseChallenges } from './challenge.ts';

function read(header: string): unknown {
  return parseChallenges(header).map(({ scheme, parameters }) => [scheme, Object.fromEntries(parameters)]);
}

describe('WWW-Authenticate', () => {
  it.each([
    ['Basic realm="a, b"', [['basic', { realm: 'a, b' }]]],
    [
      'Bearer realm="https://x/token",service=s,scope="repository:a:pull,push", Basic realm=x',
      [
        ['bearer', { realm: 'https://x/token', service: 's', scope: 'repository:a:pull,push' }],
        ['basic', { realm: 'x' }],
      ],
    ],
    [
      'Negotiate, NTLM TlRM==, BASIC REALM = "a\\"b"',
      [
        ['negotiate', {}],
        ['ntlm', {}],
        ['basic', { realm: 'a"b' }],
      ],
    ],
    ['Bearer realm="unfinished', [['bearer', { realm: 'unfinished' }]]],
    ['realm="of nobody"', []],
    ['', []],
  ])('%s', (header, challenges) => {
    expect(read(header)).toEqual(challenges);
  });

  it('is parsed with any valid names and values', async () => {
    const token = fc.stringMatching(/^[A-Za-z][A-Za-z0-9-]{0,9}$/).map((text) => text.toLowerCase());
    const value = fc.stringMatching(/^[\x20-\x7e]{0,20}$/);
    const challenge = fc.tuple(
      token,
      fc.uniqueArray(fc.tuple(token, value), { minLength: 1, maxLength: 4, selector: ([name]) => name }),
    );
    const written = fc.array(challenge, { maxLength: 5 });
    const space = fc.constantFrom('', ' ', '  ');
    await fc.assert(
      fc.property(written, space, (challenges, gap) => {
        const header = challenges
          .map(([scheme, parameters]) => {
            const pairs = parameters.map(
              ([name, text]) => `${name}${gap}=${gap}"${text.replace(/["\\]/g, '\\$&')}"`,
            );
            return `${scheme} ${pairs.join(`${gap},${gap}`)}`;
          })
          .join(`,${gap}`);
        expect(read(header)).toEqual(
          challenges.map(([scheme, parameters]) => [scheme, Object.fromEntries(parameters)]),
        );
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  it('does not hang the parser if it is hostile', async () => {
    await fc.assert(
      fc.property(fc.constantFrom('"', '\\', ' ', '=', 'a ', 'a="', 'a=b ', ',', 'a b='), (piece) => {
        expect(() => parseChallenges(piece.repeat((64 * 1024) / piece.length))).not.toThrow();
      }),
      { seed: 1, numRuns: 10 },
    );
  });
});
