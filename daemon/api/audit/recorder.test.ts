import { afterEach, beforeEach, expect, it } from 'vitest';
import { AS_HEADER } from '../../../shared/api/access.ts';
import type { AuditList } from '../../../shared/api/audit.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { allRoutes } from '../../../test/support/api/all_routes.ts';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';
import { PRIVATE_KEY } from '../../../test/support/ssh_keys.ts';
import { actionOf, isKept } from './actions.ts';

const Labels = { [STACK_LABEL]: 'shop' };
let bed: ApiBed;
beforeEach(async () => {
  bed = await apiBed();
  await bed.addGrant({ name: 'ci', role: 'deploy', stacks: ['shop'] });
  await bed.addGrant({ name: 'ana', role: 'view', stacks: [] });
});
afterEach(() => bed.close());

function call(as: string, line: `${'GET' | 'POST' | 'DELETE'} ${string}`, payload?: object) {
  const [method, url = ''] = line.split(' ') as ['GET', string];
  return bed.app.inject({
    method,
    url,
    headers: as === '' ? {} : { [AS_HEADER]: as },
    ...(payload && { payload }),
  });
}

async function audit(query = ''): Promise<readonly string[]> {
  const { Lines } = (await call('', `GET /skein/audit${query}`)).json<AuditList>();
  return Lines.map(({ As, Action, Object: name, Stack, Outcome, Detail }) =>
    [As, Action, name, Stack, Outcome, Detail].join('|'),
  );
}

it('keeps changes and refusals with the names of their objects, and no allowed read', async () => {
  const { ID } = (
    await call('ci', 'POST /secrets/create', { Name: 'shop_key', Labels, Data: 'c2VzYW1l' })
  ).json();
  await call('ana', `GET /secrets/${ID}`);
  await call('ana', `DELETE /secrets/${ID}`);
  await call('ana', 'GET /skein/audit');
  // The name of a refused call is looked up after its answer.
  await bed.backend.auditFiles.settled();
  await call('ci', `DELETE /secrets/${ID}`);
  await call('', 'DELETE /services/none');
  await call('gone', 'GET /services');
  expect((await audit()).toSorted()).toEqual([
    'ana|audit|||refused|GET /skein/audit needs the role admin, and ana has view',
    expect.stringMatching(/^ana\|secret rm\|shop_key\|shop\|refused\|.* needs the role deploy/),
    'ci|secret create|shop_key|shop|done|',
    'ci|secret rm|shop_key|shop|done|',
    expect.stringMatching(/^gone\|service ls\|\|\|refused\|grant gone has ended/),
    '|service rm|none||failed|not-found',
  ]);
  expect(await audit('?who=ana&stack=shop&refused=1')).toHaveLength(1);
  expect((await call('', 'GET /skein/audit?limit=1')).json()).toMatchObject({ HasMore: true, Warnings: [] });
});

it('keeps no secret, also where a client puts one by mistake', async () => {
  const ContainerSpec = { Image: 'web:1', Env: ['A=sesame'], Args: ['sesame'] };
  await call('', 'POST /services/create', { Name: 'web', TaskTemplate: { ContainerSpec } });
  await call('', 'POST /skein/access/grants', { Name: PRIVATE_KEY, Role: 'view', SshKeys: [PRIVATE_KEY] });
  await call('', 'POST /images/create?fromImage=me:sesame@127.0.0.1:1/web');
  const lines = await audit();
  expect([lines.length, lines.join()]).toEqual([3, expect.not.stringContaining('sesame')]);
});

it('a worker keeps nothing', async () => {
  bed.backend.accessBook.clear();
  await call('', 'POST /volumes/create', { Name: 'data' });
  expect(await audit()).toEqual([]);
});

it('refuses a negative ttl', async () => {
  const answer = await call('', 'POST /skein/access/grants', { Name: 'new', Role: 'view', TTL: -1 });
  expect(answer.statusCode).toBe(400);
});

it('every kept route has an action of plain words', async () => {
  const kept = (await allRoutes(bed.backend)).filter(isKept);
  expect(kept.length).toBeGreaterThan(50);
  expect(
    kept.map((route) => actionOf(route)).filter((action) => !/^[a-z-]+(?: [a-z-]+)*$/.test(action)),
  ).toEqual([]);
});
