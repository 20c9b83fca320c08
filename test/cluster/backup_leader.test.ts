// The leader changes during a backup and during a restore. Only the long run has these tests. Each goes on where the one
// before ended.
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  attempt,
  closeGate,
  HAS_TOOLS,
  KEYS_FILE,
  REST_TARGET,
  skein,
  useBackupBed,
  WAIT_MS,
} from './backups/bed.ts';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, stateOf } from './support/lab.ts';
import { proveNetworks } from './support/network_truth.ts';
import { managerPid, signal } from './support/processes.ts';

const VOLUMES = `${stateOf('h4')}/volumes`;
const FILE = `${VOLUMES}/data/_data/file`;
const WAIT = { timeout: WAIT_MS, interval: 1_000 };

describe.runIf(HAS_TOOLS && process.env['SKEIN_LONG_TESTS'] === '1')('a change of the leader', () => {
  const cluster = useBackupBed(() => useCluster({ managers: 3, workers: 1 }));
  const count = () => statSync(`${VOLUMES}/data/_data/count`).size;
  const status = async (host: Host) => JSON.parse(await skein(host, 'backup status --format json')).Cluster;

  async function roles(): Promise<{ leader: Host; other: Host }> {
    await eventually('all nodes are ready', WAIT_MS, async () =>
      (await cluster.on('h1').nodes()).every(({ Status }) => Status.State === 'ready'),
    );
    const leader = await cluster.leader();
    return { leader, other: leader === 'h1' ? 'h2' : 'h1' };
  }

  const replaced = (leader: Host, other: Host) =>
    eventually('another manager leads', WAIT_MS, async () => (await cluster.leader(other)) !== leader);

  beforeAll(async () => {
    await skein(
      'h1',
      `service create -d --name db --stop-grace-period 0s --constraint node.hostname==h4 --mount src=data,dst=/data ${WEB_IMAGE} sh -c`,
      'while :; do echo >>/data/count; usleep 200000; done',
    );
    await cluster.whole('db', 1, WAIT_MS);
    writeFileSync(FILE, 'saved');
    await skein('h1', `backup set --keys-file ${KEYS_FILE} --schedule @yearly ${REST_TARGET}`);
  });

  test('fails the backup of a former leader that lives on, and the writer resumes', async () => {
    const { leader, other } = await roles();
    const gate = closeGate('h4', 'files');
    const backup = attempt(leader, 'backup now');
    await gate.reached();
    const [paused, manager] = [count(), await managerPid(leader)];
    signal([manager], 'SIGSTOP');
    await replaced(leader, other).finally(() => signal([manager], 'SIGCONT'));
    gate.open();
    expect(await backup).toMatch(/^1 /);
    await expect.poll(count, WAIT).toBeGreaterThan(paused);
    expect(await status(other)).toMatchObject({ GoodAt: 0 });
  });

  test('ends the pause of a dead leader, and the next leader makes the backup', async () => {
    const { leader, other } = await roles();
    const gate = closeGate('h4', 'files');
    await skein(leader, 'backup set --schedule', '@every 10s');
    await gate.reached();
    const paused = count();
    await lab.kill(leader);
    await expect.poll(count, WAIT).toBeGreaterThan(paused);
    gate.open();
    await lab.boot(leader);
    await expect.poll(async () => (await status(other)).GoodAt, WAIT).toBeGreaterThan(0);
    await skein(other, 'backup set --schedule @yearly');
  });

  test('fails a restore without touching the present copy, and the next one works', async () => {
    const { leader, other } = await roles();
    await skein(other, 'service scale db=0');
    writeFileSync(FILE, 'present');
    const gate = closeGate('h4', 'restore');
    const restore = attempt(other, 'volume restore data');
    await gate.reached();
    await lab.kill(leader);
    expect(await restore).toMatch(/^1 /);
    await expect.poll(() => readdirSync(VOLUMES), WAIT).toEqual(['data']);
    expect(readFileSync(FILE, 'utf8')).toBe('present');
    gate.open();
    await replaced(leader, other);
    await lab.boot(leader);
    await roles();
    const [aside] = /data\.before-\w+/.exec(await skein(other, 'volume restore data')) ?? [];
    expect(readFileSync(FILE, 'utf8')).toBe('saved');
    expect(readFileSync(`${VOLUMES}/${aside}/_data/file`, 'utf8')).toBe('present');
    await proveNetworks(cluster.hosts, 'h1');
  });
});
