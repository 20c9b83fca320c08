import { expect, it, onTestFinished } from 'vitest';
import { apiBed } from '../../test/support/api_bed.ts';
import { task } from '../../test/support/objects.ts';

it('a long list of tasks is streamed whole, and a short one is not', async () => {
  const bed = await apiBed();
  onTestFinished(() => bed.close());
  const ids = Array.from({ length: 1_200 }, (_, at) => `t${10_000 + at}`);
  await Promise.all(ids.map((id) => bed.store.update((tx) => tx.create('task', task({ id })))));
  const listed = async (url: string) => {
    const answer = await bed.app.inject(url);
    return [answer.json<{ ID: string }[]>().map(({ ID }) => ID), 'content-length' in answer.headers];
  };
  expect(await listed('/tasks')).toEqual([ids, false]);
  expect(await listed('/tasks?filters={"id":["t10"]}')).toEqual([ids.slice(0, 1_000), true]);
});
