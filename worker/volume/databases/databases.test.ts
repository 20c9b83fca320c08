// The guard and the watch on real folders. Containers and their processes are tables here.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ONE_OFF_LABEL } from '../../../shared/api/one_off.ts';
import { silentLogger as log } from '../../../shared/log.ts';
import type { ContainerTask } from '../../../shared/model/task.ts';
import { serverKind } from '../../../shared/server_command.ts';
import { containerSpec, task, taskSpec } from '../../../test/support/objects.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import type { NodeContainer, NodeSight, Writer } from './api.ts';
import { DatabaseWatch } from './database_watch.ts';
import { contentOf, exists, identify, serversAmong, sightingsIn } from './host_sight.ts';
import { ServerGuard } from './server_guard.ts';
import { describeWriter } from './writer.ts';

const POSTGRES = ['docker-entrypoint.sh', 'postgres'];
const SHARED = { 'skein.shared-writes': 'true' };

interface Wish {
  /** Absent: a plain container. */
  readonly service?: string;
  readonly image?: string;
  readonly words?: readonly string[];
  /** The last words, which the spec gives as arguments. */
  readonly args?: readonly string[];
  /** Absent: its command. */
  readonly process?: string;
  /** Folders of the node, each at a target of that name. */
  readonly mounts?: readonly string[];
  readonly readOnly?: boolean;
  readonly labels?: Record<string, string>;
  readonly task?: Partial<ContainerTask>;
}

const DB: Wish = { service: 'db' };
const SCRIPTED: Wish = {
  service: 'db',
  image: 'one.example/acme/db:1',
  words: ['/run.sh'],
  process: 'postgres',
};

/** Another service of that image. Its spec gives the last words as arguments. */
function scripted(words: readonly string[], args = 0): Wish {
  return { ...SCRIPTED, service: 'new', words, args: words.slice(words.length - args) };
}

function folderWith(files: readonly string[]): string {
  const top = mkdtempSync(join(tmpdir(), 'skein-databases-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  for (const path of files.map((file) => join(top, file))) {
    mkdirSync(path.endsWith('/') ? path : dirname(path), { recursive: true });
    if (!path.endsWith('/')) {
      writeFileSync(path, '');
    }
  }
  return top;
}

class Node {
  readonly clock = new VirtualClock();
  readonly root: string;
  readonly ended: string[] = [];
  watch: DatabaseWatch;
  private readonly guard: ServerGuard;
  private readonly containers = new Map<string, NodeContainer & { writer: Writer | undefined; wish: Wish }>();
  private readonly sight: NodeSight = {
    containers: () => [...this.containers.values()],
    writerOf: (id) => this.containers.get(id)?.writer,
    serversIn: async (id) => {
      const { process, words = POSTGRES } = this.containers.get(id)?.wish ?? {};
      return new Set([serverKind(process === undefined ? words : [process]) ?? []].flat());
    },
    contentOf,
    identify,
    exists,
  };

  constructor(files: readonly string[] = ['d/PG_VERSION']) {
    this.root = folderWith(files);
    const parts = { clock: this.clock, log, sight: this.sight, sightings: sightingsIn({ log }, this.root) };
    this.watch = new DatabaseWatch(parts);
    this.guard = new ServerGuard(parts);
  }

  /** Adds a container, or changes it. */
  put(id: string, wish: Wish, phase: NodeContainer['phase'] = 'running'): void {
    const { service, image = 'postgres:16', words = POSTGRES, labels = {}, readOnly = false } = wish;
    const mounts = (wish.mounts ?? ['d']).map(
      (name) => ({ type: 'bind', source: join(this.root, name), target: `/${name}`, readOnly }) as const,
    );
    const spec = containerSpec({
      image,
      labels,
      args: wish.args ?? [],
      mounts: mounts.map((mount) => ({ ...mount, source: `/srv${mount.target}` })),
    });
    const ofService = {
      id,
      serviceId: service ?? '',
      serviceName: service ?? '',
      spec: taskSpec({ container: spec }),
    };
    const status = { ...task({ id: 't' }).status, state: phase === 'created' ? 'ready' : 'running' } as const;
    const writer = describeWriter({
      id,
      name: service ?? id,
      task:
        service === undefined
          ? undefined
          : task({ ...ofService, desiredState: 'running', status, ...wish.task }),
      spec,
      image: { id: image, cmd: ['postgres'], volumes: [] },
      words,
      mounts,
    });
    this.containers.set(id, { id, phase, startedAt: this.clock.now(), writer, wish });
  }

  /** @returns why it does not start, or nothing */
  async ask(id: string, wish: Wish): Promise<string> {
    this.put(id, wish, 'created');
    const writer = this.sight.writerOf(id);
    if (writer !== undefined && writer.task === undefined) {
      return this.guard.refuseSecond(writer).then(() => '', String);
    }
    const held = new AbortController();
    const turn = this.guard.awaitTurn(id, {
      tasks: () => [...this.containers.values()].flatMap((one) => one.writer?.task ?? []),
      onWait: (reason) => held.abort(new Error(reason)),
      endTask: (old) => this.ended.push(old),
      signal: held.signal,
    });
    return turn.then(() => '', String);
  }

  async verdict(name = 'd') {
    return (await this.watch.verdicts())((path) => path === join(this.root, name));
  }

  /** Lets time pass until the watch has come to this verdict. */
  async until(verdict: object, name = 'd'): Promise<void> {
    this.watch.wake();
    const advance = async () => {
      await this.clock.advance(2_000);
      expect(await this.verdict(name)).toEqual(verdict);
    };
    await vi.waitFor(advance, { timeout: 20_000, interval: 1 });
  }

  restart(): void {
    void this.watch.stop();
    const sightings = sightingsIn({ log }, this.root);
    this.watch = new DatabaseWatch({ clock: this.clock, log, sight: this.sight, sightings });
  }
}

function beside(first: Wish, second: Wish, files?: readonly string[]): Promise<string> {
  const node = new Node(files);
  node.put('first', first);
  return node.ask('second', second);
}

describe('the guard', () => {
  it.each<[string, Wish, Wish]>([
    ['a plain container', DB, {}],
    ['the image with other flags', DB, { words: ['docker-entrypoint.sh', '-c', 'fsync=off'] }],
    ['the server of another image', DB, { service: 'new', image: 'gis:1', words: ['/usr/bin/postgres'] }],
    ['the server beside a script that runs it', SCRIPTED, { service: 'new' }],
    [
      'the script from another registry and tag',
      SCRIPTED,
      { ...SCRIPTED, service: 'new', image: 'two.example/db:2' },
    ],
    ['the script with one more argument', SCRIPTED, scripted(['/run.sh', 'again'], 2)],
    ['the entrypoint with a flag', SCRIPTED, scripted(['/run.sh', '--port=2'], 1)],
    ['the script behind env', SCRIPTED, scripted(['env', 'A=1', 'sh', '/run.sh'], 4)],
    ['the script behind a shell', SCRIPTED, scripted(['sh', '/run.sh'], 2)],
    ['the script in the line of a shell', SCRIPTED, scripted(['sh', '-ec', 'exec /run.sh'], 3)],
    ['the script without its flag', { ...SCRIPTED, words: ['/run.sh', '-v'] }, scripted(['/run.sh'])],
    [
      'a longer line of a shell',
      { ...SCRIPTED, words: ['sh', '-c', '/run.sh'] },
      scripted(['sh', '-c', '/run.sh 2']),
    ],
  ])('holds back %s', async (_, first, second) => {
    expect(await beside(first, second)).toMatch(/\/d is the database of db.*`skein service scale db=0`/);
  });

  it.each<[string, Wish, Wish]>([
    ['a client', DB, { words: ['docker-entrypoint.sh', 'psql', '-U', 'postgres'] }],
    ['a script of the same image', DB, { service: 'setup', words: ['sh', '-c', 'psql -f /init.sql'] }],
    ['a backup tool', DB, { service: 'side', image: 'backup:1', words: ['pg_dump', 'postgres'] }],
    ['a question', DB, { words: [...POSTGRES, '--version'] }],
    ['another kind of server', DB, { service: 'cache', image: 'redis:7', words: ['redis-server'] }],
    ['another command of the image', SCRIPTED, { ...SCRIPTED, service: 'side', words: ['/backup.sh'] }],
    ['a command behind the entrypoint', SCRIPTED, scripted(['/run.sh', 'pg_dump', 'shop'], 2)],
    [
      'a command behind a wrapper',
      { ...SCRIPTED, words: ['/entrypoint.sh'] },
      scripted(['/entrypoint.sh', '/setup.sh']),
    ],
    ['the help of the script', SCRIPTED, scripted(['/run.sh', '--help'])],
    ['a bare shell', { ...SCRIPTED, words: ['sh', '-c', '/run.sh'] }, scripted(['sh'])],
    [
      'the first step of its script',
      { ...SCRIPTED, words: ['sh', '-c', '/setup.sh && /run.sh'] },
      scripted(['sh', '-c', '/setup.sh']),
    ],
    ['a reader', DB, { service: 'new', readOnly: true }],
    ['a second with the label', DB, { service: 'new', labels: SHARED }],
    ['a second beside a first with the label', { ...DB, labels: SHARED }, {}],
    ['the server beside a sidecar', { service: 'side', words: ['sleep', '900'] }, DB],
    ['two plain containers', {}, {}],
  ])('starts %s', async (_, first, second) => {
    expect(await beside(first, second)).toBe('');
  });

  it('starts an application and its worker on uploads with the name of a database file', async () => {
    const app = { service: 'web', image: 'app:1', words: ['/start'] };
    expect(await beside(app, { ...app, service: 'worker' }, ['d/dump.rdb', 'd/node.lock'])).toBe('');
  });

  it('starts two servers that share only their scripts, or an empty folder beside their own', async () => {
    expect(await beside(DB, { service: 'new' }, ['d/init.sql'])).toBe('');
    const files = ['a/PG_VERSION', 'b/', 'd/'];
    expect(await beside({ ...DB, mounts: ['a', 'd'] }, { service: 'new', mounts: ['b', 'd'] }, files)).toBe(
      '',
    );
  });

  it('holds back a second replica, unless its data is a cache', async () => {
    expect(await beside(DB, { ...DB, task: { slot: 2 } })).toContain('`skein service scale db=1`');
    const cache = { ...DB, labels: { 'skein.wait-for-data': 'false' } };
    expect(await beside(cache, { ...cache, task: { slot: 2 } })).toBe('');
  });

  it('holds back a task beside a plain container, and beside a repair', async () => {
    expect(await beside({}, DB)).toContain('`skein stop first`');
    const node = new Node();
    node.put('old', DB);
    await node.until({ isDatabase: true, server: 'db' });
    node.put('old', DB, 'exited');
    const command = { labels: { [ONE_OFF_LABEL]: 'db' }, jobIteration: 1 };
    node.put('repair', { service: 'db-run', words: ['pg_resetwal'], task: command });
    expect(await node.ask('next', DB)).toContain('`skein service rm db-run`');
  });

  it('starts one of two that ask at the same moment on empty files', async () => {
    const node = new Node(['d/pgdata/']);
    const answers = await Promise.all(['a', 'b', 'c'].map((service) => node.ask(service, { service })));
    expect(answers.filter((answer) => answer === '')).toHaveLength(1);
  });

  it('finds the files through a link, and inside a wider mount', async () => {
    const node = new Node(['srv/pg/PG_VERSION']);
    symlinkSync(join(node.root, 'srv/pg'), join(node.root, 'link'));
    node.put('first', { ...DB, mounts: ['srv/pg'] });
    expect(await node.ask('linked', { service: 'new', mounts: ['link'] })).toContain('/link is the database');
    expect(await node.ask('wider', { service: 'new', mounts: ['srv'] })).toContain('/srv is the database');
  });

  it('ends the old task of a start-first update', async () => {
    const node = new Node();
    node.put('old', DB);
    await node.ask('new', {
      ...DB,
      task: { meta: { ...task({ id: 't' }).meta, createdAt: task({ id: 't' }).meta.createdAt + 1 } },
    });
    expect(node.ended).toEqual(['old']);
  });

  it('keeps the place of a server that restarts, and frees it when its service is gone', async () => {
    const node = new Node();
    const second = { ...SCRIPTED, service: 'new' };
    node.put('old', SCRIPTED);
    await node.until({ isDatabase: true, server: 'db' });
    const status = { ...task({ id: 't' }).status, state: 'failed', timestamp: node.clock.now() } as const;
    node.put('old', { ...SCRIPTED, task: { status } }, 'exited');
    expect(await node.ask('second', second)).toContain('waiting until db has left');
    expect(await node.ask('next', SCRIPTED)).toBe('');
    // Its script has not started the server yet.
    node.put('next', { ...SCRIPTED, process: 'sh' });
    await node.clock.advance(20_000);
    expect(await node.ask('second', second)).toContain('is the database of db');
    node.put('next', { ...SCRIPTED, task: { desiredState: 'remove' } }, 'exited');
    expect(await node.ask('second', second)).toBe('');
  });
});

describe('the watch', () => {
  it('remembers a database while it is stopped, also after a restart, until its file is gone', async () => {
    const node = new Node(['d/logfile', 'd/pg/PG_VERSION', 'cache/dump.rdb']);
    node.put('first', { ...SCRIPTED, mounts: ['d', 'cache'] });
    await node.until({ isDatabase: false }, 'cache');
    node.put('first', SCRIPTED, 'exited');
    node.restart();
    expect(await node.verdict()).toEqual({ isDatabase: true, server: 'db' });
    rmSync(join(node.root, 'd/pg'), { recursive: true });
    node.put('app', { service: 'web', words: ['/start'] });
    await node.until({ isDatabase: false });
  });

  it('says nothing of a lone file, and denies it once a task has run there without a server', async () => {
    const node = new Node(['d/dump.rdb']);
    expect(await node.verdict()).toEqual({});
    node.put('app', { service: 'web', image: 'redis:7', words: ['/start'] });
    await node.until({ isDatabase: false });
  });
});

it.each([
  [['PG_VERSION'], ['postgres']],
  [
    ['index.php', '18/docker/PG_VERSION', 'r/appendonlydir/'],
    ['redis', 'postgres'],
  ],
  [['a/b/c/d/PG_VERSION'], []],
])('in %j, the search finds %j', async (files, kinds) => {
  expect([...(await contentOf(folderWith(files))).files.keys()]).toEqual(kinds);
});

it('the search follows no link', async () => {
  const folder = folderWith([]);
  symlinkSync(folderWith(['PG_VERSION']), join(folder, 'data'));
  expect((await contentOf(folder)).files.size).toBe(0);
});

it.each([
  ['mongod', [], ['mongo']],
  ['java', ['-cp', 'lib/*', 'org.opensearch.bootstrap.OpenSearch'], ['elasticsearch']],
  ['beam.smp', ['-root', '/opt/couchdb/bin/..'], ['couchdb']],
  ['java', ['-jar', 'elasticsearch-client.jar'], []],
  ['redis-server', ['--sentinel'], []],
])('a process %s %j is a server of %j', async (name, args, kinds) => {
  const script = join(folderWith([]), name);
  writeFileSync(script, '#!/bin/sh\necho up; read line\n', { mode: 0o755 });
  const child = spawn(script, args);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  expect([...(await serversAmong([child.pid ?? 0]))]).toEqual(kinds);
});
