import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { logDriverMistake, parseLogSize, withNodeDefault } from './log_driver.ts';
import { showLogAddress, syslogAddress } from './log_server.ts';

describe('log options', () => {
  it.each([
    ['', { 'max-size': '1.5m', 'max-file': '3', compress: 'true', mode: 'blocking' }],
    [
      'json-file',
      { 'max-size': '-1', labels: 'a,b', env: 'X', 'labels-regex': '(?i)^com\\.', tag: '{{.Name}}/{{.ID}}' },
    ],
    ['local', { 'max-size': '10k' }],
    [
      'journald',
      { mode: 'non-blocking', 'max-buffer-size': '4m', tag: '{{index .ContainerLabels "a" | lower}}' },
    ],
    ['fluentd', { 'fluentd-address': '[::1]', 'fluentd-retry-wait': '1m0.5s' }],
    ['none', { anything: 'x' }],
  ])('%s %j fit', (name, options) => {
    expect(logDriverMistake({ name, options })).toBeUndefined();
  });

  it.each([
    [
      'json-file',
      { 'max-sise': '1m' },
      "unknown log opt 'max-sise' for json-file log driver: known are max-size,",
    ],
    ['local', { labels: 'a' }, "unknown log opt 'labels' for local log driver"],
    ['', { constructor: 'x' }, "unknown log opt 'constructor'"],
    ['', { 'max-size': '0' }, 'max-size=0: write a size such as 10m'],
    ['', { 'max-file': '0' }, 'max-file=0: write a number from 1 to 100'],
    ['', { compress: 'yes' }, 'write true or false'],
    ['', { 'env-regex': '(' }, 'error parsing regexp: missing closing )'],
    ['', { tag: '{{.Nam}}' }, 'there is no .Nam. Known are .ID'],
    ['', { mode: 'fast' }, 'write one of blocking, non-blocking'],
    ['', { 'max-buffer-size': '1m' }, 'needs mode=non-blocking'],
    ['splunk', {}, 'log driver "splunk" is not available: use fluentd, gelf, journald, json-file'],
    ['gelf', {}, 'gelf-address is a required parameter'],
    ['gelf', { 'gelf-address': 'udp://a' }, 'write udp://HOST:PORT'],
    ['gelf', { 'gelf-address': 'tcp://a:1', 'gelf-compression-type': 'gzip' }, 'needs gelf-address=udp:'],
    ['syslog', { 'syslog-address': 'tcp://a:70000' }, 'write udp://HOST:PORT'],
    ['syslog', { 'syslog-address': 'tcp://a', 'syslog-tls-ca-cert': '/ca' }, 'needs syslog-address=tcp+tls:'],
    ['syslog', { 'syslog-facility': '24' }, 'a number from 0 to 23'],
    ['fluentd', { 'fluentd-retry-wait': '5' }, 'write a duration'],
    ['journald', { 'cache-disabled': 'true' }, 'limit it with cache-max-size'],
  ])('%s %j are refused by name', (name, options, words) => {
    expect(logDriverMistake({ name, options })).toContain(words);
  });

  it('an address is read as it is shown', async () => {
    const address = fc.record({
      transport: fc.constantFrom('udp', 'tcp'),
      host: fc.oneof(fc.domain(), fc.ipV4(), fc.ipV6()),
      port: fc.integer({ min: 1, max: 65_535 }),
    });
    await fc.assert(
      fc.property(address, (one) => {
        expect(syslogAddress(showLogAddress(one))).toEqual(one);
      }),
      { seed: 1 },
    );
  });

  it("the node's options apply to its own driver only", () => {
    const ofNode = { name: 'journald', options: { tag: 'a', env: 'E' } };
    expect(withNodeDefault({ name: '', options: { tag: 'b' } }, ofNode)).toEqual({
      name: 'journald',
      options: { tag: 'b', env: 'E' },
    });
    expect(withNodeDefault({ name: 'local', options: {} }, ofNode)).toEqual({ name: 'local', options: {} });
  });

  it('sizes have units', () => {
    expect(['10k', '1.5M', '2 GiB', '7', '1x', ''].map(parseLogSize)).toEqual([
      10 * 1024,
      1.5 * 1024 ** 2,
      2 * 1024 ** 3,
      7,
      undefined,
      undefined,
    ]);
  });
});
