// Volumes of services on a cluster: what the local driver's options mount, and that a replica finds its data again. Volumes
// on servers are tried on virtual machines (test/lab).
import { readFile, rm, writeFile } from 'node:fs/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Docker, dockerClients } from '../support/api/docker_client.ts';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import type { TaskJson } from './support/engine.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, labName, socketOf, stateOf } from './support/lab.ts';
import { service } from './support/services.ts';
import { inside } from './support/traffic.ts';

const cluster = useCluster({ managers: 1, workers: 2 });
const TMPFS = { type: 'tmpfs', device: 'tmpfs', o: 'size=1m,mode=0700' };

const skein = (line: string) => lab.exec('h1', ['skein', ...line.split(' ')], { mayFail: true });

interface Wanted {
  readonly replicas?: number;
  readonly driver?: { readonly Name?: string; readonly Options?: Readonly<Record<string, string>> };
  readonly host?: Host;
}

function withVolume(name: string, { replicas = 1, driver, host }: Wanted = {}) {
  const options = driver === undefined ? {} : { VolumeOptions: { DriverConfig: driver } };
  const mount = { Type: 'volume', Source: name, Target: '/data', ...options };
  return service(name, {
    replicas,
    container: { Mounts: [mount] },
    ...(host !== undefined && { placement: { Constraints: [`node.hostname==${host}`] } }),
  });
}

async function output(task: TaskJson | undefined, line: string): Promise<string> {
  return (await inside(task?.Status.ContainerStatus?.PID ?? 0, line)).stdout.trim();
}

async function isMounted(host: Host, volume: string): Promise<boolean> {
  return (await readFile('/proc/self/mountinfo', 'utf8')).includes(
    `${stateOf(host)}/volumes/${volume}/_data `,
  );
}

describe('a volume with a file system', () => {
  test('is shared by the replicas of a node, outlives a killed daemon, and goes with the last replica', async () => {
    await cluster
      .on('h1')
      .createService(withVolume('memory', { replicas: 2, driver: { Options: TMPFS }, host: 'h2' }));
    const [one, other] = await cluster.whole('memory', 2);
    expect(await output(one, 'df -k /data | tail -1; echo kept >/data/note')).toMatch(/^tmpfs\s+1024 /);
    expect(await output(other, 'cat /data/note')).toBe('kept');

    await lab.stop('h2', { hard: true });
    await lab.start('h2');
    await cluster
      .on('h1')
      .updateService('memory', (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 3 } } }));
    const newest = (await cluster.whole('memory', 3)).find(({ ID }) => ID !== one?.ID && ID !== other?.ID);
    expect(await output(newest, 'cat /data/note')).toBe('kept');
    expect(await isMounted('h2', 'memory')).toBe(true);
    await cluster.remove('memory');
    await eventually('nothing is mounted', 10_000, async () => !(await isMounted('h2', 'memory')));
  });

  test('options that cannot work are refused when the service is made', async () => {
    const refused = (driver: NonNullable<Wanted['driver']>) =>
      cluster.on('h1').createService(withVolume('wrong', { driver }));
    await expect(refused({ Options: { type: 'nfs', o: 'addr=nas' } })).rejects.toThrow(
      'missing required option: "device"',
    );
    await expect(refused({ Options: { colour: 'blue' } })).rejects.toThrow('invalid option: "colour"');
  });

  test('a service with a driver that no node has waits and says so', async () => {
    const driver = { Name: 'acme/blocks', Options: { size: '10' } };
    await cluster.on('h1').createService(withVolume('blocks', { driver }));
    await eventually('the reason', 10_000, async () => {
      const tasks = await cluster.on('h1').tasks('blocks');
      expect(tasks.map(({ Status }) => `${Status.State} ${Status.Err}`)).toEqual([
        'pending no suitable node (volume driver acme/blocks is not installed on 3 nodes)',
      ]);
      return true;
    });
    await cluster.remove('blocks');
  });
});

describe('a database on a worker', () => {
  // Only its process has the name of a server.
  const SCRIPT = `printf '#!/bin/sh\\necho 17 >/data/PG_VERSION; while sleep 1; do :; done' >/tmp/postgres; chmod +x /tmp/postgres; /tmp/postgres`;
  const SERVER = ['/bin/sh', '-c', SCRIPT];
  const database = (name: string) =>
    service(name, {
      shell: SCRIPT,
      container: { Mounts: [{ Type: 'volume', Source: 'rows', Target: '/data' }] },
      placement: { Constraints: ['node.hostname==h2'] },
    });
  const says = (name: string, text: string) =>
    eventually('the reason', 30_000, async () =>
      (await skein(`service ps --no-trunc ${name}`)).stdout.includes(text),
    );

  test('gets no further replica, once its node has seen its server', async () => {
    await cluster.on('h1').createService(database('rows'));
    await cluster.whole('rows', 1);
    await eventually(
      'the refusal',
      30_000,
      async () => (await skein('service scale --dry-run rows=2')).code !== 0,
    );
    expect(await skein('service scale rows=2')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('volume rows is a database'),
    });
  });

  test('gets no second server by a plain container, but its clients run', async () => {
    const run = (...command: readonly string[]) =>
      lab.exec('h2', ['skein', 'run', '--rm', '-v', 'rows:/data', WEB_IMAGE, ...command], { mayFail: true });
    expect(await run(...SERVER)).toMatchObject({
      code: 125,
      stderr: expect.stringMatching(/\/data is the database of rows.*`skein service scale rows=0`/),
    });
    expect(await run('cat', '/data/PG_VERSION')).toMatchObject({ code: 0, stdout: '17\n' });
  });

  test('holds a second service back through restarts, until the advice is followed', async () => {
    await cluster.on('h1').createService(database('second'));
    await says('second', '`skein service scale rows=0`');
    await lab.stop('h2', { hard: true });
    await lab.start('h2');
    await skein('service update --force rows');
    await cluster.whole('rows', 1);
    await says('second', '`skein service scale rows=0`');
    await skein('service scale -d rows=0');
    await cluster.whole('second', 1);
    await skein('service scale -d rows=1');
    await says('rows', '`skein service scale second=0`');
    await skein('service update -d --label-add skein.shared-writes=true rows');
    await cluster.whole('rows', 1);
    await skein('service update -d --label-rm skein.shared-writes rows');
    await cluster.remove('second');
  });

  test('is updated one task after the other, also as a global service with start-first', async () => {
    const mount = { Type: 'volume', Source: 'members', Target: '/data' };
    const spec = service('members', {
      shell: SCRIPT,
      global: true,
      container: { Mounts: [mount] },
      placement: { Constraints: ['node.hostname==h2'] },
      update: { Order: 'start-first' },
    });
    await cluster.on('h1').createService(spec);
    const [old] = await cluster.whole('members', 1);
    await eventually('its file', 30_000, async () => (await output(old, 'ls /data')) === 'PG_VERSION');
    expect(await skein('service update --force members')).toMatchObject({ code: 0 });
    const tasks = await cluster.on('h1').tasks('members');
    expect(tasks.map(({ Status }) => Status.State).sort()).toEqual(['running', 'shutdown']);
    await cluster.remove('members');
    await eventually(
      'its volume to go',
      30_000,
      async () => (await skein('volume rm --node h2 members')).code === 0,
    );
  });

  test('waits for a plain container that has become its server', async () => {
    const onHome = (line: string) => lab.exec('h2', ['skein', ...line.split(' ')], { mayFail: true });
    await skein('service scale -d rows=0');
    await lab.exec('h2', [
      ...`skein create --name mine --stop-signal KILL -v rows:/data ${WEB_IMAGE}`.split(' '),
      ...SERVER,
    ]);
    await eventually('its start', 30_000, async () => (await onHome('start mine')).code === 0);
    await skein('service scale -d rows=1');
    await says('rows', '`skein stop mine`');
    await onHome('stop mine');
    await cluster.whole('rows', 1);
    await onHome('rm mine');
  });

  test('gets no empty twin by a plain container, unless a person has made that', async () => {
    const create = (host: Host) =>
      lab.exec(host, ['skein', 'create', '--name', 'twin', '-v', 'rows:/data', WEB_IMAGE], { mayFail: true });
    for (const host of ['h1', 'h3'] as const) {
      expect((await create(host)).stderr).toContain(
        'volume rows has its home on h2, so it would be empty here',
      );
    }
    expect((await skein('volume create rows')).stderr).toContain('has its home on h2');
    expect(await create('h1')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('has its home on h2'),
    });
    await skein('rm twin');
    expect((await skein('volume rm rows')).code).toBe(0);
  });

  test('is reached by the volume commands of a manager', async () => {
    expect((await skein('volume inspect -f {{.Mountpoint}} rows')).stdout).toContain(stateOf('h2'));
    expect((await skein('volume rm rows')).stderr).toMatch(/h2 \(home of rows\).*--node/);
    expect((await skein('volume rm --node h2 rows')).stderr).toContain('volume is in use');
    await skein('volume create --node h3 --label t=1 spare');
    await skein('volume create --node h3 stray');
    expect((await skein('volume ls -q --node h3 -f label=t')).stdout).toBe('spare\n');
    expect((await skein('volume prune -af --node h3 --filter label=t')).stdout).toContain('spare');
    await eventually('its removal', 30_000, async () => (await skein('volume rm stray')).code === 0);
    expect((await skein('volume inspect --node h3 stray')).stderr).toContain('no such volume');
    await cluster.remove('rows');
    await eventually('its removal', 30_000, async () => (await skein('volume rm --node h2 rows')).code === 0);
  });
});

describe('constraints that exclude the home', () => {
  const FILE = `/tmp/${labName}-pinned.yaml`;
  const write = (name: string, host: Host) =>
    writeFile(
      FILE,
      JSON.stringify({
        version: '3.8',
        services: {
          [name]: {
            image: WEB_IMAGE,
            stop_grace_period: '1s',
            volumes: ['data:/data'],
            deploy: { placement: { constraints: [`node.hostname==${host}`] } },
          },
        },
        volumes: { data: {} },
      }),
    );
  const refused = { code: 1, output: expect.stringContaining('`skein volume move pinned_data h3`') };
  const outcome = ({ code, stdout, stderr }: { code: number; stdout: string; stderr: string }) => ({
    code,
    output: stdout + stderr,
  });
  const runsOn = (host: Host) =>
    expect.poll(() => cluster.runsOn(host, 'pinned_db'), { timeout: 30_000 }).toBe(true);

  test('are refused in a deploy and a rollback, and give it up when a person types them', async () => {
    const dockers = dockerClients().map((client) => new Docker(client, socketOf('h1')));
    onTestFinished(async () => {
      for (const docker of dockers) {
        docker.close();
      }
      await rm(FILE, { force: true });
      await skein('stack rm --volumes --yes pinned');
    });
    await write('db', 'h2');
    expect(await skein(`stack deploy -c ${FILE} pinned`)).toMatchObject({ code: 0 });
    for (const name of ['renamed', 'db']) {
      await write(name, 'h3');
      expect(outcome(await skein(`stack deploy --prune --with-registry-auth -c ${FILE} pinned`))).toEqual(
        refused,
      );
    }
    for (const docker of dockers) {
      const deploy = `stack deploy --with-registry-auth --resolve-image never -c ${FILE} pinned`;
      expect(outcome(await docker.run(deploy.split(' ')))).toEqual(refused);
    }
    const typed = (from: Host, to: Host) =>
      `service update -d --constraint-rm node.hostname==${from} --constraint-add node.hostname==${to} pinned_db`;
    await skein(typed('h2', 'h3'));
    await runsOn('h3');
    expect((await skein('service rollback -d pinned_db')).stderr).toContain(
      'skein volume move pinned_data h2',
    );
    for (const docker of dockers.slice(0, 1)) {
      await docker.run([...typed('h3', 'h2').split(' '), '--with-registry-auth']);
      await runsOn('h2');
      const released = async () => (await skein('volume release -f --node h3 pinned_data')).stderr;
      await expect
        .poll(async () => (await skein('volume ls --cluster')).stdout)
        .toMatch(/pinned_data +h3 +left/);
      const [, removal = ''] = /`skein (volume rm .*)`/.exec(await released()) ?? [];
      await expect.poll(() => skein(removal), { timeout: 30_000 }).toMatchObject({ code: 0 });
    }
  });
});

describe('a plain volume', () => {
  test('is created once for four replicas that start together, and a replica returns to its data', async () => {
    await cluster.on('h1').createService(withVolume('plain', { replicas: 4, host: 'h3' }));
    const [first] = await cluster.whole('plain', 4);
    expect((await cluster.on('h1').tasks('plain')).map(({ Status }) => Status.State)).not.toContain(
      'rejected',
    );
    expect(await output(first, 'echo precious >/data/note; cat /data/note')).toBe('precious');
    await eventually('the report of the volume', 20_000, async () =>
      /^plain +h3 /m.test((await skein('volume ls --cluster')).stdout),
    );
    await cluster.remove('plain');

    // Made anew without the constraint, as a stack that is deployed again.
    await cluster.on('h1').createService(withVolume('plain'));
    const [again] = await cluster.whole('plain', 1);
    expect(await output(again, 'cat /data/note')).toBe('precious');
  });

  test('is listed with its home, its size and its users', async () => {
    expect((await skein('volume ls --cluster')).stdout).toMatch(/^plain +h3 +home +9B +plain$/m);
    const [line = ''] = (await skein('volume ls --cluster --format json')).stdout.split('\n');
    expect(JSON.parse(line)).toMatchObject({ Name: 'plain', Hostname: 'h3', Bytes: 9, Users: ['plain'] });
    const { stderr } = await skein('service update -d --update-order start-first plain');
    expect(stderr).toContain('plain is updated stop-first');
  });

  test('stays on a drained node, and the drain says so', async () => {
    const { code, stderr } = await skein('node drain h3');
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/^volume plain of plain stays on h3\n.*plain\.1 cannot run/),
    ]);
    await skein('node drain --cancel h3');
    const [again] = await cluster.whole('plain', 1);
    expect(await output(again, 'cat /data/note')).toBe('precious');
  });

  test('of a dead node lets its replica wait until a person releases it', async () => {
    await lab.kill('h3');
    const advice = /waits for h3 \(down\).*`skein volume release plain`/;
    await eventually('the advice', 30_000, async () => advice.test((await skein('service ps plain')).stderr));
    for (const line of [
      'doctor',
      'top --format json',
      'service ps --explain --format json plain',
      'events --since 5m --until 0s',
    ]) {
      await expect.poll(async () => (await skein(line)).stdout, { message: line }).toMatch(advice);
    }
    expect((await skein('volume release plain')).stderr).toMatch(/It stops plain\.1.*nothing was released/s);
    expect((await skein('volume release -f plain')).stdout).toContain('plain.1 starts without the data');
    await cluster.whole('plain', 1, 30_000);
    expect((await skein('volume ls --cluster')).stdout).toMatch(/^plain +h3 \(down\) +left +unknown/m);
  });

  test('does not hold its replica in a cluster that does not wait for data', async () => {
    const [task = expect.fail('no task')] = await cluster.running('plain');
    const home = await cluster.hostOf(task);
    await skein('swarm update --wait-for-data=false');
    expect(await skein(`node drain ${home}`)).toMatchObject({ code: 0 });
    expect((await cluster.whole('plain', 1))[0]?.NodeID).not.toBe(task.NodeID);
    await skein(`node drain --cancel ${home}`);
    await skein('swarm update --wait-for-data');
  });

  test('is named when its node is removed', async () => {
    await cluster.on('h1').createService(withVolume('last', { host: 'h2' }));
    await cluster.whole('last', 1);
    expect((await skein('node rm --force h2')).stderr).toContain('Gave up volume last of last.');
  });
});
