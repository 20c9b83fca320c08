// What docker run gives a container of its host, on a real daemon: privileges, namespaces, devices, limits and the volumes of
// other containers. `skein run` does the same.
import { spawnSync } from 'node:child_process';
import { readFileSync, readlinkSync, rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import Dockerode from 'dockerode';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { lab, labName, projectRoot, socketOf } from '../cluster/support/lab.ts';
import { clientsOfThisRun, Docker, dockerClients } from '../support/api/docker_client.ts';

const ARCHIVE = `/tmp/${labName}-compat-options.tar`;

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
  beforeAll(async () => {
    docker = new Docker(client, socketOf('h1'));
    await docker.ok(['import', '--change', 'CMD ["sh"]', '--change', 'ENV PATH=/bin', ARCHIVE, 'box:1']);
  });
  afterAll(async () => {
    const ids = (await docker.ok(['ps', '-aq'])).split('\n').filter((id) => id !== '');
    await docker.run(['rm', '-f', '-v', ...ids]);
    docker.close();
  });
  const box = (options: readonly string[], script: string) =>
    docker.ok(['run', '--rm', ...options, 'box:1', 'sh', '-c', script]);

  it('--privileged has the capabilities of the host, its devices, and no filter', async () => {
    const own = /^CapBnd:\t(.*)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1];
    const text = await box(
      ['--privileged'],
      'grep -E "CapEff|Seccomp:" /proc/1/status; ls /dev/loop-control',
    );
    expect(text).toBe(`CapEff:\t${own}\nSeccomp:\t0\n/dev/loop-control`);
  });

  it('a command of another user can open its streams by name', async () => {
    await docker.ok(['run', '-d', '--name', 'streams', 'box:1', 'sleep', '1000']);
    const script = 'cat /dev/stdin >/dev/stdout; echo err >/dev/stderr';
    expect(await docker.run(['exec', '-i', '-u', '1000', 'streams', 'sh', '-c', script], 'in')).toMatchObject(
      {
        stdout: 'in',
        stderr: 'err\n',
      },
    );
    await docker.ok(['rm', '-f', 'streams']);
  });

  it('namespaces of the host and of other containers', async () => {
    const own = await box(['--pid', 'host', '--uts', 'host'], 'readlink /proc/self/ns/pid; hostname');
    const name = await docker.ok(['info', '--format', '{{.Name}}']);
    expect(own.split('\n')).toEqual([readlinkSync('/proc/self/ns/pid'), name]);
    await docker.ok(['run', '-d', '--name', 'donor', '--ipc', 'shareable', 'box:1', 'sleep', '1000']);
    const shared = ['--network', 'container:donor', '--pid', 'container:donor', '--ipc', 'container:donor'];
    const script =
      'for n in net ipc; do readlink /proc/self/ns/$n; done; hostname; cat /proc/1/cmdline | tr "\\0" " "';
    const [net, ipc, shownName, first] = (await box(shared, script)).split('\n');
    const donor = await docker.ok([
      'exec',
      'donor',
      'sh',
      '-c',
      'for n in net ipc; do readlink /proc/1/ns/$n; done; hostname',
    ]);
    expect(`${net}\n${ipc}\n${shownName}`).toBe(donor);
    expect(first).toMatch(/^sleep 1000/);
    await docker.ok(['rm', '-f', 'donor']);
    expect(await docker.fails(['run', '--rm', '--pid', 'container:donor', 'box:1'])).toMatch(
      /No such container: donor/,
    );
  });

  it('devices, and limits that inspect shows as they were asked', async () => {
    const options = ['--device', '/dev/loop-control:/dev/lc:r', '--shm-size', '1m', '--cpu-shares', '512'];
    const script = 'ls /dev/lc; df /dev/shm | tail -1; cat /proc/sys/kernel/domainname';
    const more = ['--domainname', 'example.com', '--memory', '32m', '--memory-reservation', '16m'];
    expect(await box([...options, ...more], script)).toMatch(/^\/dev\/lc\nshm\s+1024 .*\nexample.com$/s);
    await docker.ok([
      'create',
      '--name',
      'shown',
      ...options,
      ...more,
      '--security-opt',
      'label=disable',
      'box:1',
    ]);
    const format =
      '{{.HostConfig.CpuShares}} {{.HostConfig.MemoryReservation}} {{.HostConfig.ShmSize}} {{.HostConfig.SecurityOpt}}';
    expect(await docker.ok(['inspect', '--format', format, 'shown'])).toBe(
      '512 16777216 1048576 [label=disable]',
    );
    expect(await docker.fails(['run', '--rm', '--cpuset-cpus', '900', 'box:1'])).toMatch(
      /Requested CPUs are not available - requested 900, available: /,
    );
  });

  it('--link tells of another container, until rm --link', async () => {
    await docker.ok(['run', '-d', '--name', 'db', 'box:1', 'sleep', '1000']);
    await docker.ok(['create', '--name', 'linked', '--link', 'db:one', '--link', 'db:two', 'box:1', 'env']);
    await docker.ok(['rm', '--link', '/linked/one']);
    expect(await docker.ok(['inspect', '-f', '{{.HostConfig.Links}}', 'linked'])).toBe('[/db:/linked/two]');
    expect((await docker.ok(['start', '-a', 'linked'])).match(/\w+_NAME=.*/g)).toEqual([
      'TWO_NAME=/linked/two',
    ]);
    expect(await docker.fails(['create', '--link', 'nobody', 'box:1'])).toContain(
      'No such container: nobody',
    );
  });

  it('writable-cgroups needs no other privilege', async () => {
    const script = 'grep -c " /sys/fs/cgroup.* cgroup2* ro" /proc/mounts || true';
    expect(await box([], script)).not.toBe('0');
    expect(await box(['--security-opt', 'writable-cgroups=true'], script)).toBe('0');
  });

  it('--volumes-from, and a tmpfs that runs programs', async () => {
    await docker.ok(['run', '--name', 'donor', '-v', '/own', 'box:1', 'sh', '-c', 'echo hi > /own/note']);
    expect(await box(['--volumes-from', 'donor:ro'], 'cat /own/note; touch /own/x || echo refused')).toMatch(
      /^hi\nrefused$/,
    );
    const script = 'cp /bin/busybox /t/echo; /t/echo runs; stat -c %u /t';
    expect(await box(['--tmpfs', '/t:exec,uid=5'], script)).toBe('runs\n5');
    await docker.ok(['rm', '-v', 'donor']);
  });
});

describe('skein run', () => {
  const skein = (words: readonly string[], input = '') => {
    const env = { ...process.env, SKEIN_HOST: `unix://${socketOf('h1')}` };
    const { status, stdout, stderr } = spawnSync(`${projectRoot}bin/skein`, words, {
      env,
      input,
      encoding: 'utf8',
      timeout: 60_000,
    });
    return [status, stdout, stderr];
  };

  it('has the output, the input and the exit code of the container', () => {
    const script = 'cat; echo err >&2; exit 7';
    expect(skein(['run', '--rm', '-i', 'box:1', 'sh', '-c', script], 'hi\n')).toEqual([7, 'hi\n', 'err\n']);
    expect(skein(['run', '--rm', 'box:1', '/no/such'])[0]).toBe(127);
    const [code, id] = skein(['run', '-d', '--name', 'back', 'box:1', 'sleep', '1000']);
    expect([code, id]).toEqual([0, expect.stringMatching(/^[0-9a-f]{64}\n$/)]);
  });

  it('-t gives a terminal', () => {
    const command = `${projectRoot}bin/skein run --rm -it box:1 sh -c "tty; stty size; exit 3"`;
    const { status, stdout } = spawnSync(
      'script',
      ['-qec', `stty rows 33 cols 99; ${command}`, '/dev/null'],
      {
        env: { ...process.env, SKEIN_HOST: `unix://${socketOf('h1')}` },
        encoding: 'utf8',
        timeout: 60_000,
      },
    );
    // `script` ends its input with a character that the terminal may echo at any time.
    expect([status, stdout.replace('^@', '')]).toEqual([
      3,
      expect.stringMatching(/\/dev\/pts\/0\r\n33 99\r\n$/),
    ]);
  });
});

it('dockerode runs a container, enters it, copies its files and reads its figures', async () => {
  const docker = new Dockerode({ socketPath: socketOf('h1') });
  const container = await docker.createContainer({ Image: 'box:1', Cmd: ['sleep', '1000'] });
  onTestFinished(() => container.remove({ force: true }));
  await container.start();
  await container.putArchive(await buffer(await container.getArchive({ path: '/etc/hostname' })), {
    path: '/tmp',
  });
  const exec = await container.exec({
    Cmd: ['sh', '-c', 'cat /tmp/hostname -; exit 6'],
    AttachStdin: true,
    AttachStdout: true,
  });
  const stream = await exec.start({ hijack: true, stdin: true });
  stream.end('typed');
  expect(String(await buffer(stream))).toMatch(new RegExp(`${container.id.slice(0, 12)}\n.*typed$`, 's'));
  expect((await exec.inspect()).ExitCode).toBe(6);
  expect(await container.changes()).toContainEqual({ Path: '/tmp/hostname', Kind: 1 });
  expect((await container.stats({ stream: false, 'one-shot': true })).pids_stats?.current).toBe(1);
  await container.kill();
  expect(await container.wait()).toEqual({ StatusCode: 137 });
});

it.each(['crun', 'runc'])('with %s, mounts propagate as a bind asks', async (runtime) => {
  const docker = new Docker(dockerClients()[0] ?? expect.unreachable(), socketOf('h1'));
  const folder = await mkdtemp(join(tmpdir(), 'skt-shared-'));
  const onHost = (script: string) => run('sh', ['-ec', `cd ${folder}; ${script}`]);
  const mounting = (at: string) => `mkdir ${at}; mount -t tmpfs none ${at}; touch ${at}/file`;
  onTestFinished(async () => {
    await docker.run(['rm', '-f', 'mounts']);
    docker.close();
    await run('sh', ['-c', `umount -R ${folder}; rmdir ${folder}`]);
  });
  await run('mount', ['--make-shared', '-t', 'tmpfs', 'none', folder]);
  const binds = ['rprivate', 'rslave', 'rshared'].flatMap((how) => ['-v', `${folder}:/${how}:${how}`]);
  const options = ['--name', 'mounts', '--runtime', runtime, '--privileged', ...binds];
  await docker.ok(['run', '-d', ...options, 'box:1', 'sleep', '1000']);
  await onHost(mounting('host'));
  expect(await docker.ok(['exec', 'mounts', 'sh', '-c', 'echo /r*/host/file'])).toBe(
    '/rshared/host/file /rslave/host/file',
  );
  await docker.ok([
    'exec',
    'mounts',
    'sh',
    '-ec',
    `${mounting('/rslave/kept')}; ${mounting('/rshared/told')}`,
  ]);
  expect((await onHost('echo */file')).stdout).toBe('host/file told/file\n');
});
