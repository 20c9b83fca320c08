import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { RestorePermits } from './restore_permits.ts';

const { signal } = new AbortController();
const FETCH = { name: 'data', labels: {}, options: {}, snapshotId: 'first', path: '/data', isNew: false };

it('a restore goes on with the permit of its own operation, and fails without one', async () => {
  const clock = new VirtualClock();
  const permits = new RestorePermits(clock);
  await permits.untilPermitted('own', () => permits.permit('own'), signal);
  const orphan = permits.untilPermitted('own', () => permits.permit('other'), signal).catch(String);
  await clock.advance(60_000);
  expect(await orphan).toContain('nothing was installed');
});

it('an install is recalled only for the same operation and snapshot', () => {
  const permits = new RestorePermits(new VirtualClock());
  permits.remember('own', [FETCH], ['data.before-1']);
  expect(permits.recall('own', [FETCH])).toEqual(['data.before-1']);
  expect(permits.recall('other', [FETCH])).toBeUndefined();
  expect(permits.recall('own', [{ ...FETCH, snapshotId: 'second' }])).toBeUndefined();
});
