// `docker push` and `docker search` as the API answers them, with a registry on this machine.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';
import { tarOfFiles } from '../../../test/support/images/tar.ts';
import { WritableRegistry } from '../../../test/support/images/writable_registry.ts';
import { serve, type ScriptedServer } from '../../../worker/image/registry/test/scripted_server.ts';

let registry: WritableRegistry;
let hub: ScriptedServer;
let bed: ApiBed;
beforeAll(async () => {
  registry = new WritableRegistry();
  await registry.start();
  const results = [
    { name: 'nginx', description: 'a web server', star_count: 20, is_official: true, is_automated: true },
    { name: 'me/nginx', description: '', star_count: 1, is_official: false },
  ];
  hub = await serve(({ path }) =>
    path.startsWith('/v1/search?')
      ? { body: JSON.stringify({ results }) }
      : path.startsWith('/v2/_catalog?')
        ? { body: JSON.stringify({ repositories: ['team/web', 'team/db', 'webmail'] }) }
        : undefined,
  );
  bed = await apiBed(undefined, `127.0.0.1:${hub.port}`);
  for (const tag of ['1', '2']) {
    const repo = encodeURIComponent(`${registry.address}/team/web`);
    await bed.app.inject({
      method: 'POST',
      url: `/images/create?fromSrc=-&repo=${repo}&tag=${tag}`,
      headers: { 'content-type': 'text/plain' },
      payload: tarOfFiles({ tag }),
    });
  }
});
afterAll(async () => {
  await bed.close();
  await hub.close();
  await registry.close();
});

async function push(path: string): Promise<readonly Record<string, unknown>[]> {
  const { body, statusCode } = await bed.app.inject({ method: 'POST', url: `/images/${path}` });
  expect(statusCode, body).toBe(200);
  return body
    .trim()
    .split('\r\n')
    .map((line) => JSON.parse(line));
}

describe('a push', () => {
  it("has dockerd's lines", async () => {
    const image = `${registry.address}/team/web`;
    const id = expect.stringMatching(/^[0-9a-f]{12}$/);
    const Digest = expect.stringMatching(/^sha256:[0-9a-f]{64}$/);
    expect(await push(`${image}/push?tag=1`)).toEqual([
      { status: `The push refers to repository [${image}]` },
      { id, status: 'Preparing', progressDetail: {} },
      { id, status: 'Pushed', progressDetail: {} },
      { status: expect.stringMatching(/^1: digest: sha256:[0-9a-f]{64} size: \d+$/) },
      { progressDetail: {}, aux: { Tag: '1', Digest, Size: expect.any(Number) } },
    ]);
  });

  it('takes all tags when none is given', async () => {
    const lines = await push(`${registry.address}/team/web/push`);
    expect(lines.flatMap(({ aux }) => (aux === undefined ? [] : [aux]))).toMatchObject([
      { Tag: '1' },
      { Tag: '2' },
    ]);
    expect(registry.manifests.has('team/web:2')).toBe(true);
  });

  it.each([
    ['nowhere/push?tag=1', 'An image does not exist locally with the tag: nowhere'],
    ['REGISTRY/team/web/push?tag=9', 'tag does not exist: REGISTRY/team/web:9'],
    [
      'REGISTRY/team/web/push?tag=1&platform={"os":"linux","architecture":"s390x"}',
      expect.stringMatching(/is for linux.*not for linux\/s390x/),
    ],
  ])('%s fails in the stream, where clients look', async (path, error) => {
    const named = (text: string) => text.replace('REGISTRY', registry.address);
    const message = typeof error === 'string' ? named(error) : error;
    expect((await push(named(path))).at(-1)).toEqual({ errorDetail: { message }, error: message });
  });
});

describe('a search', () => {
  const search = async (query: string) => {
    const { body, statusCode } = await bed.app.inject({ method: 'GET', url: `/images/search?${query}` });
    const json = JSON.parse(body);
    return statusCode === 200
      ? json.map(({ name }: { name: string }) => name)
      : `${statusCode} ${json.message}`;
  };

  it('asks Docker Hub', async () => {
    expect((await bed.app.inject('/images/search?term=nginx&limit=7')).json()[0]).toEqual({
      name: 'nginx',
      description: 'a web server',
      star_count: 20,
      is_official: true,
      is_automated: false,
    });
    expect(hub.asked.at(-1)?.path).toBe('/v1/search?q=nginx&n=7');
  });

  it('reads the list of another registry', async () => {
    const other = `127.0.0.1:${hub.port}`;
    expect(await search(`term=${other}/web`)).toEqual([`${other}/team/web`, `${other}/webmail`]);
    expect(await search(`term=${other}/web&limit=1`)).toEqual([`${other}/team/web`]);
    expect(await search(`term=${registry.address}/web`)).toMatch(/^403 .*does not show its list/);
  });

  it.each([
    ['filters={"is-official":["true"]}', ['nginx']],
    ['filters={"is-official":["false"]}', ['me/nginx']],
    ['filters={"stars":["2","10"]}', ['nginx']],
    ['filters={"is-automated":["true"]}', []],
    ['filters={"stars":["many"]}', "400 invalid filter 'stars=many'"],
    ['filters={"label":["a"]}', "400 invalid filter 'label'"],
    ['limit=101', '400 limit 101 is outside the range of [1, 100]'],
    ['limit=x', "400 invalid limit specified: 'x' is no number"],
  ])('has the filter or limit %s', async (query, found) => {
    expect(await search(`term=nginx&${query}`)).toEqual(found);
  });
});
