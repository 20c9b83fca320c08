import { expect, it } from 'vitest';
import { grantHolds } from './hold_wishes.ts';

const index = { images: { web: {}, db: {} }, holds: { old: 'db' } };

it('grants the holds and releases of several holders together', () => {
  const wishes = [
    { holder: 'one', imageId: 'web' },
    { holder: 'old', imageId: undefined },
    { holder: 'two', imageId: 'removed' },
  ];
  expect(grantHolds(index, wishes)).toEqual({ holds: { one: 'web' }, released: ['db'] });
});

it('leaves a later wish of the same holder for its own turn', () => {
  const wishes = ['web', undefined].map((imageId) => ({ holder: 'one', imageId }));
  expect(grantHolds(index, wishes).holds).toEqual({ old: 'db', one: 'web' });
});
