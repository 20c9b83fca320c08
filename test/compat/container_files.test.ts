// The unmodified docker commands copy files into containers and out of them, list changes and export, on a real daemon.
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { skein } from '../../cli/test/fake_daemon.ts';
import { run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { daemonPid, lab, labName, projectRoot, runDirectoryOf, socketOf } from '../cluster/support/lab.ts';
import { clientsOfThisRun, Docker, dockerClients } from '../support/api/docker_client.ts';
import { tarOfFiles } from '../support/images/tar.ts';

const ARCHIVE = `/tmp/${labName}-compat-files.tar`;

beforeAll(async () => {
  await lab.down();
  await lab.up(1);
  await run(`${projectRoot}deploy/web-image.sh`, [ARCHIVE]);
});
afterAll(async () => {
  await lab.down();
  rmSync(ARCHIVE, { force: true });
});

describe.each(clientsOfThisRun())('docker $version', (client) => {
  let docker: Docker;
  let here: string;
  beforeAll(async () => {
    docker = new Docker(client, socketOf('h1'));
    here = mkdtempSync(join(tmpdir(), 'skt-files-'));
    mkdirSync(join(here, 'tree/below'), { recursive: true });
    writeFileSync(join(here, 'tree/below/note'), 'from the host\n');
    symlinkSync('below/note', join(here, 'tree/link'));
    await docker.ok(['import', '--change', 'CMD ["sh"]', '--change', 'ENV PATH=/bin', ARCHIVE, 'box:1']);
    await docker.ok(['run', '-d', '--name', 'runs', '-v', '/data', 'box:1', 'sleep', '1000']);
    await docker.ok(['create', '--name', 'waits', '-v', '/data', 'box:1', 'cat', '/data/tree/link']);
  });
  afterAll(async () => {
    await docker.run(['rm', '-f', '-v', 'runs', 'waits']);
    docker.close();
    rmSync(here, { recursive: true, force: true });
  });

  it.each(['runs', 'waits'])(
    'cp: a directory goes into the container that %s, and comes back',
    async (name) => {
      await docker.ok(['cp', join(here, 'tree'), `${name}:/data`]);
      await docker.ok(['cp', join(here, 'tree/below/note'), `${name}:/data/renamed`]);
      await docker.ok(['cp', `${name}:/data/tree`, join(here, `${name}-back`)]);
      expect(readlinkSync(join(here, `${name}-back/link`))).toBe('below/note');
      expect(readFileSync(join(here, `${name}-back/below/note`), 'utf8')).toBe('from the host\n');
      await docker.ok(['cp', '-L', `${name}:/data/tree/link`, join(here, `${name}-link`)]);
      expect(readFileSync(join(here, `${name}-link`), 'utf8')).toBe('from the host\n');
      const { bytes } = await docker.run(['cp', `${name}:/data/renamed`, '-']);
      expect(execFileSync('tar', ['-xO', 'renamed'], { input: bytes }).toString()).toBe('from the host\n');
      await docker.run(['cp', '-', `${name}:/data`], tarOfFiles({ typed: 'in' }));
      const { bytes: typed } = await docker.run(['cp', `${name}:/data/typed`, '-']);
      expect(execFileSync('tar', ['-xO'], { input: typed }).toString()).toBe('in');
    },
  );

  it('cp: what was copied before the start is there after it', async () => {
    expect(await docker.ok(['start', '-a', 'waits'])).toBe('from the host');
  });

  it('cp: the errors are those of dockerd', async () => {
    expect(await docker.fails(['cp', 'runs:/no/such', here])).toMatch(
      /Could not find the file \/no\/such in container runs|No such container:path: runs:\/no\/such/,
    );
    expect(await docker.fails(['cp', 'nobody:/etc', here])).toMatch(/No such container:(?:path:)? nobody/);
    expect(await docker.fails(['cp', join(here, 'tree'), 'runs:/bin/busybox'])).toMatch(
      /cannot copy directory/,
    );
  });

  it('diff: lists what the container changed', async () => {
    await docker.ok([
      'run',
      '--name',
      'changed',
      'box:1',
      'sh',
      '-c',
      'echo x >/www/new; mkdir /own; rm /bin/sleep',
    ]);
    expect(await docker.ok(['diff', 'changed'])).toBe('C /bin\nD /bin/sleep\nA /own\nC /www\nA /www/new');
    await docker.ok(['rm', 'changed']);
    await docker.ok(['create', '--name', 'same', 'box:1']);
    expect(await docker.ok(['diff', 'same'])).toBe('');
    await docker.ok(['rm', 'same']);
  });

  it('export: the root goes into a new image', async () => {
    const file = join(here, 'root.tar');
    await docker.ok(['export', '-o', file, 'runs']);
    expect(execFileSync('tar', ['-tf', file]).toString()).toMatch(/^bin\/busybox$/m);
    await docker.ok(['import', file, 'exported:1']);
    expect(await docker.ok(['run', '--rm', 'exported:1', '/bin/busybox', 'echo', 'runs'])).toBe('runs');
  });

  it('commit: makes an image with the changes on top, and with new defaults', async () => {
    const script = 'echo new >/www/new; rm /bin/sleep';
    await docker.ok(['run', '--name', 'base', '-e', 'A=1', 'box:1', 'sh', '-c', script]);
    const changes = ['--change', 'CMD ["cat", "/www/new"]', '--change', 'ENV B=2'];
    const id = await docker.ok(['commit', '-m', 'why', '-a', 'me', ...changes, 'base', 'made:1']);
    expect(id).toMatch(/^sha256:[0-9a-f]{64}$/);
    expect(await docker.ok(['run', '--rm', 'made:1'])).toBe('new');
    const format = '{{.Author}} {{.Comment}} {{.Config.Env}} {{len .RootFS.Layers}}';
    expect(await docker.ok(['inspect', 'made:1', '--format', format])).toBe('me why [PATH=/bin A=1 B=2] 2');
    expect(await docker.fails(['run', '--rm', 'made:1', 'sleep', '1'])).toContain(
      'executable file not found',
    );
    expect(await docker.ok(['history', '--format', '{{.Comment}}', 'made:1'])).toMatch(/^why\n/);
    const same = await docker.ok(['create', 'made:1']);
    await docker.ok(['commit', same, 'unchanged:1']);
    expect(await docker.ok(['inspect', 'unchanged:1', '--format', '{{len .RootFS.Layers}}'])).toBe('2');
    await docker.ok(['rm', 'base', same]);
  });

  it('cp, diff and export work for the container of a task', async () => {
    await docker.run(['swarm', 'leave', '--force']);
    await docker.ok(['swarm', 'init', '--advertise-addr', '127.0.0.1']);
    await docker.ok([
      'service',
      'create',
      '-d',
      '--no-resolve-image',
      '--stop-grace-period=1s',
      '--name',
      'web',
      'box:1',
      'sleep',
      '1000',
    ]);
    const id = await eventually(
      'a container',
      20_000,
      async () => (await docker.run(['ps', '-q', '-f', 'is-task=true'])).stdout.trim() || undefined,
    );
    await docker.ok(['cp', join(here, 'tree'), `${id}:/www`]);
    expect(await docker.ok(['exec', id, 'cat', '/www/tree/link'])).toBe('from the host');
    expect(await docker.ok(['diff', id])).toContain('A /www/tree/below/note');
    await docker.ok(['swarm', 'leave', '--force']);
  });
});

describe('skein', () => {
  const run = (...words: readonly string[]) => skein(words, { host: `unix://${socketOf('h1')}` });
  const here = mkdtempSync(join(tmpdir(), 'skt-files-'));
  afterAll(() => rmSync(here, { recursive: true, force: true }));

  it('copies, lists changes, commits and exports, as docker does', async () => {
    const docker = new Docker(dockerClients()[0] ?? fail(), socketOf('h1'));
    await docker.ok(['import', '--change', 'CMD ["sh"]', '--change', 'ENV PATH=/bin', ARCHIVE, 'box:1']);
    await docker.ok(['create', '--name', 'own', 'box:1']);
    mkdirSync(join(here, 'tree'));
    writeFileSync(join(here, 'tree/note'), 'text');
    symlinkSync('note', join(here, 'tree/link'));
    expect(await run('cp', join(here, 'tree'), 'own:/new')).toEqual({ code: 0, stdout: '', stderr: '' });
    expect(await run('cp', `${here}/tree/.`, 'own:/www')).toMatchObject({ code: 0 });
    expect((await run('diff', 'own')).stdout).toBe(
      'A /new\nA /new/link\nA /new/note\nC /www\nA /www/link\nA /www/note\n',
    );
    await run('cp', 'own:/new', here);
    expect(readlinkSync(join(here, 'new/link'))).toBe('note');
    await run('cp', '-L', 'own:/new/link', join(here, 'followed'));
    expect(readFileSync(join(here, 'followed'), 'utf8')).toBe('text');
    expect((await run('cp', 'own:/nothing', here)).stderr).toContain('Could not find the file /nothing');
    expect((await run('cp', join(here, 'tree'), 'own:/new/note')).stderr).toContain('cannot copy directory');
    await run('export', '-o', join(here, 'root.tar'), 'own');
    expect(execFileSync('tar', ['-tf', join(here, 'root.tar')]).toString()).toMatch(/^new\/note$/m);
    const { stdout } = await run('commit', '--change', 'CMD ["cat", "/new/note"]', 'own', 'committed:1');
    expect(stdout).toMatch(/^sha256:/);
    expect(await docker.ok(['run', '--rm', 'committed:1'])).toBe('text');
    await docker.ok(['rm', 'own']);
    docker.close();
  });
});

function fail(): never {
  throw new Error('no docker command is installed: see deploy/prepare.sh --test');
}

it('a daemon that is killed in the middle of a copy leaves nothing behind', async () => {
  const docker = new Docker(dockerClients()[0] ?? fail(), socketOf('h1'));
  await docker.ok(['import', '--change', 'CMD ["sh"]', '--change', 'ENV PATH=/bin', ARCHIVE, 'box:1']);
  await docker.ok(['create', '--name', 'cut', 'box:1', 'echo', 'starts']);
  const upload = request({
    socketPath: socketOf('h1'),
    method: 'PUT',
    path: '/containers/cut/archive?path=/',
    headers: { 'content-type': 'application/x-tar' },
  });
  upload.on('error', () => undefined);
  upload.write(tarOfFiles({ big: Buffer.alloc(100_000) }).subarray(0, 50_000));
  const parent = await daemonPid('h1');
  const roots = () =>
    readdirSync(`${runDirectoryOf('h1')}/containers`).filter((name) => name.endsWith('-files'));
  await eventually('a helper at work', 20_000, async () => roots().length > 0);
  const { stdout } = await run('ps', ['--ppid', String(parent), '-o', 'pid=,args=']);
  const helpers = [...stdout.matchAll(/^ *(\d+) .*file_process\.js$/gm)].map(([, pid]) => pid);
  expect(helpers, 'one at work and a spare').toHaveLength(2);
  await lab.stop('h1', { hard: true });
  await eventually('their end', 10_000, async () => helpers.every((pid) => !existsSync(`/proc/${pid}`)));
  await lab.start('h1');
  expect(await docker.ok(['start', '-a', 'cut'])).toBe('starts');
  expect(roots()).toEqual([]);
  await docker.ok(['rm', 'cut']);
  docker.close();
});
