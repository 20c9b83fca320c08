import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';
import { service, task } from '../test/objects.ts';
import { escaped, withColours } from './controls.ts';

const ODD = 'odd\u001b]0;title\u0007\u009b2J\r\u202e';
const plain = service('web');
const web = { ...plain, Spec: { ...plain.Spec, Labels: { a: ODD } } };

let daemon: FakeDaemon;
beforeAll(async () => {
  daemon = await FakeDaemon.start();
  daemon.answers = {
    'GET /services/web': { json: web },
    'GET /networks': { json: [] },
    'GET /tasks': { json: [task(web, 1, 'failed', { error: `${ODD}\nforged` })] },
    'GET /images/web/history': { json: [{ Id: 'a', Created: 0, Size: 0, CreatedBy: ODD, Comment: ODD }] },
    'GET /events': { json: { Type: 'volume', Action: 'create', Actor: { ID: `${ODD}\nforged` } } },
    'DELETE /volumes/v': { status: 500, json: { message: ODD } },
  };
});
afterAll(() => daemon.stop());

test.each([
  'service ps --no-trunc --no-resolve web',
  'service inspect --pretty web',
  'service inspect web',
  'service inspect -f {{.Spec.Labels.a}} web',
  'image history --no-trunc web',
  'events',
  'volume rm v',
])('%s shows control characters as escapes', async (line) => {
  const { stdout, stderr } = await skein(line.split(' '), {
    host: daemon.host,
    terminal: { columns: 80, rows: 24 },
  });
  expect(stdout + stderr).toContain('odd\\u001b]0;title\\u0007\\u009b2J');
  expect(stdout + stderr).not.toMatch(/(?![\n\t])\p{C}|^forged/mu);
});

test('a program gets the exact value from a template', async () => {
  const { stdout } = await skein(['service', 'inspect', '-f', '{{.Spec.Labels.a}}', 'web'], {
    host: daemon.host,
  });
  expect(stdout).toBe(`${ODD}\n`);
});

test('escaped JSON has the same value', async () => {
  const same = fc.property(fc.string({ unit: fc.constantFrom(...ODD, '\\', '"', '\n') }), (text) => {
    expect(JSON.parse(escaped(JSON.stringify(text)))).toBe(text);
  });
  await fc.assert(same, { seed: 1 });
});

test('the output of a build keeps its colours, and cannot clear the screen', () => {
  expect(String(withColours('\u001b[91mred\u001b[2J'))).toBe('\u001b[91mred\\u001b[2J');
});
