import { expect, it } from 'vitest';
import { harness } from '../../../test/support/control_harness.ts';
import { beginMove } from '../../data/move_plan/move_steps.ts';
import { getOperation, putOperation } from '../../operations/records.ts';

const ROUTE = {
  names: ['data'],
  from: { nodeId: 'n1', hostname: 'h1' },
  to: { nodeId: 'n2', hostname: 'h2' },
};

/** Two operations with one claim, and no runner. */
async function scene() {
  const made = await harness((tx) => {
    beginMove(tx, 'abc1', ROUTE, 'ann');
    beginMove(tx, 'abd2', ROUTE, 'bob');
  });
  const { api, context } = made;
  const get = (ref: string, after = '') => api.getOperation({ ref, after }, context);
  const cancel = (ref: string, author = 'eve') => api.cancelOperation({ ref, author }, context);
  return { ...made, get, cancel };
}

it('lists the newest operation first, with the one that it waits for', async () => {
  const { api, context } = await scene();
  expect(await api.listOperations(context)).toMatchObject([
    { id: 'abd2', author: 'bob', subject: 'data to h2', state: 'waiting', waitsFor: 'abc1' },
    { id: 'abc1', author: 'ann', waitsFor: '' },
  ]);
});

it.each([
  ['ab', 'ambiguous'],
  ['x', 'not found'],
  ['', 'must be given'],
])('refuses the reference "%s"', async (ref, message) => {
  await expect((await scene()).get(ref)).rejects.toThrow(message);
});

it('a follower gets its answer at the next change, or after three seconds', async () => {
  const { get, cancel, clock, progress } = await scene();
  const answers: string[] = [];
  const follow = async () => {
    const { revision } = await get('abc');
    void get('abc', revision).then(({ state, parts }) => answers.push(`${state} ${parts.length}`));
    await clock.advance(2_900);
  };
  await follow();
  expect(answers).toEqual([]);
  await clock.advance(200);
  await follow();
  progress.set('abc1', [{ name: 'data', state: 'busy', text: '' }]);
  await clock.advance(1);
  await follow();
  await cancel('abc');
  await clock.advance(1);
  expect(answers).toEqual(['waiting 0', 'waiting 1', 'cancelled 1']);
});

it('a repeated cancellation keeps the first author, and a result cannot be cancelled', async () => {
  const { get, cancel, store } = await scene();
  await cancel('abc');
  await cancel('abc', 'later');
  expect(await get('abc')).toMatchObject({ state: 'cancelled', cancelledBy: 'eve' });
  await store.update((tx) => {
    const second = getOperation(tx, 'abd2');
    return second && putOperation(tx, { ...second, state: 'done' });
  });
  await expect(cancel('abd')).rejects.toThrow('its state is done');
});

it('keeps 200 results of a kind, and each whose nodes are untidy', async () => {
  const { api, context, store, cancel } = await scene();
  await cancel('abc');
  for (let count = 0; count < 205; count += 1) {
    await store.update((tx) =>
      putOperation(tx, { ...beginMove(tx, `more${count}`, ROUTE), state: 'done', untidy: [] }),
    );
  }
  await store.update((tx) => beginMove(tx, 'last', ROUTE));
  const ids = (await api.listOperations(context)).map(({ id }) => id);
  expect([ids.length, ...ids.slice(-3)]).toEqual([203, 'more5', 'abd2', 'abc1']);
});
