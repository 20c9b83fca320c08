// Writes down which operations of the Engine API skein lacks, by asking it. After a change:
// npx vitest run test/docs -u
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ApiBed, apiBed } from '../support/api/api_bed.ts';
import { OPERATIONS } from './operations.ts';

const HEAD = `# Operations of the Engine API

skein speaks the Docker Engine API, versions 1.24 to 1.54. It serves every operation of version 1.50, except those below.
They answer 501 and their name. So does a field or flag that skein cannot honour.

`;
/** A call with these would wait for events, or ask a registry. */
const HARMLESS: Readonly<Record<string, { readonly url?: string; readonly payload?: object }>> = {
  'GET /events': { url: '/events?until=1' },
  'POST /auth': { payload: { serveraddress: '127.0.0.1:1', username: 'a', password: 'b' } },
  'GET /distribution/{name}/json': { url: '/distribution/127.0.0.1:1/none/json' },
};

let bed: ApiBed;
beforeAll(async () => {
  bed = await apiBed();
});
afterAll(() => bed.close());

async function isServed(operation: string): Promise<boolean> {
  const [method = '', path = ''] = operation.split(' ');
  const { url = path.replace(/\{\w+\}/g, 'none'), payload = {} } = HARMLESS[operation] ?? {};
  const hasBody = method === 'POST' || method === 'PUT';
  const answer = await bed.app.inject({
    method: method as 'GET',
    url,
    ...(hasBody && { headers: { 'content-type': 'application/json' }, payload }),
  });
  return answer.statusCode !== 501;
}

it('the page of operations says what is not served', async () => {
  let page = HEAD;
  for (const operation of Object.values(OPERATIONS).flat()) {
    if (!(await isServed(operation))) {
      page += `- \`${operation}\`\n`;
    }
  }
  await expect(page).toMatchFileSnapshot('../../docs/api-operations.md');
});
