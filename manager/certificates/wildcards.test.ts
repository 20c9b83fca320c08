import { expect, it } from 'vitest';
import { DAY } from './test/fake_ca.ts';
import { ACME, DNS, scene } from './test/scene.ts';

const WILDCARD = '*.preview.example.com';
const BRANCH = 'pr-12.preview.example.com';

it('a host under a wildcard domain shares its certificate and its renewals', async () => {
  const { api, context, ca, set, route, until, servedBy, pem } = await scene();
  await set(DNS);
  await route(`${BRANCH}, ${WILDCARD}`);
  await servedBy('acme', BRANCH);
  await route('pr-13.preview.example.com', 'later');
  await until(() => pem('pr-13.preview.example.com'));
  const first = pem(WILDCARD);
  expect([pem(BRANCH), pem('pr-13.preview.example.com')]).toEqual([first, first]);
  await api.renewCertificate({ ref: BRANCH }, context);
  await until(() => pem(BRANCH) !== first);
  expect(pem(BRANCH)).toBe(pem(WILDCARD));
  expect(ca.orders.map(({ host }) => host)).toEqual([WILDCARD, WILDCARD]);
});

it('it orders its own when the wildcard is gone and the shared one is due', async () => {
  const { ca, store, set, route, unroute, skip, until, servedBy, pem } = await scene();
  await set(DNS);
  await route(WILDCARD);
  await route(BRANCH, 'branch');
  await servedBy('acme', BRANCH);
  const shared = pem(BRANCH);
  await unroute();
  await until(() => store.view.get('certificate', WILDCARD)?.unusedSince);
  await skip(31 * DAY);
  await until(() => pem(BRANCH) !== shared);
  expect(ca.orders.map(({ host }) => host)).toEqual([WILDCARD, BRANCH]);
});

it.each([
  ['there is no DNS hook', ACME],
  ['the first order of the wildcard fails', DNS],
])('it orders its own if %s', async (_, labels) => {
  const { dns, set, route, servedBy, status } = await scene();
  dns.zone = 'other.test';
  await set(labels);
  await route(`${WILDCARD}, ${BRANCH}`);
  await servedBy('acme', BRANCH);
  expect(status(WILDCARD)?.source).toBe('local');
});
