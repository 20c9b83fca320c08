import { expect, it, onTestFinished } from 'vitest';
import { apiBed } from '../../test/support/api/api_bed.ts';
import { tarOfFiles } from '../../test/support/images/tar.ts';

it('a long run of ENV makes few images, and keeps every variable and line of history', async () => {
  const bed = await apiBed();
  onTestFinished(() => bed.close());
  const variables = Array.from({ length: 300 }, (_, at) => `A${at}=${at}`);
  const Dockerfile = ['FROM scratch', ...variables].join('\nENV ');
  const { body } = await bed.app.inject({
    method: 'POST',
    url: '/build?t=long',
    headers: { 'content-type': 'application/x-tar' },
    payload: tarOfFiles({ Dockerfile }),
  });
  expect(body.slice(-300)).toContain('Successfully tagged');
  expect(bed.images.find('long')?.config.env.slice(-300)).toEqual(variables);
  expect(await bed.images.history('long')).toHaveLength(300);
  expect(bed.images.list().length).toBeLessThan(60);
});

it('two nodes tell the same sources, until the Dockerfile or an argument differs', async () => {
  const [one, other] = [await apiBed(), await apiBed()];
  onTestFinished(async () => void (await Promise.all([one.close(), other.close()])));
  const Dockerfile = 'FROM scratch AS first\nARG A\nFROM scratch\nENV B=1\n';
  const sources = async (bed: typeof one, files = {}, query = '') => {
    const { body } = await bed.app.inject({
      method: 'POST',
      url: `/build?sources=1${query}`,
      headers: { 'content-type': 'application/x-tar' },
      payload: tarOfFiles({ Dockerfile, README: '1', ...files }),
    });
    const [, digest] = /"Sources":\{"Digest":"(\w{64})","Images":\[\]/.exec(body) ?? [];
    expect(digest, body).toBeDefined();
    return digest;
  };
  const first = await sources(one);
  expect([await sources(one), await sources(other, { README: '2' })]).toEqual([first, first]);
  const changed = [
    await sources(other, { Dockerfile: `${Dockerfile}USER 1` }),
    await sources(other, {}, '&buildargs={"A":"1"}'),
    await sources(other, {}, '&labels={"a":"1"}'),
    await sources(other, {}, '&target=first'),
  ];
  expect(new Set([first, ...changed]).size).toBe(5);
});
