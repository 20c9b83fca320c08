// Lists each route and each gRPC method with each role in `roles.txt`, and makes every call that the list refuses.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ruleOf } from '../../daemon/api/access/route_rules.ts';
import { type TwoStacks, twoStacks } from '../../daemon/api/access/test/two_stacks.ts';
import { METHOD_ROLES } from '../../manager/access/method_roles.ts';
import { isAtLeast, ROLES, type Role } from '../../shared/api/access.ts';
import { systemClock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { DAEMON_METHODS } from '../../shared/wire/buildkit.ts';
import { allRoutes } from '../support/api/all_routes.ts';
import { methodsOfAllTables } from '../support/method_tables.ts';
import { NO_META } from '../support/objects.ts';
import { RawClient } from './support/raw_client.ts';
import { presented, type RunningManager, runManager } from './support/running_manager.ts';

const LIMITED = [
  ['view', 'watcher'],
  ['deploy', 'ci'],
] as const;
/** The builder of a grant refuses these. All of BuildKit's methods come through `POST /grpc`. */
const OF_THE_WHOLE_CACHE = /\/(?:DiskUsage|Prune)$/;
const CLOSED = /^(?:needs-role|caller-not-allowed|method-not-served)$/;

const methods = (await methodsOfAllTables()).map(({ path }) => path).sort();
let bed: TwoStacks;
let manager: RunningManager;
let local: RpcConnection;

beforeAll(async () => {
  [bed, manager] = await Promise.all([twoStacks(), runManager()]);
  const path = join(manager.directory, 'run', 'manager.sock');
  local = new RpcConnection({ clock: systemClock }, { target: { kind: 'unix', path } });
  await manager.store.update((tx) => {
    for (const [id, role, endsAt] of [
      ['view', 'view', 0],
      ['deploy', 'deploy', 0],
      ['ended', 'deploy', 1],
    ] as const) {
      const spec = { name: id, role, stacks: ['shop'], sshKeys: [], endsAt, createdBy: 'root' };
      tx.create('access', { id, meta: NO_META, kind: 'grant', spec });
    }
  });
});
afterAll(async () => {
  local.close();
  await Promise.all([bed.close(), manager.stop()]);
});

/** Calls with an empty message, as the manager's own daemon does. @returns the code of the error */
async function callLocally(path: string, grantId: string): Promise<string> {
  const same = (bytes: Buffer) => bytes;
  const codecs = { encodeRequest: same, decodeRequest: same, encodeResponse: same, decodeResponse: same };
  const service = client<{ call(bytes: Buffer, context: CallContext): Promise<Buffer> }>(
    { call: { kind: 'unary', path, allow: [], timeoutMs: 30_000, ...codecs } },
    local,
  );
  const context = { peer: { kind: 'local', grantId }, signal: new AbortController().signal } as const;
  return service.call(Buffer.alloc(0), context).then(
    () => 'answered',
    (error: unknown) => (error instanceof SkeinError ? error.code : String(error)),
  );
}

it('the list is as it was reviewed', async () => {
  const row = (name: string, least: Role) =>
    `${ROLES.map((role) => (isAtLeast(role, least) ? role : '-').padEnd(8)).join('')}${name}\n`;
  const rows = [
    ...(await allRoutes(bed.here.backend)).map(({ key, method, path, isUpgrade }) =>
      row(isUpgrade ? `${key} (upgrade)` : key, ruleOf(method, path).role),
    ),
    row('GET /images/*/json', ruleOf('GET', '/images/*', 'name/json').role),
    ...methods.map((path) => row(path, METHOD_ROLES.get(path) ?? 'admin')),
    ...Object.values(DAEMON_METHODS).map(({ path }) =>
      row(path, OF_THE_WHOLE_CACHE.test(path) ? 'admin' : ruleOf('POST', '/grpc').role),
    ),
  ];
  await expect(rows.join('')).toMatchFileSnapshot('roles.txt');
});

it('every row of the methods has a method', () => {
  expect([...METHOD_ROLES.keys()].filter((path) => !methods.includes(path))).toEqual([]);
});

it.each(LIMITED)('the role %s is refused at each route above it', async (role, name) => {
  for (const { key, method, path, isUpgrade } of await allRoutes(bed.here.backend)) {
    const least = ruleOf(method, path).role;
    if (!isAtLeast(role, least)) {
      const url = path.replace(/:\w+|\*/g, 'shop_web.2');
      const message = `${key} needs the role ${least}, and ${name} has ${role}`;
      expect(await bed.ask(name, `${method} /v1.44${url}?node=worker`, undefined, isUpgrade)).toEqual({
        status: 403,
        text: method === 'HEAD' ? '' : JSON.stringify({ message }),
      });
    }
  }
  expect(bed.forwarded).toEqual([]);
});

it.each(LIMITED)('the role %s is refused at each method above it', async (role) => {
  for (const path of methods.filter((one) => !isAtLeast(role, METHOD_ROLES.get(one) ?? 'admin'))) {
    expect(await callLocally(path, role), path).toMatch(CLOSED);
  }
  expect(await callLocally('/skein.v1.Control/ListServices', role)).toBe('answered');
});

it.each(['ended', 'removed'])('a grant that is %s calls no method', async (grantId) => {
  for (const path of METHOD_ROLES.keys()) {
    expect(await callLocally(path, grantId), path).toBe('grant-ended');
  }
});

it('the leader checks a call that another manager has forwarded', async () => {
  const other = new RawClient(manager.port, presented(await manager.join('manager')));
  const headers = { 'skein-forwarded-peer-bin': Buffer.from('{"kind":"local","grantId":"view"}') };
  try {
    const { code } = await other.call('/skein.v1.Control/GetUnlockKey', new Uint8Array(0), { headers });
    expect(code).toBe('needs-role');
  } finally {
    other.close();
  }
});
