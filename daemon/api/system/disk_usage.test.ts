import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';
import { tinyRootfs } from '../../../test/support/images/tiny_rootfs.ts';

let bed: ApiBed;
beforeEach(async () => {
  bed = await apiBed();
});
afterEach(() => bed.close());

async function ask(method: 'GET' | 'POST', url: string, payload?: object) {
  const response = await bed.app.inject({ method, url, ...(payload !== undefined && { payload }) });
  expect(response.statusCode, response.body).toBeLessThan(300);
  return response.json();
}

/** Both images have the same layer. */
async function importImage(name: string): Promise<void> {
  const response = await bed.app.inject({
    method: 'POST',
    url: `/images/create?fromSrc=-&repo=${name}&tag=1&message=${name}&changes=CMD%20sh`,
    headers: { 'content-type': 'text/plain' },
    payload: await tinyRootfs(),
  });
  expect(response.statusCode).toBe(200);
}

it('images that share a layer, an unused container, and volumes with their users', async () => {
  await importImage('one');
  await importImage('two');
  await ask('POST', '/containers/create?name=box', {
    Image: 'one:1',
    HostConfig: { Binds: ['data:/d'] },
  });
  const { Mountpoint } = await ask('GET', '/volumes/data');
  writeFileSync(join(Mountpoint, 'file'), Buffer.alloc(1234));

  const usage = await ask('GET', '/system/df');
  expect(usage).toMatchObject({
    Containers: [{ Names: ['/box'], SizeRw: 0 }],
    Volumes: [{ Name: 'data', UsageData: { RefCount: 1, Size: 1234 } }],
    BuildCache: [],
  });
  const [one, two] = usage.Images.sort((a: { RepoTags: string[] }, b: { RepoTags: string[] }) =>
    String(a.RepoTags).localeCompare(String(b.RepoTags)),
  );
  expect([one.Containers, two.Containers]).toEqual([1, 0]);
  expect(one.SharedSize).toBeGreaterThan(0);
  expect(one.SharedSize).toBe(two.SharedSize);
  expect(usage.LayersSize).toBe(one.Size + two.Size - one.SharedSize);
  expect(usage.Containers[0].SizeRootFs).toBeGreaterThan(0);

  const pruned = await ask('POST', `/images/prune?filters=${JSON.stringify({ dangling: ['false'] })}`);
  expect(pruned.SpaceReclaimed).toBe(two.Size - two.SharedSize);
  const { LayersSize, Containers } = await ask('GET', '/system/df?type=image');
  expect([LayersSize, Containers]).toEqual([one.Size, null]);
});

it('prune of containers goes by label and age', async () => {
  await importImage('one');
  for (const tier of ['a', 'b']) {
    await ask('POST', `/containers/create?name=box-${tier}`, { Image: 'one:1', Labels: { tier } });
  }
  const prune = async (filters: object) =>
    (await ask('POST', `/containers/prune?filters=${JSON.stringify(filters)}`)).ContainersDeleted.length;
  expect(await prune({ until: ['10m'] })).toBe(0);
  expect(await prune({ 'label!': ['tier=a'] })).toBe(1);
  expect(await prune({ until: ['0s'], label: ['tier=a'] })).toBe(1);
});

it('what docker system prune asks of a builder is answered, because there is no cache', async () => {
  expect(await ask('POST', '/build/prune?all=1')).toEqual({ CachesDeleted: [], SpaceReclaimed: 0 });
});
