import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ProxyRules, proxySettings } from './proxy.ts';

const URL_OF_PROXY = 'http://proxy.example:3128';

function isProxied(none: string, url: string): boolean {
  const rules = new ProxyRules({ http: URL_OF_PROXY, https: URL_OF_PROXY, none });
  return rules.proxyFor(new URL(url)) !== undefined;
}

describe('NO_PROXY', () => {
  // As in the documentation of Go's package httpproxy.
  it.each([
    ['foo.com', 'https://foo.com', false],
    ['foo.com', 'https://bar.foo.com', false],
    ['foo.com', 'https://barfoo.com', true],
    ['.foo.com', 'https://bar.foo.com', false],
    ['.foo.com', 'https://foo.com', true],
    ['*.foo.com', 'https://bar.foo.com', false],
    ['foo.com:5000', 'https://foo.com:5000', false],
    ['foo.com:5000', 'https://foo.com', true],
    ['foo.com:443', 'https://foo.com', false],
    [' FOO.com , other', 'https://foo.com', false],
    ['10.0.0.0/8', 'http://10.1.2.3:5000', false],
    ['10.0.0.0/8', 'http://11.1.2.3', true],
    ['10.1.2.3', 'https://10.1.2.3', false],
    ['10.1.2.3:80', 'https://10.1.2.3', true],
    ['2001:db8::/32', 'https://[2001:db8::1]', false],
    ['[2001:db8::1]:443', 'https://[2001:db8::1]', false],
    ['bücher.example', 'https://xn--bcher-kva.example', false],
    ['*', 'https://anything.example', false],
    ['', 'https://localhost:5000', false],
    ['', 'https://127.8.9.1', false],
    ['', 'https://foo.com', true],
    [',,:80,/8,a b', 'https://foo.com', true],
  ])('%s and %s', (none, url, proxied) => {
    expect(isProxied(none, url)).toBe(proxied);
  });

  it('excepts a domain and its subdomains, whatever else is in the list', async () => {
    const label = fc.stringMatching(/^[a-z][a-z0-9]{0,8}$/);
    const name = fc.array(label, { minLength: 2, maxLength: 4 }).map((labels) => labels.join('.'));
    await fc.assert(
      fc.property(name, label, fc.array(fc.string()), fc.nat(3), (domain, below, others, at) => {
        const none = others
          .map((text) => text.replaceAll(',', ''))
          .toSpliced(at, 0, domain)
          .join(',');
        expect(isProxied(none, `https://${domain}`)).toBe(false);
        expect(isProxied(none, `https://${below}.${domain}:5000`)).toBe(false);
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});

describe('the settings of a proxy', () => {
  it('come from both cases, upper case first', () => {
    const env = { HTTP_PROXY: 'a', http_proxy: 'b', https_proxy: 'c', NO_PROXY: '' };
    expect(proxySettings(env)).toEqual({ http: 'a', https: 'c', none: '' });
  });

  it('may be a host and a port', () => {
    const rules = new ProxyRules({ http: '', https: 'proxy.example:3128', none: '' });
    expect(rules.proxyFor(new URL('https://foo.com'))?.href).toBe(`${URL_OF_PROXY}/`);
    expect(rules.proxyFor(new URL('http://foo.com'))).toBeUndefined();
  });

  it.each(['http://', 'socks5://me:secret@x:1', 'http://me:secret@a b'])('%s is refused by name', (https) => {
    const rules = new ProxyRules({ http: '', https, none: '' });
    expect(() => rules.proxyFor(new URL('https://foo.com'))).toThrow(/^HTTPS_PROXY(?!.*secret)/);
  });
});
