// `docker pull` as the API answers it, from a registry on this machine that simulates Docker Hub.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';
import { type ImageRegistry, imageRegistry } from '../../../test/support/images/image_registry.ts';

describe('a pull', () => {
  let registry: ImageRegistry;
  let bed: ApiBed;
  beforeAll(async () => {
    registry = await imageRegistry([
      { repository: 'library/web', tag: '1', text: 'first' },
      { repository: 'library/web', tag: 'nano', text: 'other', os: 'windows' },
      { repository: 'library/web', tag: 'latest', text: 'second' },
      { repository: 'library/foreign', tag: 'latest', text: 'other', os: 'windows' },
    ]);
    bed = await apiBed(undefined, registry.address);
  });
  afterAll(async () => {
    await bed.close();
    await registry.close();
  });

  /** Its lines, without those of single layers. */
  async function pull(query: string): Promise<readonly string[]> {
    const { body } = await bed.app.inject({ method: 'POST', url: `/images/create?${query}` });
    return body
      .trim()
      .split('\r\n')
      .map((line) => JSON.parse(line))
      .filter(({ id }) => !/^[0-9a-f]{12}$/.test(id))
      .map(({ id = '', status, error }) => `${id}: ${status ?? error}`);
  }

  it('of all tags passes over those for other platforms', async () => {
    expect(await pull('fromImage=docker.io%2Flibrary%2Fweb')).toEqual([
      '1: Pulling from library/web',
      expect.stringMatching(/^: Digest: sha256:/),
      ': Status: Downloaded newer image for web:1',
      expect.stringMatching(/^nano: Skipped: .*windows/),
      'latest: Pulling from library/web',
      expect.stringMatching(/^: Digest: sha256:/),
      ': Status: Downloaded newer image for web:latest',
    ]);
    expect(bed.images.list().flatMap(({ repoTags }) => repoTags)).toEqual(['web:1', 'web:latest']);
  });

  it('of all tags fails when none is for this platform', async () => {
    expect((await pull('fromImage=foreign')).at(-1)).toMatch(/^: no image of .*foreign.* for platform linux/);
  });

  it('of what is here says so, whatever form the name has', async () => {
    for (const query of ['fromImage=web&tag=1', 'fromImage=index.docker.io%2Fweb%3A1']) {
      expect((await pull(query)).at(-1)).toBe(': Status: Image is up to date for web:1');
    }
  });
});
