// A backup and a restore lose their leader, or are cancelled. Only the long run has these tests. Each goes on where the one
// before ended.
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  attempt,
  closeGate,
  HAS_TOOLS,
  KEYS_FILE,
  lastOperation,
  REST_TARGET,
  skein,
  useBackupBed,
  WAIT_MS,
} from './backups/bed.ts';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, socketOf, stateOf } from './support/lab.ts';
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

  test('lets the next leader end the backup of a former one that lives on', async () => {
    const { leader, other } = await roles();
    const gate = closeGate('h4', 'files');
    const backup = attempt(leader, 'backup now');
    await gate.reached();
    const [paused, manager] = [count(), await managerPid(leader)];
    signal([manager], 'SIGSTOP');
    await replaced(leader, other).finally(() => signal([manager], 'SIGCONT'));
    gate.open();
    expect(await backup).toMatch(/^0 .*Saved volume data on h4.*is complete/s);
    await expect.poll(count, WAIT).toBeGreaterThan(paused);
    expect(await skein(other, 'backup ls -q')).toMatch(/^\w+\n$/);
  });

  test('is not noticed by a client of release 1.1.0, which gets lines and a result', async () => {
    const { leader, other } = await roles();
    const gate = closeGate('h4', 'draft');
    const lines = lab.exec(
      other,
      ['curl', '-sS', '--unix-socket', socketOf(other), '--json', '{}', 'http://skein/skein/backups/now'],
      { timeoutMs: WAIT_MS },
    );
    await gate.reached();
    await lab.stop(leader);
    await lab.start(leader);
    gate.open();
    expect((await lines).stdout).toMatch(
      /"Progress".*"Note":"Saved volume data.*"Result":\{"ID":"\w{8}".*"Complete":true/s,
    );
    expect((await lastOperation(cluster, other)).Attempts).toBeGreaterThan(1);
  });

  test.for([{ hard: false }, { hard: true }])(
    'is not needed to outlast a restart of the skeind that saves: %j',
    async (how) => {
      const { other } = await roles();
      const gate = closeGate('h4', 'files');
      const backup = attempt(other, 'backup now');
      await gate.reached();
      const paused = count();
      await lab.stop('h4', how);
      await expect.poll(count, WAIT).toBeGreaterThan(paused);
      gate.open();
      await lab.start('h4');
      expect(await backup).toMatch(/^0 .*Saved volume data on h4.*is complete/s);
    },
  );

  test('is not needed to end a backup: a cancellation resumes the writer, and is no failure', async () => {
    const { other } = await roles();
    const gate = closeGate('h4', 'files');
    const backup = attempt(other, 'backup now');
    await gate.reached();
    const paused = count();
    const { ID, Author } = await lastOperation(cluster, other);
    expect(Author).toMatch(/^root/);
    await cluster.on(other).call('POST', `/skein/operations/${ID}/cancel`);
    expect(await backup).toMatch(/^1 .*cancelled it/s);
    await expect.poll(count, WAIT).toBeGreaterThan(paused);
    expect(await status(other)).toMatchObject({ Error: '' });
  });

  test('ends the pause of a dead leader, and the next leader makes the backup', async () => {
    const { leader, other } = await roles();
    const gate = closeGate('h4', 'files');
    await skein(leader, 'backup set --schedule', '@every 10s');
    await gate.reached();
    const { ID, Author } = await lastOperation(cluster, other);
    expect(Author).toBe('schedule');
    const paused = count();
    await lab.kill(leader);
    await expect.poll(count, WAIT).toBeGreaterThan(paused);
    gate.open();
    await lab.boot(leader);
    await expect
      .poll(() => cluster.on(other).call('GET', `/skein/operations/${ID}`), WAIT)
      .toMatchObject({ State: 'done' });
    await skein(other, 'backup set --schedule @yearly');
  });

  test('lets a restore go on, which sets the present copy aside once', async () => {
    const { leader, other } = await roles();
    await skein(other, 'service scale db=0');
    writeFileSync(FILE, 'present');
    const gate = closeGate('h4', 'restore');
    const restore = attempt(other, 'volume restore data');
    await gate.reached();
    await lab.kill(leader);
    await replaced(leader, other);
    expect(readFileSync(FILE, 'utf8')).toBe('present');
    await lab.boot(leader);
    gate.open();
    const said = await restore;
    expect(said).toMatch(/^0 .*Restored volume data on h4/s);
    const [aside] = /data\.before-\w+/.exec(said) ?? [];
    await expect.poll(() => readdirSync(VOLUMES).sort(), WAIT).toEqual(['data', aside]);
    await roles();
    expect(readFileSync(FILE, 'utf8')).toBe('saved');
    expect(readFileSync(`${VOLUMES}/${aside}/_data/file`, 'utf8')).toBe('present');
    await proveNetworks(cluster.hosts, 'h1');
  });
});
