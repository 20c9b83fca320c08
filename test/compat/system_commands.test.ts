// The unmodified docker commands look at a node as a whole: events, disk usage, prune and info, on a real daemon.
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { daemonPid, lab, labName, projectRoot, socketOf } from '../cluster/support/lab.ts';
import { clientsOfThisRun, Docker } from '../support/api/docker_client.ts';
import { table } from '../support/api/docker_face.ts';

const ARCHIVE = `/tmp/${labName}-compat-system.tar`;

/** The managers' events arrive a moment after their command. The docker command would cut `0s` to whole seconds. */
const soon = (): string => String((Date.now() + 1_000) / 1000);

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
    await docker.run(['swarm', 'leave', '--force']);
    docker.close();
  });

  /** What happened since then, a line each. */
  const happened = async (since: number, ...filters: readonly string[]): Promise<readonly string[]> => {
    const span = ['--since', String(since / 1000), '--until', soon()];
    const format = ['--format', '{{.Type}} {{.Action}}'];
    return (await docker.ok(['events', ...span, ...format, ...filters.flatMap((one) => ['-f', one])])).split(
      '\n',
    );
  };

  it('events of a container, its volume and its network', async () => {
    const since = Date.now();
    await docker.ok(['run', '--name', 'one', '-v', 'data:/d', 'box:1', 'true']);
    await docker.ok(['rm', 'one']);
    await docker.ok(['volume', 'rm', 'data']);
    const events = await happened(since);
    expect(events.filter((event) => event.startsWith('container'))).toEqual(
      ['create', 'attach', 'start', 'die', 'destroy'].map((action) => `container ${action}`),
    );
    expect(events.filter((event) => !event.startsWith('container')).sort()).toEqual([
      'network connect',
      'network disconnect',
      'volume create',
      'volume destroy',
      'volume mount',
      'volume unmount',
    ]);
    expect(await happened(since, 'container=one', 'event=die')).toEqual(['container die']);
    const [line = ''] = (
      await docker.ok(['events', '--since', String(since / 1000), '--until', soon(), '-f', 'event=die'])
    ).split('\n');
    expect(line).toMatch(
      /^\d{4}-\S+ container die [0-9a-f]{64} \(execDuration=\d+, exitCode=0, image=box:1, name=one\)$/,
    );
  });

  it('the daemon reports that it has reloaded', async () => {
    const since = Date.now();
    process.kill(await daemonPid('h1'), 'SIGHUP');
    await expect.poll(() => happened(since, 'daemon=h1')).toEqual(['daemon reload']);
  });

  it('events of the cluster and of its tasks come in the same stream', async () => {
    const since = Date.now();
    await docker.ok(['swarm', 'init', '--advertise-addr', 'eth0']);
    await docker.ok([
      'service',
      'create',
      '--name',
      'web',
      '--stop-signal',
      'KILL',
      'box:1',
      'sleep',
      '1000',
    ]);
    await docker.ok(['service', 'rm', 'web']);
    const events = await happened(since, 'service=web', 'type=service');
    expect([events.at(0), events.at(-1)]).toEqual(['service create', 'service remove']);
    const tasks = await happened(since, 'type=container', 'label=com.docker.swarm.service.name=web');
    expect(tasks.slice(0, 2)).toEqual(['container create', 'container start']);
    await docker.ok(['swarm', 'leave', '--force']);
  });

  it('system df, prune and info', async () => {
    await docker.ok(['run', '-d', '--name', 'runs', 'box:1', 'sleep', '1000']);
    await docker.ok(['pause', 'runs']);
    await docker.ok([
      'run',
      '--name',
      'ended',
      '-v',
      '/d',
      'box:1',
      'sh',
      '-c',
      'head -c 5000 /dev/zero >/x',
    ]);
    const [header, images, containers, volumes] = table(await docker.ok(['system', 'df']));
    expect(header).toEqual(['TYPE', 'TOTAL', 'ACTIVE', 'SIZE', 'RECLAIMABLE']);
    expect(images?.slice(0, 3)).toEqual(['Images', '1', '1']);
    expect(containers).toEqual(['Containers', '2', '1', '5kB', '5kB (100%)']);
    expect(volumes?.slice(0, 3)).toEqual(['Local Volumes', '1', '1']);
    expect(await docker.ok(['system', 'df', '-v'])).toMatch(/\nbox +1 +[0-9a-f]{12} .* 2\n/);

    const info = ['info', '--format', '{{.Containers}} {{.ContainersRunning}} {{.ContainersPaused}}'];
    expect(await docker.ok(info)).toBe('2 0 1');
    const pruned = await docker.ok(['system', 'prune', '-f', '--volumes']);
    expect(pruned).toMatch(/^Deleted Containers:\n[0-9a-f]{64}\n/);
    expect(pruned).toMatch(/Total reclaimed space: 5kB$/);
    await docker.ok(['rm', '-f', 'runs']);
    expect(await docker.ok(['system', 'prune', '-af'])).toContain('untagged: box:1');
  });
});
