// A cluster of 1.2.0 with a mirrored database is upgraded node by node, under writing clients. Each test goes on where the
// one before ended.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster, useRaised } from '../cluster/support/cluster.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, type Host, lab, machineAddress } from '../cluster/support/lab.ts';
import { buildRelease, hasCommit, releaseFolder } from '../cluster/upgrade/build.ts';
import { canMirror, MirrorScene, WAIT_MS } from './mirror/scene.ts';
import { STEP_MS, skeinOn } from './support/mixed_lab.ts';

const RELEASE = 'b123ec6b';
const OLD = releaseFolder(RELEASE);
/** The file by which a machine starts its daemon. */
const PROGRAM = '/opt/skein/bin/skeind';
const SERVER_PORT = 8099;

const cluster = new Cluster({ managers: 3, workers: 2 });
const skein = async (host: Host, line: string) => (await skeinOn(host, line.split(' '))).trim();
const shell = async (host: Host, line: string) =>
  (await lab.exec(host, ['sh', '-ec', line], { timeoutMs: STEP_MS })).stdout.trim();

/** The machines boot with this build, so each fetches the old one, and mounts a script over its program. */
async function putOldBuildOn(machines: readonly Host[]): Promise<void> {
  const files = ['--exclude=*.d.ts', '--exclude=*.map', 'bin', 'dist', 'node_modules', 'package.json'];
  const server = createServer((_, response) =>
    spawn('tar', ['-c', '-C', OLD, ...files]).stdout.pipe(response),
  );
  await once(server.listen(SERVER_PORT, machineAddress), 'listening');
  const install = async (host: Host) => {
    await lab.stop(host);
    await shell(
      host,
      `mkdir /old; curl -fsS http://${machineAddress}:${SERVER_PORT}/ | tar -x -C /old
      printf '#!/bin/sh\\nexec /old/bin/skeind "$@"\\n' >/old/start; chmod +x /old/start
      mount --bind /old/start ${PROGRAM}; modprobe loop`,
    );
    await lab.start(host);
  };
  await Promise.all(machines.map(install)).finally(() => server.close());
}

async function raiseOld(): Promise<void> {
  await buildRelease(RELEASE);
  await lab.down();
  await lab.up(cluster.hosts.length, { SKEIN_LAB_PROGRAM: `${OLD}/bin/skeind` }, cluster.managers);
  await putOldBuildOn(cluster.workers);
  // An emulated daemon needs a minute for its restart, and has three periods.
  const periods = '--dispatcher-heartbeat 60s --availability drain';
  await skein('h1', `swarm init --advertise-addr ${addressOf('h1')} ${periods}`);
  for (const host of cluster.hosts.slice(1)) {
    const [role, availability] = cluster.managers.includes(host)
      ? ['manager', 'drain']
      : ['worker', 'active'];
    const token = await skein('h1', `swarm join-token -q ${role}`);
    const flags = `--token ${token} --availability ${availability} --advertise-addr ${addressOf(host)}`;
    await skein(host, `swarm join ${flags} ${addressOf('h1')}:2377`);
  }
}

async function upgrade(host: Host): Promise<void> {
  await lab.stop(host);
  if (cluster.workers.includes(host)) {
    await shell(host, `umount ${PROGRAM}`);
  }
  await lab.start(host);
}

const isOld = async (host: Host) => {
  const node = await cluster.node(host);
  return !JSON.stringify(node?.Description).includes('"data-rules"');
};
const countOn = async (host: Host) =>
  JSON.parse(await shell(host, 'find /var/lib/skein -maxdepth 6 -name count.json -exec cat {} \\; -quit'))
    .count;

describe.runIf(canMirror && hasCommit(RELEASE))('a mirror of 1.2.0', { timeout: STEP_MS }, () => {
  useRaised(cluster, raiseOld);
  const scene = new MirrorScene(cluster);
  beforeAll(() => scene.open(), STEP_MS);
  afterAll(() => scene.writers.stop());

  const database = async () =>
    (await cluster.running('shop_db')).map(({ ID, Status }) => [ID, Status.ContainerStatus?.PID]);

  test('is upgraded node by node. Its task runs on, and its mark begins to count', async () => {
    const { Home, Mirror } = await scene.atRest();
    const before = await database();
    expect(before).toHaveLength(1);
    for (const host of ['h2', Mirror, 'h1', Home, 'h3'] as const) {
      expect(await isOld(host), `${host} has the old build`).toBe(true);
      await upgrade(host);
      await eventually(`${host} has this build`, WAIT_MS, async () => !(await isOld(host)));
      expect(await scene.atRest()).toMatchObject({ Home, Mirror });
    }
    expect(await database()).toEqual(before);
    await eventually('the mark counts', WAIT_MS, async () => (await countOn(Home)) > 0);
  });

  test('then takes over with every row when its home loses power', async () => {
    await skein('h1', 'swarm update --dispatcher-heartbeat 10s');
    const { Home, Mirror } = await scene.atRest();
    await lab.kill(Home);
    await scene.acknowledged(Home);
    expect(await scene.writers.lostOn(Mirror)).toEqual([]);
  });
});
