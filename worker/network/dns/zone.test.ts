// What names and addresses lead to, as tables, and what a query costs: the same among thousands of endpoints as among two.
import { describe, expect, it } from 'vitest';
import { back, views } from '../test/named_views.ts';
import { serviceOf, viewOf } from '../test/views.ts';
import { lookupAddress, lookupName, reverseAddress } from './zone.ts';

describe('names', () => {
  it.each([
    ['web', ['10.5.0.2']],
    ['WEB.', ['10.5.0.2']],
    ['www', ['10.5.0.2']],
    ['shared', ['10.5.0.2', '10.5.0.20']],
    ['db', ['10.5.0.20']],
    ['tasks.web', ['10.5.0.11', '10.5.0.12']],
    ['tasks.www', ['10.5.0.11', '10.5.0.12']],
    ['web.1.a', ['10.5.0.11']],
    ['web.3.c', ['10.5.0.13']],
    ['n1', ['10.5.0.11']],
    ['n3.front', ['10.5.0.13']],
    // The first digits of SHA-256 of `b`, which is its container's id.
    ['3e23e8160039', ['10.5.0.12']],
    // A task and its successor share a hostname. The serving one gets it.
    ['moved', ['10.5.0.20']],
    // A service's name comes first.
    ['cache', ['10.6.0.3']],
    ['web.back', ['10.6.0.2']],
    ['web.front', ['10.5.0.2']],
  ])('%s leads to %j', (name, addresses) => {
    expect(lookupName(views, name)).toEqual({ known: true, addresses });
  });

  it.each(['hidden', 'tasks.nothing', 'nothing', 'web.example.com', ''])('%j is unknown', (name) => {
    expect(lookupName(views, name)).toEqual({ known: false });
  });

  it('resolves only on networks that the task shares', () => {
    expect(lookupName([back], 'db')).toEqual({ known: false });
  });

  it('gives names for addresses', () => {
    expect(reverseAddress('12.0.5.10.in-addr.arpa.')).toBe('10.5.0.12');
    expect(reverseAddress('nonsense.in-addr.arpa')).toBeUndefined();
    expect(lookupAddress(views, '10.5.0.12')).toEqual(['web.2.b.front']);
    expect(lookupAddress(views, '10.5.0.2')).toEqual(['web.front']);
  });
});

it('a thousand questions read no more of a network than the first of each kind', () => {
  const services = [serviceOf('web', '10.5.0.2', [{ id: 'a', host: 1, address: '10.5.0.11' }])];
  let reads = 0;
  const view = {
    ...viewOf([], 'front', '10.5.0.0/24', []),
    get services() {
      reads += 1;
      return services;
    },
  };
  const ask = (): unknown => [
    lookupName([view], 'example.com'),
    lookupName([view], 'web'),
    lookupName([view], 'tasks.web.front'),
    lookupName([view], 'web.1.a'),
    lookupAddress([view], '10.5.0.11'),
    lookupAddress([view], '192.0.2.1'),
  ];
  const first = ask();
  const readsOfFirst = reads;
  for (let round = 0; round < 1_000; round += 1) {
    expect(ask()).toEqual(first);
  }
  expect(reads).toBe(readsOfFirst);
});

it.each([
  ['c', 'wget http://web:80/', 'web', '10.5.0.13'],
  ['c', 'nc -z www 80', 'www.front', '10.5.0.13'],
  ['c', 'web members', 'web', '10.5.0.2'],
  ['c', 'ping db', 'db', '10.5.0.20'],
  ['a', 'wget http://web/', 'web', '10.5.0.2'],
  ['e', 'ping db', 'db', '10.5.0.21'],
])('task %s with the check "%s" finds %s at %s', (taskId, check, name, address) => {
  expect(lookupName(views, name, { taskId, checks: [check] })).toEqual({ known: true, addresses: [address] });
});

describe('with several stacks on one network', () => {
  const of = (name: string, ip: string, ...aliases: string[]) => serviceOf(name, ip, [], { aliases });
  const common = viewOf([], 'common', '10.7.0.0/24', [
    of('shop_db', '10.7.0.2', 'db', 'sql'),
    of('shop_test_db', '10.7.0.3', 'db', 'sql'),
    of('blog_cache', '10.7.0.4', 'cache'),
    of('blog_mail', '10.7.0.5', 'mail'),
  ]);
  const own = viewOf([], 'own', '10.8.0.0/24', [of('shop_cache', '10.8.0.2', 'cache')]);

  it.each([
    ['shop', 'db', ['10.7.0.2']],
    ['shop', 'sql', ['10.7.0.2']],
    ['shop_test', 'db', ['10.7.0.3']],
    ['shop', 'cache', ['10.8.0.2']],
    ['shop', 'cache.common', ['10.7.0.4']],
    ['shop', 'mail', ['10.7.0.5']],
    ['shop', 'shop_test_db', ['10.7.0.3']],
    ['blog', 'db', ['10.7.0.2', '10.7.0.3']],
  ])('in %s, %s leads to %j', (stack, name, addresses) => {
    expect(lookupName([common, own], name, { taskId: 't', stack })).toEqual({ known: true, addresses });
  });
});
