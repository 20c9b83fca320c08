import { describe, expect, it } from 'vitest';
import { askedVersion, stripVersion, VERSION_HEADER } from './version.ts';

describe('versions in paths', () => {
  it.each([
    ['/v1.41/services?a=/v1.2/', '/services?a=/v1.2/'],
    ['/v1.24/services', '/services'],
    ['/services', '/services'],
    ['/v1.50', '/'],
    ['/v1.41?x=1', '?x=1'],
    ['/version', '/version'],
    ['/v1.41beta/x', '/v1.41beta/x'],
  ])('%s is %s', (url, path) => {
    expect(stripVersion(url)).toBe(path);
  });
});

it('a request without a version counts as 1.50, unless a manager forwards a later one', () => {
  expect(askedVersion({ originalUrl: '/info', headers: {} })).toBe('1.50');
  expect(askedVersion({ originalUrl: '/info', headers: { [VERSION_HEADER]: '1.54' } })).toBe('1.54');
});
