import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatDomain, MAX_DOMAINS, readDomains } from './domain_label.ts';

const RUNS = { seed: 1, numRuns: 1_000 };

const written = (label: string) => readDomains(label).domains.map(formatDomain).join();

it.each([
  ['Shop.Example.COM.', 'shop.example.com'],
  ['Bücher.example/Api/v1/:080', 'xn--bcher-kva.example/Api/v1:80'],
  ['*.bücher.example', '*.xn--bcher-kva.example'],
  [' a.test/ ,\n localhost:1, A.test,', 'a.test,localhost:1'],
  ['', ''],
])('reads %j', (label, expected) => {
  expect(readDomains(label).problem).toBeUndefined();
  expect(written(label)).toBe(expected);
});

it.each([
  ['https://a.test', 'leave out https://'],
  ['a.test:80/api', 'the port comes last'],
  ['a.test b.test', 'with commas'],
  ['a.test:0', 'from 1 to 65535'],
  ['a.test:65536', 'from 1 to 65535'],
  ['a.test:1,a.test:2', 'two ports'],
  ['*.com', 'a wildcard'],
  ['a.*.test', 'a wildcard'],
  ['192.0.2.1', 'not an IP address'],
  ['[::1]', 'write HOST'],
  ['/api', 'write HOST'],
  ['a..test', 'each part'],
  ['a_b.test', 'each part'],
  ['ü@a.test', 'each part'],
  [`${'a'.repeat(64)}.test`, 'each part'],
  [`${'a.'.repeat(126)}test`, 'at most 253'],
  ['a.test/api/*', 'plain prefix'],
  ['a.test/a/../b', 'plain prefix'],
  ['a.test/a?b', 'plain prefix'],
  [`a.test/${'a'.repeat(255)}`, 'at most 255'],
  ['a'.repeat(100_000), 'too long'],
  ['a.test,'.repeat(MAX_DOMAINS + 1), 'at most 1000'],
])('refuses mistake %#', (label, advice) => {
  expect(readDomains(label)).toEqual({ domains: [], problem: expect.stringContaining(advice) });
});

it('reads every domain in any case, with or without a last dot and slash', async () => {
  const domains = fc.record({
    host: fc.domain(),
    path: fc.stringMatching(/^(\/\w{1,9}){0,3}$/),
    port: fc.nat(65_535),
  });
  await fc.assert(
    fc.property(domains, (domain) => {
      const loud = { ...domain, host: `${domain.host.toUpperCase()}.`, path: `${domain.path}/` };
      expect(readDomains([domain, loud].map(formatDomain).join()).domains).toEqual([domain]);
    }),
    RUNS,
  );
});

it('accepts only plain names, and reads its own form unchanged', async () => {
  const piece = fc.oneof(
    { weight: 5, arbitrary: fc.constantFrom('a', 'B', '.test', 'ß', '。', '*.', '/p', ':8', ',') },
    fc.nat(0xffff).map((code) => String.fromCharCode(code)),
    fc.nat(0x7f).map((code) => String.fromCharCode(code)),
  );
  await fc.assert(
    fc.property(fc.string({ unit: piece, maxLength: 6 }), (label) => {
      expect(written(label)).toMatch(/^[\w.*/:,~@+=-]*$/);
      expect(written(written(label))).toBe(written(label));
    }),
    RUNS,
  );
});
