import { expect, it, onTestFinished } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';
import { fitting } from './history.ts';

const ROW = {
  Release: 12,
  Created: 'About a minute ago',
  State: 'interrupted',
  Author: 'certificate pipeline at 10.0.0.9',
  ShortCommit: '0123abc+',
  Cause: 'rollback to 10',
  Changes: 'update web (Image, Env); create worker',
};

it.each([
  [80, 'Release Created State Author ShortCommit Changes'],
  [140, 'Release Created State Author ShortCommit Cause Changes'],
])('fits a terminal of %i columns', (width, names) => {
  const { table, rows } = fitting([ROW], width);
  const cells = table.map((name) => Math.max(10, String(rows[0]?.[name]).length + 3));
  expect(table.join(' ')).toBe(names);
  expect(cells.reduce((sum, cell) => sum + cell) - 3).toBeLessThanOrEqual(width);
});

it('reads the configs of a daemon that knows no stacks, and a deploy names the older manager', async () => {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  const Labels = { 'skein.stack.release': '3', 'skein.stack.state': 'detached' };
  const Engine = { Plugins: [{ Type: 'Feature', Name: 'stacks' }] };
  daemon.answers = {
    'GET /skein/stacks/shop/releases': { status: 404, json: { message: 'page not found' } },
    'GET /configs': { json: [{ CreatedAt: '2026-01-01T00:00:00Z', Spec: { Labels } }] },
    'GET /nodes': { json: [{ Spec: { Role: 'manager' }, Description: { Hostname: 'h2', Engine } }] },
    'GET /swarm': { json: {} },
    'GET /skein/volumes': { json: { Copies: [] } },
    ...Object.fromEntries(
      ['networks', 'services', 'tasks', 'secrets'].map((path) => [`GET /${path}`, { json: [] }]),
    ),
  };
  const run = (line: string) => skein(line.split(' '), { host: daemon.host });
  expect((await run('stack history --format {{.Release}}:{{.State}} shop')).stdout).toBe('3:detached\n');
  expect((await run('stack rollback shop')).stderr).toContain('upgrade h2 first');
});
