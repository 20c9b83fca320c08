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
