// The guards that hold for all routes: the log of changes, and the limit of labels.
import type { FastifyInstance } from 'fastify';
import { pino } from 'pino';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ApiBed, apiBed } from '../../test/support/api/api_bed.ts';
import { buildApi } from './app.ts';

const SECRET = 'c2VjcmV0';
const Labels = { a: 'x'.repeat(256 * 1024) };
const web = (more: object) => ({ Name: 'web', TaskTemplate: { ContainerSpec: { Image: 'web:1', ...more } } });
const Mounts = [{ Type: 'volume', Source: 'v', Target: '/v', VolumeOptions: { Labels } }];

const lines: string[] = [];
let bed: ApiBed;
let app: FastifyInstance;
beforeAll(async () => {
  bed = await apiBed();
  app = await buildApi({ backend: bed.backend, log: pino({}, { write: (line) => lines.push(line) }) });
});
afterAll(async () => {
  await app.close();
  await bed.close();
});

test.each<['POST' | 'DELETE', string, object, RegExp, number]>([
  ['POST', '/services/create', web({ Env: [`A=${SECRET}`] }), /^web \w+$/, 201],
  ['DELETE', '/services/web', {}, /^web$/, 200],
  ['POST', '/secrets/create', { Name: 'key', Data: SECRET }, /^key \w+$/, 201],
  ['POST', '/volumes/create', { Labels: { a: SECRET } }, /^\w{64}$/, 201],
  ['DELETE', `/volumes/none?x=${SECRET}`, {}, /^none$/, 404],
  ['POST', `/images/create?fromImage=me:${SECRET}@localhost/a`, {}, /@localhost\/a$/, 400],
])('%s %s leaves one line without secrets', async (method, url, payload, object, status) => {
  lines.length = 0;
  await app.inject({ url: '/volumes' });
  await app.inject({ method, url, payload });
  await expect.poll(() => lines).toHaveLength(1);
  expect(JSON.parse(lines.join())).toMatchObject({
    client: 'unknown',
    method,
    object: expect.stringMatching(object),
    status,
  });
  expect(lines.join()).not.toContain(SECRET);
});

test.each<[string, object]>([
  ['volumes', { Labels }],
  ['networks', { Name: 'n', Driver: 'bridge', Labels }],
  ['containers', { Image: 'web:1', Labels }],
  ['containers', { Image: 'web:1', HostConfig: { Mounts } }],
  ['services', web({ Labels })],
  ['services', web({ Mounts })],
])('%s with too many labels are refused', async (kind, payload) => {
  const { statusCode, body } = await bed.app.inject({ method: 'POST', url: `/${kind}/create`, payload });
  expect(`${statusCode} ${body.slice(0, 200)}`).toMatch(/^400 .*labels take 262145 bytes/);
});
