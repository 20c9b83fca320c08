import { expect, it } from 'vitest';
import { readImageFlags } from './image_flags.ts';

const read = (values: Record<string, string>) => readImageFlags(values, (message) => new Error(message));

it.each([
  [{}, { removes: 'replaceable', unusedMaxMs: 2_592_000_000, freeMinPercent: 10 }],
  [
    { 'image-gc-age': '1h30m', 'image-gc-free': '25' },
    { unusedMaxMs: 5_400_000, freeMinPercent: 25 },
  ],
  [
    { 'image-gc-age': '0s', 'image-gc': 'all' },
    { unusedMaxMs: Number.POSITIVE_INFINITY, removes: 'all' },
  ],
])('reads the disk policy %j', (values, policy) => {
  expect(read(values).diskPolicy).toMatchObject(policy);
});

it.each([
  ['image-gc', 'on'],
  ['image-gc-age', '30'],
  ['image-gc-free', '10GB'],
  ['image-names-from', ''],
])('refuses --%s %j', (flag, text) => {
  expect(() => read({ [flag]: text })).toThrow(`--${flag} takes`);
});
