// On a manager, docker's commands reach the containers of every node: both clients, real daemons, one of them killed.
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { useCluster } from '../cluster/support/cluster.ts';
import { LOCAL_SSH, run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { type Host, lab, logOf, projectRoot, runDirectoryOf, socketOf } from '../cluster/support/lab.ts';
import { service } from '../cluster/support/services.ts';
import { clientsOfThisRun, Docker, dockerClients } from '../support/api/docker_client.ts';

const cluster = useCluster({ managers: 2, workers: 1 });

/** A replica on each host, so that one of them is this manager's own. */
beforeAll(async () => {
  const Command = ['/bin/sh', '-c', 'echo begun; exec sleep 1000'];
  await cluster.on('h1').createService(service('box', { replicas: 3, container: { Command } }));
  await cluster.whole('box', 3);
});

async function replicaOn(host: Host): Promise<string> {
  const node = (await cluster.on('h1').nodes()).find(({ Description }) => Description.Hostname === host);
  const task = (await cluster.on('h1').tasks('box')).find(({ NodeID }) => NodeID === node?.ID);
  return `box.${task?.Slot}`;
}

describe.each(clientsOfThisRun())('docker $version at a manager', (client) => {
  test.each(['h1', 'h2', 'h3'] as const)('exec, logs and inspect of a replica on %s', async (host) => {
    // h2 does not lead: it asks the leader where the replica is.
    const docker = new Docker(client, socketOf('h2'));
    const name = await replicaOn(host);
    const script = 'cat; echo $HOSTNAME; echo err >&2; exit 9';
    const { code, stdout, stderr } = await docker.run(['exec', '-i', name, 'sh', '-c', script], 'typed\n');
    const id = await docker.ok(['inspect', '--format', '{{.Id}}', name]);
    expect({ code, stdout, stderr }).toEqual({
      code: 9,
      stdout: `typed\n${id.slice(0, 12)}\n`,
      stderr: 'err\n',
    });
    expect(await docker.ok(['exec', id.slice(0, 12), 'echo', 'by id'])).toBe('by id');
    expect(await docker.ok(['logs', name])).toBe('begun');
    expect((await docker.run(['exec', name, 'nothing'])).code).toBe(127);
    docker.close();
  });

  test('cp and top reach a task on a worker, also by the id of the task', async () => {
    const docker = new Docker(client, socketOf('h2'));
    const name = await replicaOn('h3');
    const taskId = (await docker.ok(['inspect', '-f', '{{.Name}}', name])).split('.')[2] ?? '';
    const { bytes } = await docker.run(['cp', `${name}:/etc/hostname`, '-']);
    await docker.ok(['cp', '-', `${taskId}:/tmp`], bytes);
    await docker.ok(['exec', taskId.slice(0, 12), 'cmp', '/etc/hostname', '/tmp/hostname']);
    expect(await docker.ok(['top', name])).toContain('sleep 1000');
    docker.close();
  });

  test('a container that nobody has is not found', async () => {
    const docker = new Docker(client, socketOf('h2'));
    expect((await docker.run(['exec', 'box.99', 'true'])).stderr).toContain('No such container: box.99');
    docker.close();
  });
});

test('both logs say who ran what where, whatever the client claims', async () => {
  const url = `http://skein/containers/${await replicaOn('h3')}/exec`;
  const headers = ['-H', 'content-type: application/json', '-H', 'skein-client: somebody'];
  await run('curl', ['-fsS', '--unix-socket', socketOf('h2'), ...headers, '-d', '{"Cmd":["noted"]}', url]);
  await expect
    .poll(async () => (await logOf('h3')).find((line) => line.includes('"program":"noted"')))
    .toMatch(/"client":"uid 0[^"]* on manager \w{25}","container":"box\./);
  expect((await logOf('h2')).findLast((line) => line.includes('/exec"'))).toMatch(
    /"client":"uid 0[^"]*","node":"\w{25}"/,
  );
});

test('a command on another node answers a client that asks for no upgrade', async () => {
  const post = async (path: string, json: object) => {
    const flags = ['-fsS', '-m', '30', '-H', 'content-type: application/json', '-d', JSON.stringify(json)];
    return (await run('curl', [...flags, '--unix-socket', socketOf('h2'), `http://skein${path}`])).stdout;
  };
  const made = await post(`/containers/${await replicaOn('h3')}/exec`, {
    Cmd: ['echo', 'hello'],
    AttachStdout: true,
  });
  expect(await post(`/exec/${JSON.parse(made).Id}/start`, {})).toContain('hello');
});

test('a large copy takes a direct channel in both directions, and arrives whole', async () => {
  const docker = new Docker(dockerClients()[0] ?? expect.unreachable(), socketOf('h2'));
  const folder = await mkdtemp(join(tmpdir(), 'skt-copy-'));
  onTestFinished(() => rm(folder, { recursive: true }).finally(() => docker.close()));
  const [name, bytes] = [await replicaOn('h3'), randomBytes(20_000_000)];
  await writeFile(join(folder, 'sent'), bytes);
  await docker.ok(['cp', join(folder, 'sent'), `${name}:/tmp/large`]);
  await docker.ok(['cp', `${name}:/tmp/large`, join(folder, 'back')]);
  expect(bytes.equals(await readFile(join(folder, 'back')))).toBe(true);
  expect(await docker.fails(['cp', `${name}:/no/such`, folder])).toMatch(/no\/such/);
  expect((await logOf('h2')).filter((line) => line.includes('no direct channel'))).toEqual([]);
});

test('skein reaches a replica of a service through ssh', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skt-ssh-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'ssh'), LOCAL_SSH, { mode: 0o755 });
  const path = `PATH=${folder}:${projectRoot}bin:${process.env['PATH']}`;
  const words = [
    path,
    'skein',
    '-H',
    `ssh://h2${socketOf('h2')}`,
    'exec',
    '-i',
    'box',
    'sh',
    '-c',
    'cat; exit 4',
  ];
  expect(await run('env', words, { input: 'typed', mayFail: true })).toMatchObject({
    code: 4,
    stdout: 'typed',
  });
});

test('attach ends with the exit code of a task on another node', async () => {
  const Command = ['/bin/sh', '-c', 'until [ -e /tmp/end ]; do echo waits; sleep 0.1; done; exit 5'];
  const placement = { Constraints: ['node.hostname==h3'] };
  await cluster.on('h1').createService(service('ending', { container: { Command }, placement }));
  await cluster.whole('ending', 1);
  const skein = spawn(`${projectRoot}bin/skein`, ['-H', `unix://${socketOf('h2')}`, 'attach', 'ending']);
  onTestFinished(async () => {
    skein.kill('SIGKILL');
    await cluster.on('h1').call('DELETE', '/services/ending');
  });
  const closed = once(skein, 'close');
  await once(skein.stdout, 'data');
  await lab.exec('h3', ['skein', 'exec', '-d', 'ending.1', 'touch', '/tmp/end']);
  expect(await closed).toEqual([5, null]);
});

test("a client that dies while attached leaves no file open on the container's node", async () => {
  const Command = ['/bin/sleep', '1000'];
  const placement = { Constraints: ['node.hostname==h3'] };
  await cluster.on('h1').createService(service('silent', { container: { Command }, placement }));
  await cluster.whole('silent', 1);
  const [task] = await cluster.on('h1').tasks('silent');
  const pid = (await readFile(`${runDirectoryOf('h3')}/skeind.pid`, 'utf8')).trim();
  const openLogs = async () => {
    const { stdout } = await run('find', [`/proc/${pid}/fd`, '-lname', `*${task?.ID}*/log-*`], {
      mayFail: true,
    });
    return stdout.split('\n').length - 1;
  };
  const before = await openLogs();
  const skein = spawn(`${projectRoot}bin/skein`, ['-H', `unix://${socketOf('h2')}`, 'attach', 'silent']);
  onTestFinished(async () => {
    skein.kill('SIGKILL');
    await cluster.on('h1').call('DELETE', '/services/silent');
  });
  await expect.poll(openLogs).toBe(before + 1);
  skein.kill('SIGKILL');
  await expect.poll(openLogs).toBe(before);
});

test('skein ps --cluster lists the containers of all nodes', async () => {
  const command = ['ps', '--cluster', '--filter', 'label=com.docker.swarm.service.name=box', '--format'];
  const { stdout } = await promisify(execFile)(
    `${projectRoot}bin/skein`,
    [...command, '{{.Node}} {{slice .Names 0 4}}'],
    { env: { ...process.env, SKEIN_HOST: `unix://${socketOf('h2')}` } },
  );
  expect(stdout).toBe('h1 box.\nh2 box.\nh3 box.\n');
});

test('the name of a replica follows it from this manager to another node', async () => {
  const docker = new Docker(dockerClients()[0] ?? expect.unreachable(), socketOf('h2'));
  onTestFinished(() => docker.close());
  const on = (host: Host) => service('mover', { placement: { Constraints: [`node.hostname==${host}`] } });
  await cluster.on('h1').createService(on('h2'));
  const [first] = await cluster.whole('mover', 1);
  await cluster.on('h1').updateService('mover', () => on('h3'));
  const moved = await eventually('the new task', 30_000, async () =>
    (await cluster.running('mover')).find(({ ID }) => ID !== first?.ID),
  );
  const id = moved?.Status.ContainerStatus?.ContainerID;
  expect(await docker.ok(['exec', 'mover.1', 'hostname'])).toBe(id?.slice(0, 12));
});

test('port-forward brings an unpublished port of a service to this machine', async () => {
  await cluster.on('h1').createService(service('web', { placement: { Constraints: ['node.hostname==h3'] } }));
  await cluster.whole('web', 1);
  const skein = spawn(`${projectRoot}bin/skein`, ['port-forward', 'web', '18099:80'], {
    env: { ...process.env, SKEIN_HOST: `unix://${socketOf('h2')}` },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await once(skein.stdout, 'data');
    expect(await (await fetch('http://127.0.0.1:18099/')).text()).toContain('replica=');
  } finally {
    skein.kill('SIGINT');
    await once(skein, 'close');
  }
});

test('a command ends with a reason when its node dies, and large output arrives whole', async () => {
  const [client] = dockerClients();
  if (client === undefined) {
    throw new Error('there is no docker client');
  }
  const docker = new Docker(client, socketOf('h1'));
  const name = await replicaOn('h3');
  const large = await docker.run(['exec', name, 'head', '-c', '20000000', '/dev/zero']);
  expect([large.code, large.stderr, large.bytes.length]).toEqual([0, '', 20_000_000]);
  const waiting = docker.run(['exec', name, 'sh', '-c', 'touch /tmp/waits; sleep 1000']);
  await eventually('the command runs', 10_000, async () =>
    (await docker.run(['exec', name, 'ls', '/tmp/waits'])).code === 0 ? true : undefined,
  );
  await lab.kill('h3');
  expect((await waiting).stderr + (await waiting).stdout).toContain('connection to the node was lost');
  expect((await waiting).code).toBe(1);
  docker.close();
});
