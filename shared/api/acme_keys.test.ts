import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readDnsKeys } from './acme_keys.ts';

it('takes the lines of an env file and of a shell, and expands nothing', () => {
  const { keys = [] } = readDnsKeys('# Cloudflare\nexport CF_Token="a $b"\n\n CF_Zone_ID=c=d \nE=\'"\'\n');
  expect(Object.fromEntries(keys)).toEqual({ CF_Token: 'a $b', CF_Zone_ID: 'c=d', E: '"' });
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
    expect(readDnsKeys(line).problem).toBe('line 1 is not KEY=VALUE');
  },
);

it('reads back any value in quotes', () => {
  fc.assert(
    fc.property(
      fc.string({ minLength: 2 }),
      (value) => readDnsKeys(`KEY="${value}"`).keys?.get('KEY') === value,
    ),
    { seed: 71 },
  );
});
