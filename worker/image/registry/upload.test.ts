import { createHash } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { parseReference } from '../../../shared/image_reference.ts';
import { Bed } from './test/bed.ts';
import type { Asked, Reply } from './test/scripted_server.ts';

const { signal } = new AbortController();
const BYTES = Buffer.from('the bytes of a layer');
const BLOB = {
  digest: `sha256:${createHash('sha256').update(BYTES).digest('hex')}`,
  size: BYTES.length,
  read: async function* (from: number, to: number) {
    yield BYTES.subarray(from, to);
  },
};
const SOMEBODY = { username: 'somebody', password: 'pa:ss', serverAddress: '' };
const EVENTS = { onProgress: () => undefined, onWait: () => undefined };

let bed: Bed;
beforeAll(async () => {
  bed = await Bed.make();
});
afterEach(() => bed.clear());
afterAll(() => bed.close());

async function upload(mountFrom?: string): Promise<boolean> {
  const client = await bed.registries().pushClient(parseReference('reg.example/team/web:1'), SOMEBODY);
  return client.upload(BLOB, mountFrom, EVENTS, signal);
}

/** Wants a password, and answers a new upload with this place. */
function sendingTo(location: string) {
  return ({ method, headers }: Asked): Reply =>
    headers.authorization === undefined
      ? { status: 401, headers: { 'www-authenticate': 'Basic realm="x"' } }
      : method === 'POST'
        ? { status: 202, headers: { location } }
        : { status: 201 };
}

describe('an upload', () => {
  it('goes to the place that the registry names, but the credentials stay', async () => {
    await bed.host('reg.example:443', sendingTo('https://store.example/put?key=a%2Bb'));
    const store = await bed.host('store.example:443', () => ({ status: 201 }));
    await upload();
    expect(store.asked).toMatchObject([
      {
        method: 'PUT',
        path: `/put?key=a%2Bb&digest=${encodeURIComponent(BLOB.digest)}`,
        body: String(BYTES),
      },
    ]);
    expect(store.asked[0]?.headers.authorization).toBeUndefined();
  });

  it('is sent again where a redirect leads', async () => {
    const moved = { status: 307, headers: { location: 'https://store.example/moved' } };
    const registry = sendingTo('/v2/team/web/blobs/uploads/1');
    const first = await bed.host('reg.example:443', (asked) =>
      asked.method === 'PUT' ? moved : registry(asked),
    );
    const store = await bed.host('store.example:443', () => ({ status: 201 }));
    await upload();
    expect(first.asked.at(-1)?.method).toBe('PUT');
    expect(store.asked).toMatchObject([{ method: 'PUT', path: '/moved', body: String(BYTES) }]);
  });

  it('keeps TLS when a registry behind a proxy does not know of it', async () => {
    const registry = await bed.host('reg.example:443', sendingTo('http://reg.example/v2/upload'));
    await upload();
    expect(registry.asked.at(-1)).toMatchObject({ method: 'PUT', body: String(BYTES) });
  });

  it('does not leave TLS for another host', async () => {
    const open = await bed.host('open.example:80', () => ({ status: 201 }));
    await bed.host('reg.example:443', sendingTo('http://open.example/put'));
    await expect(upload()).rejects.toThrow('wants the layer sent to open.example without TLS');
    expect(open.asked).toEqual([]);
  });

  it('needs one token, also to take a layer from another repository', async () => {
    const challenge = `Bearer realm="https://auth.example/token",service="s",scope="repository:team/web:pull"`;
    const registry = await bed.host('reg.example:443', ({ headers }) =>
      headers.authorization === 'Bearer t1'
        ? { status: 201 }
        : { status: 401, headers: { 'www-authenticate': challenge } },
    );
    const auth = await bed.host('auth.example:443', () => ({ body: '{"token":"t1"}' }));
    expect(await upload('base')).toBe(true);
    expect(registry.asked.at(-1)?.path).toContain(`mount=${encodeURIComponent(BLOB.digest)}&from=base`);
    expect(auth.asked.length).toBe(1);
    expect(new URL(auth.asked[0]?.path ?? '', 'https://a').searchParams.getAll('scope')).toEqual([
      'repository:team/web:pull,push',
    ]);
  });
});

it.each([400, 404, 416, 500])('a layer starts again if its resumed upload gets %i', async (status) => {
  let sessions = 0;
  const registry = await bed.host('reg.example:443', ({ method, path }) => {
    if (method === 'POST') {
      sessions += 1;
      return { status: 202, headers: { location: `/up/${sessions}` } };
    }
    if (method === 'PUT') {
      return { status: path.startsWith('/up/1') ? 502 : 201 };
    }
    return method === 'GET' ? { status: 204, headers: { range: '0-5' } } : { status };
  });
  await upload();
  expect(registry.asked.some(({ method }) => method === 'PATCH')).toBe(true);
  expect(registry.asked.at(-1)).toMatchObject({ method: 'PUT', body: String(BYTES) });
});

it('a layer goes in pieces if the registry answers 416 to large requests', async () => {
  const bytes = Buffer.alloc(5 * 1024 * 1024, 'x');
  let stored = 0;
  await bed.host('reg.example:443', ({ body }) => {
    const fits = body.length <= 4 * 1024 * 1024;
    stored += fits ? body.length : 0;
    return { status: fits ? 202 : 416, headers: { location: '/up' } };
  });
  const client = await bed.registries().pushClient(parseReference('reg.example/web:1'), undefined);
  async function* read(from: number, to: number) {
    yield bytes.subarray(from, to);
  }
  await client.upload({ ...BLOB, size: bytes.length, read }, undefined, EVENTS, signal);
  expect(stored).toBe(bytes.length);
});
