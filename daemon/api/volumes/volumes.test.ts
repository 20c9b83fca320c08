// /volumes as the docker command uses it.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';

let bed: ApiBed;
beforeEach(async () => {
  bed = await apiBed();
});
afterEach(() => bed.close());

interface Answer {
  readonly status: number;
  readonly json: { readonly [name: string]: unknown };
}

async function ask(
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  url: string,
  payload?: object,
): Promise<Answer> {
  const response = await bed.app.inject({ method, url, ...(payload !== undefined && { payload }) });
  return { status: response.statusCode, json: response.body === '' ? {} : response.json() };
}

async function names(filters: object): Promise<string[]> {
  const { json } = await ask('GET', `/volumes?filters=${encodeURIComponent(JSON.stringify(filters))}`);
  return (json['Volumes'] as { readonly Name: string }[]).map(({ Name }) => Name);
}

describe('volumes', () => {
  it('are made, shown, listed by filters and removed', async () => {
    const made = await ask('POST', '/volumes/create', { Name: 'data', Labels: { tier: 'db' } });
    expect(made).toMatchObject({ status: 201, json: { Name: 'data', Driver: 'local', Scope: 'local' } });
    expect((await ask('GET', '/volumes/data')).json).toEqual(made.json);
    const options = { type: 'tmpfs', device: 'tmpfs', o: 'size=1m' };
    const memory = await ask('POST', '/volumes/create', {
      Name: 'memory',
      Driver: 'local',
      DriverOpts: options,
    });
    expect(memory.json['Options']).toEqual(options);

    expect(await names({})).toEqual(['data', 'memory']);
    expect(await names({ label: ['tier=db'] })).toEqual(['data']);
    expect(await names({ name: ['(?i)^MEM', '('] })).toEqual(['memory']);
    expect(await names({ name: ['mem'], driver: ['local'] })).toEqual(['memory']);
    expect((await ask('DELETE', '/volumes/data')).status).toBe(204);
    expect(await ask('GET', '/volumes/data')).toEqual({
      status: 404,
      json: { message: 'get data: no such volume' },
    });
    expect((await ask('DELETE', '/volumes/data')).status).toBe(404);
    expect((await ask('DELETE', '/volumes/data?force=1')).status).toBe(204);
  });

  it('are kept while a container has them, running or not', async () => {
    await bed.app.inject({
      method: 'POST',
      url: '/images/create?fromSrc=-&repo=web&tag=1',
      headers: { 'content-type': 'text/plain' },
      payload: Buffer.alloc(1024),
    });
    const payload = { Image: 'web:1', Cmd: ['x'], HostConfig: { Binds: ['used:/d'] } };
    expect((await ask('POST', '/containers/create?name=box', payload)).status).toBe(201);
    await ask('POST', '/volumes/create', { Name: 'free' });
    expect(await names({ dangling: ['true'] })).toEqual(['free']);
    expect(await names({ dangling: ['false'] })).toEqual(['used']);
    const refused = await ask('DELETE', '/volumes/used');
    expect(refused.status).toBe(409);
    expect(refused.json['message']).toMatch(/^remove used: volume is in use - \[[0-9a-f]{64}\]$/);
  });

  it('without a name are pruned; those with a name only when all are asked for', async () => {
    const anonymous = (await ask('POST', '/volumes/create', {})).json;
    expect(anonymous['Name']).toMatch(/^[0-9a-f]{64}$/);
    await ask('POST', '/volumes/create', { Name: 'data' });
    expect((await ask('POST', '/volumes/prune')).json['VolumesDeleted']).toEqual([anonymous['Name']]);
    const all = encodeURIComponent(JSON.stringify({ all: ['true'] }));
    const { json } = await ask('POST', `/volumes/prune?filters=${all}`);
    expect(json).toMatchObject({ VolumesDeleted: ['data'], SpaceReclaimed: expect.any(Number) });
    expect(await names({})).toEqual([]);
  });

  it.each([
    ['a service names them', true, 'VolumesKept'],
    ['no leader answers', undefined, 'VolumesUnchecked'],
  ])('with a name outlive a prune if %s', async (_, isMounted, field) => {
    const anonymous = (await ask('POST', '/volumes/create', {})).json['Name'];
    await ask('POST', '/volumes/create', { Name: 'data' });
    const answer = vi.spyOn(bed.node, 'isMounted');
    answer.mockImplementation(async (name) => isMounted && name === 'data');
    const all = encodeURIComponent(JSON.stringify({ all: ['true'] }));
    const { json } = await ask('POST', `/volumes/prune?filters=${all}`);
    answer.mockRestore();
    expect(json).toMatchObject({ VolumesDeleted: [anonymous], [field]: ['data'] });
    expect(await names({})).toEqual(['data']);
  });

  it.each([
    [{ Name: '../x' }, 400, 'is invalid'],
    [{ Name: 'x', DriverOpts: { type: 'nfs' } }, 400, 'missing required option: "device"'],
    [{ Name: 'x', Driver: 'acme/blocks' }, 404, 'volume driver "acme/blocks" is not installed'],
    [{ Name: 'x', ClusterVolumeSpec: {} }, 501, 'cluster volumes'],
  ])('refuse %j', async (payload, status, message) => {
    const answer = await ask('POST', '/volumes/create', payload);
    expect([answer.status, answer.json['message']]).toEqual([status, expect.stringContaining(message)]);
  });
});
