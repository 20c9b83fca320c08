import { expect, it } from 'vitest';
import { WAITS_FOR_DATA } from '../../../shared/model/volumes/volume.ts';
import { task } from '../../../test/support/objects.ts';
import { acceptStatus } from './task_status.ts';

it('a ready task shows a wait for its data and the end of it, and stays ready', () => {
  const base = task({ id: 't1', nodeId: 'n1' });
  const ready = { ...base.status, state: 'ready' } as const;
  const preparing = { ...ready, state: 'preparing' } as const;
  const wait = { error: 'missing', errorCode: WAITS_FOR_DATA };
  expect(acceptStatus({ ...base, status: ready }, 'n1', preparing)).toBeUndefined();
  expect(acceptStatus({ ...base, status: ready }, 'n1', { ...preparing, ...wait })).toEqual({
    ...ready,
    ...wait,
  });
  expect(acceptStatus({ ...base, status: { ...ready, ...wait } }, 'n1', preparing)).toEqual(ready);
});
