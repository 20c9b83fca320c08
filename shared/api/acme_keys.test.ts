// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the files have variables
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { doubtsAboutDnsKeys, readDnsKeys, storedDnsKeys } from './acme_keys.ts';

const keysOf = (file: string) => Object.fromEntries(storedDnsKeys(readDnsKeys(file).stored ?? ''));

it('takes the lines of an env file and of a shell, and expands nothing', () => {
  const keys = keysOf('# Cloudflare\nexport CF_Token="a $b"\n\n CF_Zone_ID=c=d \nE=\'"\'\n');
  expect(keys).toEqual({ CF_Token: 'a $b', CF_Zone_ID: 'c=d', E: '"' });
});

it.each(['PATH', 'LD_PRELOAD', 'BASH_ENV', 'NODE_OPTIONS', 'PYTHONPATH', 'HOME', 'DEBUG', '_hook'])(
  'refuses %s',
  (name) => {
    expect(readDnsKeys(`A=b\n${name}=c`).problem).toContain(`line 2 sets ${name}`);
  },
);

it.each(['c2VjcmV0', 'c2VjcmV0cw==', 'A=', 'A B=c', 'A=b\0'])(
  'refuses the line %j without repeating it',
  (line) => {
    expect(readDnsKeys(line).problem).toBe('line 1 is not NAME=value, or has an empty value');
  },
);

it.each([
  ['export A="abc" # may edit "the" zone', 'abc'],
  ["A='abc'\t#note", 'abc'],
  ['A = abc # note', 'abc'],
  ['A: "a b"\r\n', 'a b'],
  ['A=pa$word#1', 'pa$word#1'],
  ['A=a$$b\\n', 'a$$b\\n'],
  ["A='a\\'", 'a\\'],
  ['A="a"b"', 'a"b'],
  ["A='${B} #1'", '${B} #1'],
])('reads %j as %j', (file, A) => {
  expect(keysOf(file)).toEqual({ A });
  expect(doubtsAboutDnsKeys(file)).toEqual([]);
});

it.each([
  ['TOKEN=a${sesame}', 'a${sesame}', 'has a $'],
  ['TOKEN="${sesame}"', '${sesame}', 'has a $'],
  ['TOKEN="sesame\\b"', 'sesame\\b', 'a backslash'],
  ['TOKEN="sesame\\"s"', 'sesame\\"s', 'a backslash'],
  ['TOKEN= sesame', ' sesame', 'a blank'],
  ['TOKEN="sesame', '"sesame', 'closing quote'],
  ["TOKEN='a'sesame", "'a'sesame", 'goes on after it'],
])('reads %j as 1.2.0 did, with a warning that names only the key', (line, TOKEN, cause) => {
  expect(keysOf(line)).toEqual({ TOKEN });
  // The second line makes the leader store another form.
  expect(keysOf(`${line}\nB = c`)).toEqual({ TOKEN, B: 'c' });
  expect(doubtsAboutDnsKeys(line)).toEqual([expect.stringMatching(/^(?!.*sesame)line 1 .* TOKEN is taken/)]);
  expect(doubtsAboutDnsKeys(line)[0]).toContain(cause);
});

it.each([
  ['A=sesame # note', 'has a #'],
  ['A=sesame\t#note', 'has a #'],
  ['A= # sesame', 'has a #'],
  ['A = ${sesame}', 'has a $'],
  ['A= "sesame"', 'outside its quotes'],
  ['A="sesame"#note', 'outside its quotes'],
  ['A="sesame\\"s" # of "the zone"', 'outside its quotes'],
  ['A=“sesame”', 'curly quotes'],
  ['A="sesame # note', 'closing quote'],
  ['A="sesame";', 'goes on after it'],
  ['A="sesame" B="c"', 'goes on after it'],
])('refuses %j, which could mean two values', (file, cause) => {
  expect(readDnsKeys(file).problem).toContain(cause);
  expect(readDnsKeys(file).problem).not.toContain('sesame');
});

it('a file that 1.2.0 has stored keeps its meaning', () => {
  expect([...storedDnsKeys('# note\nexport A=a #1\r\nB="b\\n"').values()]).toEqual(['a #1', 'b\\n']);
});

it('a line of 1.2.0 keeps its value or is refused, unless a comment follows its quotes', async () => {
  const value = fc.string({ unit: fc.constantFrom(...'ab "\'\\$#{}=:'), minLength: 1 });
  await fc.assert(
    fc.property(value, (written) => {
      fc.pre(!/^["'].*["']\s+#/.test(written));
      expect([undefined, storedDnsKeys(`A=${written}`).get('A')]).toContain(keysOf(`A=${written}`)['A']);
    }),
    { seed: 71, numRuns: 3_000 },
  );
});

it('reads back any value in single quotes', async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^[ -&(-~]{2,}$/), (value) => keysOf(`KEY='${value}'`)['KEY'] === value),
    { seed: 71 },
  );
});
