import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { task, taskSpec } from '../../test/support/objects.ts';
import type { ImageConfig } from '../../worker/image/api.ts';
import { guardServers } from './server_guard.ts';

const OFFICIAL = { entrypoint: ['docker-entrypoint.sh'], cmd: ['postgres'] };
const IMAGES: Readonly<Record<string, Pick<ImageConfig, 'entrypoint' | 'cmd'>>> = {
  'postgres:16': OFFICIAL,
  'acme/db:1': OFFICIAL,
  'scripted:1': { entrypoint: [], cmd: ['/run.sh'] },
  'scripted:2': { entrypoint: [], cmd: ['/start.sh'] },
  'backup:1': { entrypoint: ['pg_dump'], cmd: ['postgres'] },
  'box:1': { entrypoint: [], cmd: ['sh'] },
};
const SHARED = { 'skein.shared-writes': 'true' };

interface Wish {
  /** Absent: a plain container. */
  readonly service?: string;
  readonly image?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly labels?: Record<string, string>;
  readonly readOnly?: boolean;
}

/** @returns the refusal of the second container, or nothing */
async function start(first: Wish, second: Wish, file = 'PG_VERSION'): Promise<string> {
  const source = mkdtempSync(join(tmpdir(), 'skein-guard-'));
  onTestFinished(() => rmSync(source, { recursive: true }));
  writeFileSync(join(source, file), '');
  const wishOf = (id: string) => (id === 'first' ? first : second);
  const specOf = (id: string) => {
    const { image = 'postgres:16', command = [], args = [], labels = {} } = wishOf(id);
    return { ...taskSpec().container, image, command, args, labels };
  };
  const mountsOf = ({ readOnly = false }: Wish) =>
    [{ source, target: '/d', readOnly, propagation: 'rprivate', recursive: true }] as const;
  const node: Parameters<typeof guardServers>[0] = {
    containers: () => [{ id: 'first', phase: 'running', mounts: mountsOf(first) }],
    image: (id) => ({ id: specOf(id).image, config: IMAGES[specOf(id).image] as ImageConfig }),
    task: (id) => {
      const { service } = wishOf(id);
      const spec = taskSpec({ container: specOf(id) });
      return service === undefined ? undefined : task({ id, serviceId: service, serviceName: service, spec });
    },
    plain: (id) => ({ name: id, config: { spec: specOf(id) } }),
  };
  return guardServers(node, 'second', mountsOf(second)).then(() => '', String);
}

const DB = { service: 'db' };

it.each<[Wish, Wish]>([
  [DB, {}],
  [DB, { args: ['-c', 'fsync=off'] }],
  [DB, { args: ['postgres', '--single'] }],
  [DB, { command: ['/usr/lib/postgresql/16/bin/postgres'] }],
  [DB, { image: 'acme/db:1' }],
  [DB, { image: 'acme/db:1', service: 'new', args: ['-c', 'fsync=off'] }],
  [{ ...DB, args: ['sh', '-c', 'exec postgres'] }, {}],
  [{ ...DB, image: 'scripted:1' }, { image: 'scripted:2' }],
  [
    { ...DB, image: 'box:1', args: ['serve'] },
    { image: 'box:1', args: ['serve'] },
  ],
])('beside %j, refuses %j', async (first, second) => {
  expect(await start(first, second)).toMatch(/\/d is the database of db.*`skein service scale db=0`/);
});

it.each<[Wish, Wish]>([
  [DB, { args: ['psql', '-U', 'postgres'] }],
  [DB, { args: ['sh'] }],
  [DB, { args: ['tar', 'c', '/d'] }],
  [DB, { command: ['pg_dump'], args: ['postgres'] }],
  [DB, { args: ['postgres', '--version'] }],
  [DB, { args: ['--help'] }],
  [DB, { image: 'backup:1' }],
  [DB, { image: 'backup:1', service: 'side' }],
  [DB, { readOnly: true }],
  [DB, { labels: SHARED }],
  [{ ...DB, labels: SHARED }, {}],
  [DB, { ...DB, image: 'acme/db:1' }],
  [{ ...DB, image: 'box:1', args: ['serve'] }, { image: 'box:1' }],
  [{ args: ['sleep', '1000'] }, DB],
  [{}, {}],
])('beside %j, starts %j', async (first, second) => {
  expect(await start(first, second)).toBe('');
});

it('refuses a task while a plain container serves its database', async () => {
  expect(await start({}, DB)).toContain('`skein stop first`');
});

it('leaves other data alone', async () => {
  expect(await start(DB, {}, 'upload')).toBe('');
});
