// The real restic, in the oldest and in a recent version, against folders and a small REST server on the loopback.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { BackupStatus } from '../../shared/api/backups.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import { checkBackups } from '../../shared/doctor/backup_checks.ts';
import { condaTool } from '../../test/support/conda_tools.ts';
import { Restic } from './restic.ts';
import { STALL_MS } from './stall.ts';

const PROGRAMS = ['/usr/bin/restic', condaTool('restic-18')].filter((path) => path && existsSync(path));
const signal = new AbortController().signal;
const work = { signal, onProgress: () => undefined };

describe.each(PROGRAMS)('%s', (program = '') => {
  let folder = '';
  let server: Server;
  let mood: 'well' | 'append-only' | 'hung' | 'broken' | 'a lock vanishes';
  const open = (repository: string) =>
    new Restic(
      { clock },
      { cache: join(folder, 'cache'), keys: join(folder, 'keys') },
      { repository, environment: { RESTIC_PASSWORD: 'sesame' }, sshKey: '', knownHosts: '', caCert: '' },
    );
  const data = () => join(folder, 'data [a]');
  const repository = () => join(data(), 'repository');
  const served = () => open(`rest:http://127.0.0.1:${(server.address() as AddressInfo).port}/`);

  /** The first version of restic's REST protocol. */
  async function answer(method: string, path: string, body: Buffer, range = ''): Promise<[number, Buffer?]> {
    const file = join(repository(), path.replace(/^\/data\/(..)/, '/data/$1/$1'));
    if (mood === 'broken' || (mood === 'append-only' && method === 'DELETE' && !path.startsWith('/locks'))) {
      return [mood === 'broken' ? 502 : 403];
    }
    if (method === 'POST' || method === 'DELETE') {
      await (method === 'POST' ? writeFile(file, body) : rm(file));
      return [200];
    }
    if (mood === 'a lock vanishes' && path.startsWith('/locks/')) {
      // restic lists the locks, asks for the size of each, and then reads it.
      mood = method === 'HEAD' ? 'well' : mood;
      return [200, Buffer.from(JSON.stringify(['a'.repeat(64)]))];
    }
    if (path.endsWith('/')) {
      const all = await readdir(file, { recursive: true, withFileTypes: true });
      return [200, Buffer.from(JSON.stringify(all.filter((one) => one.isFile()).map(({ name }) => name)))];
    }
    const [from = 0, to = Infinity] = range.match(/\d+/g)?.map(Number) ?? [];
    return existsSync(file) ? [200, (await readFile(file)).subarray(from, to + 1)] : [404];
  }

  beforeAll(async () => {
    vi.stubEnv('PATH', `${dirname(program)}:${process.env['PATH']}`);
    folder = await mkdtemp(join(tmpdir(), 'skt-restic-'));
    await mkdir(join(data(), 'cache'), { recursive: true });
    for (const name of ['kept', 'log', 'cache/.hidden']) {
      await writeFile(join(data(), name), name);
    }
    await open(repository()).create(signal);
    server = createServer(async (request, response) => {
      const body = await buffer(request);
      if (mood !== 'hung') {
        const [status, content] = await answer(
          request.method ?? '',
          request.url ?? '',
          body,
          request.headers.range,
        );
        response.writeHead(status, { 'content-length': content?.length ?? 0 }).end(content);
      }
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
  });
  beforeEach(() => {
    mood = 'well';
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    server.closeAllConnections();
    server.close();
    await rm(folder, { recursive: true, force: true });
  });

  it('leaves out subfolders, files and the repository, although a server has that', async () => {
    const keyIds = await served().keyIds(signal);
    const omitted = { folders: [join(data(), 'cache')], files: [join(data(), 'log')], keyIds };
    const id = await served().backup({ paths: [data()], parent: '', omitted }, [], work);
    await served().restore(id, [data()], join(folder, 'out'), signal);
    const restored = await readdir(join(folder, 'out', data()), { recursive: true });
    expect(restored.sort()).toEqual(['cache', 'kept', 'repository']);
  });

  it('names an append-only server, and adds no file there', async () => {
    const files = async () => (await readdir(repository(), { recursive: true })).sort();
    const ids = (await served().snapshots(signal)).map(({ id }) => id);
    const before = await files();
    mood = 'append-only';
    await expect(served().forget(ids, signal)).rejects.toThrow(/403.*`skein backup set --append-only`/);
    expect((await files()).filter((name) => !before.includes(name) && !name.startsWith('locks'))).toEqual([]);
  });

  it('finds a corrupt file, and after the advised move a new backup is whole', async () => {
    const [path, source] = [join(folder, 'second repository'), { paths: [join(data(), 'kept')], parent: '' }];
    const restic = open(path);
    await restic.create(signal);
    await writeFile(join(data(), 'kept'), randomBytes(100_000));
    const damaged = await restic.backup(source, [], work);
    execFileSync('sh', ['-c', 'printf spoiled | dd conv=notrunc status=none of="$(find data -size +90k)"'], {
      cwd: path,
    });
    const CorruptFiles = (await restic.check('128M', signal)).flatMap(({ file }) => file ?? []);
    const Cluster = { Repository: path, Damage: 'it is damaged', CorruptFiles };
    const [finding] = checkBackups({ Cluster, Data: [] } as unknown as BackupStatus, 0);
    execFileSync('sh', ['-c', `skein() { :; }; ${finding?.command}`]);
    expect(await restic.check('100%', signal)).toMatchObject([{ kind: 'index' }]);
    await restic.rebuildIndex(signal);
    expect(await restic.isWhole([damaged], signal)).toBe(false);
    expect(await restic.isWhole([], signal)).toBe(false);
    await restic.backup(source, [], work);
    expect(await restic.isWhole([], signal)).toBe(true);
    expect(await restic.check('100%', signal)).toEqual([]);
  }, 120_000);

  it('gives the reason why a target does not open', async () => {
    mood = 'broken';
    await expect(served().repositoryId(signal)).rejects.toMatchObject({
      code: 'repository-closed',
      message: expect.stringContaining('502'),
    });
  });

  it('makes a pass although the lock of another restic vanishes', async () => {
    mood = 'a lock vanishes';
    const restic = served();
    const source = { paths: [join(data(), 'kept')], parent: '', stallMs: STALL_MS };
    const id = await restic.whenUnlocked(work, () => restic.backup(source, [], work));
    expect(await restic.isWhole([id], signal)).toBe(true);
  }, 120_000);

  it('ends a pass that makes no progress', async () => {
    mood = 'hung';
    const pass = served().backup({ paths: [data()], parent: '', stallMs: 1_000 }, [], work);
    await expect(pass).rejects.toThrow('took no data for 1 s');
  });
});
