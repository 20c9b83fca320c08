import { afterEach, beforeEach, expect, it } from 'vitest';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';

let bed: ApiBed;
beforeEach(async () => {
  bed = await apiBed();
});
afterEach(() => bed.close());

const call = async (method: 'GET' | 'POST' | 'DELETE', url: string, payload?: object): Promise<string> => {
  const response = await bed.app.inject({ method, url, ...(payload !== undefined && { payload }) });
  expect(response.statusCode, response.body).toBeLessThan(300);
  return response.body;
};

/** All events until now. */
async function past(filters: object = {}): Promise<Record<string, unknown>[]> {
  const until = (Date.now() + 5) / 1000;
  const query = new URLSearchParams({ since: '0', until: String(until), filters: JSON.stringify(filters) });
  const lines = (await call('GET', `/events?${query}`)).split('\n').filter((line) => line !== '');
  return lines.map((line) => JSON.parse(line));
}

async function importImage(): Promise<void> {
  const response = await bed.app.inject({
    method: 'POST',
    url: '/images/create?fromSrc=-&repo=web&tag=1&changes=CMD%20%2Fbin%2Fsh&changes=LABEL%20tier=front',
    headers: { 'content-type': 'text/plain' },
    payload: Buffer.alloc(1024),
  });
  expect(response.statusCode).toBe(200);
}

it('images, volumes, containers and objects of the cluster: each event in Docker’s form, the oldest first', async () => {
  await importImage();
  await call('POST', '/images/web:1/tag?repo=shop&tag=2');
  const made = await call('POST', '/containers/create?name=box', {
    Image: 'web:1',
    Labels: { zone: 'a' },
    HostConfig: { Binds: ['data:/d'] },
  });
  await call('POST', '/secrets/create', { Name: 'pw', Data: 'YQ==' });
  await call('POST', '/containers/box/rename?name=crate');
  await call('DELETE', '/containers/crate');
  await call('DELETE', '/volumes/data');
  await call('DELETE', '/images/shop:2');
  await call('DELETE', '/images/web:1');
  const events = await past();
  expect(events.map(({ Type, Action }) => `${Type} ${Action}`)).toEqual([
    'image import',
    'image tag',
    'volume create',
    'container create',
    'secret create',
    'container rename',
    'container destroy',
    'volume destroy',
    'image untag',
    'image untag',
    'image delete',
  ]);
  const id = JSON.parse(made).Id;
  const time = expect.any(Number);
  expect(events[5]).toEqual({
    status: 'rename',
    id,
    from: 'web:1',
    Type: 'container',
    Action: 'rename',
    Actor: {
      ID: id,
      Attributes: { image: 'web:1', name: 'crate', oldName: '/box', tier: 'front', zone: 'a' },
    },
    scope: 'local',
    time,
    timeNano: time,
  });
  expect(events[1]).toMatchObject({ Actor: { Attributes: { name: 'shop:2', tier: 'front' } } });
  expect(events[2]).toMatchObject({ Actor: { ID: 'data', Attributes: { driver: 'local' } } });
  expect(await past({ type: ['container'], label: ['tier=front'], event: ['destroy'] })).toHaveLength(1);
});

it('a client finds nothing twice when it asks for events since the last one', async () => {
  await call('POST', '/volumes/create', { Name: 'one' });
  await call('POST', '/volumes/create', { Name: 'two' });
  const [, last] = await past();
  await call('POST', '/volumes/create', { Name: 'three' });
  const nanos = String(last?.['timeNano']);
  const since = `${nanos.slice(0, -9)}.${nanos.slice(-9)}`;
  const until = (Date.now() + 5) / 1000;
  const lines = (await call('GET', `/events?since=${since}&until=${until}`)).trim().split('\n');
  expect(lines.map((line) => JSON.parse(line).Actor.ID)).toEqual(['two', 'three']);
});

it('a worker tells the events of its own', async () => {
  bed.node.state = 'worker';
  await call('POST', '/volumes/create', { Name: 'one' });
  expect(await past()).toMatchObject([{ Type: 'volume', Action: 'create' }]);
});
