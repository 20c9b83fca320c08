import { expect, it, onTestFinished, vi } from 'vitest';
import { messageTooLarge } from '../../../shared/rpc/errors.ts';
import type { Page } from '../../../shared/protocol/control.ts';
import { apiBed } from '../../../test/support/api/api_bed.ts';
import { config, node, secret, service, task } from '../../../test/support/objects.ts';
import { allNodes } from './paged_lists.ts';

const context = { peer: { kind: 'local' }, signal: new AbortController().signal } as const;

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
  expect(await listed('/tasks?after=t10599&limit=3')).toEqual([ids.slice(600, 603), true]);
  expect(await listed('/tasks?after=t10009&limit=1100')).toEqual([ids.slice(10, 1_110), false]);
  expect(await listed('/tasks?after=t11199')).toEqual([[], true]);
  expect((await bed.app.inject('/tasks?limit=0')).statusCode).toBe(400);
});

it('a streamed list shows siblings as its short pages do', async () => {
  const bed = await apiBed();
  onTestFinished(() => bed.close());
  const [web, db] = [
    task({ id: 't', serviceId: 'web' }),
    task({ id: 't', serviceId: 'db', labels: { tier: 'data' } }),
  ];
  const tasks = Array.from({ length: 1_200 }, (_, slot) => ({
    ...(slot % 3 === 0 ? web : db),
    id: `t${10_000 + slot}`,
    slot,
    status: { ...web.status, message: `"é\\${slot}\n` },
  }));
  await Promise.all(tasks.map((one) => bed.store.update((tx) => tx.create('task', one))));
  const listed = async (url: string) => (await bed.app.inject(url)).json<unknown[]>();
  const streamed = await listed('/tasks');
  expect(streamed).toEqual([...(await listed('/tasks?limit=600')), ...(await listed('/tasks?after=t10599'))]);
  expect(streamed[4]).toMatchObject({ Labels: db.labels, Slot: 4, Status: { Message: '"é\\4\n' } });
});

it('nodes, services, secrets and configs of several pages are listed once each', async () => {
  const bed = await apiBed();
  onTestFinished(() => bed.close());
  const ids = Array.from({ length: 500 }, (_, at) => `paged${1_000 + at}`);
  await bed.store.update((tx) => {
    for (const id of ids) {
      tx.create('node', node({ id }));
      tx.create('service', service({ id }));
      tx.create('secret', secret({ id }));
      tx.create('config', config({ id }));
    }
  });
  for (const path of ['/nodes', '/services', '/secrets', '/configs']) {
    const answer = await bed.app.inject(`${path}?filters={"id":["paged"]}`);
    expect(answer.json<{ ID: string }[]>().map(({ ID }) => ID)).toEqual(ids);
  }
});

it('pages get shorter until they fit into an answer', async () => {
  const nodes = Array.from({ length: 100 }, (_, at) => node({ id: `n${1_000 + at}` }));
  const holding = (most: number) => ({
    listNodes: async ({ after = '', limit }: Page) => {
      const page = nodes.filter(({ id }) => id > after).slice(0, limit);
      return page.length > most ? Promise.reject(messageTooLarge('too large')) : page;
    },
  });
  expect(await allNodes(holding(20), {}, context, (one) => one)).toEqual(nodes);
  await expect(allNodes(holding(0), {}, context, (one) => one)).rejects.toThrow('too large');
});

it('a leader that ignores pages is asked at most twice', async () => {
  const nodes = Array.from({ length: 250 }, (_, at) => node({ id: `n${1_000 + at}` }));
  const listNodes = vi.fn(async () => nodes);
  expect(await allNodes({ listNodes }, {}, context, (one) => one)).toEqual(nodes);
  expect(listNodes).toHaveBeenCalledTimes(2);
});
