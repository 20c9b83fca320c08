// PostgreSQL under a writing client is backed up by Debian's restic to a REST server. Then all three hosts are destroyed, and
// three new ones serve it from the backup alone. Each test goes on where the one before ended.
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import koffi from 'koffi';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Docker, docker29 } from '../support/api/docker_client.ts';
import {
  attempt,
  byHand,
  closeGate,
  FOLDER,
  HAS_TOOLS,
  KEYS_FILE,
  lastOperation,
  REST_TARGET,
  resticArguments,
  SECRET,
  skein,
  useBackupBed,
  WAIT_MS,
} from './backups/bed.ts';
import { RowClient } from './database/client.ts';
import { Background } from './support/background.ts';
import { join, useCluster, WEB_IMAGE } from './support/cluster.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, lab, logOf, projectRoot, socketOf, stateOf } from './support/lab.ts';
import { proveNetworks } from './support/network_truth.ts';
import { hasPostgres, importCommand } from './support/server_images.ts';

const BOUND = `${FOLDER}/files [a]`;
/** The number in the volume is never behind that in the folder, and at most one ahead. */
const COUNT = '[ -e /b/n ] && exec sleep 9999; while :; do echo >>/a/n; echo >>/b/n; usleep 50000; done';
const FILL =
  'truncate -s 20M sparse; printf 0 >mapped; ln mapped hard; ln -s mapped soft; mkfifo fifo; chown 7:8 . fifo; chmod 2750 .';
const LIST = 'stat -c "%n %F %a %u:%g %h" . *; stat -c "%s %y" sparse';
/** One late probe ends the counter, so this must outlast a busy machine. */
const PROBE_MS = 7_000;
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const RECEIPT = `${stateOf('h3')}/volumes/counted/shipped.json`;
const program = docker29();

/** Writes the first byte of a file through a shared mapping, as LMDB and SQLite do. */
function mapFile(path: string): (letter: string) => void {
  const [readAndWrite, shared] = [3, 1];
  const fd = openSync(path, 'r+');
  const page = koffi.load('libc.so.6').func('void *mmap(void *, size_t, int, int, int, long)')(
    null,
    1,
    readAndWrite,
    shared,
    fd,
    0,
  );
  closeSync(fd);
  return (letter) => koffi.encode(page, 'uint8_t', letter.charCodeAt(0));
}

describe.runIf(HAS_TOOLS && program && hasPostgres)('a cluster comes back from its backup', () => {
  const cluster = useBackupBed(() => useCluster({ managers: 1, workers: 2 }));
  const client = new RowClient();
  const inBound = (script: string) => byHand('h1', `cd '${BOUND}'; ${script}`);
  const count = () => statSync(`${BOUND}/n`).size;
  const whole = (service: string, replicas = 1) => cluster.whole(service, replicas, WAIT_MS);
  let rowsBefore: readonly number[] = [];

  beforeAll(async () => {
    const docker = new Docker(program ?? expect.fail('no docker 29'), socketOf('h1'));
    await skein('h1', 'node update --availability pause --label-add disk=big h3');
    await docker.ok(importCommand('postgres', 'postgres:test'));
    await docker.ok(['stack', 'deploy', '-c', `${projectRoot}test/cluster/database/stack.yml`, 'shop']);
    docker.close();
    await skein('h1', `backup set --keys-file ${KEYS_FILE} --schedule @yearly --keep 1 ${REST_TARGET}`);
    await whole('shop_db');
    await skein('h1', 'node update --availability active h3');
    mkdirSync(BOUND);
    await inBound(FILL);
    await skein(
      'h1',
      'service create -d --name counter --constraint node.labels.disk==big --mount src=counted,dst=/a --health-interval 50ms --health-retries 1',
      `--health-timeout=${PROBE_MS}ms`,
      '--health-cmd=sleep 0.5',
      `--mount=type=bind,src=${BOUND},dst=/b,bind-create-src=true`,
      WEB_IMAGE,
      'sh',
      '-c',
      COUNT,
    );
    await whole('counter');
    writeFileSync(RECEIPT, '{}');
    client.start(['h1']);
    expect(await client.lostRows('h1')).toEqual([]);
  });
  afterAll(() => client.stop());

  test('a paused writer resumes when skeind dies, and a failed dump is not saved', async () => {
    expect(await attempt('h1', 'doctor')).toMatch(/no backup of.*shop_data/s);
    await skein(
      'h1',
      'service update -d shop_db --label-add',
      'skein.backup.dump=echo half; echo broken >&2; exit 3',
    );
    const second = closeGate('h3', 'files');
    const backup = attempt('h1', 'backup now');
    await second.reached();
    const paused = count();
    expect(await skein('h3', 'ps')).toMatch(/\(Paused\).*counter\.1/);
    await expect.poll(() => skein('h1', 'service ps counter')).toContain('(paused for a backup)');
    expect(count()).toBe(paused);
    await lab.stop('h3', { hard: true });
    await expect.poll(count).toBeGreaterThan(paused);
    second.open();
    await lab.start('h3');
    expect(await backup).toMatch(/^1 .*Saved .*volume counted.*incomplete.*ended with code 3: broken/s);
    // Only the repeated pass has left a snapshot.
    const snapshots = await byHand('h1', 'restic snapshots --json');
    expect(snapshots.match(/skein-dump|skein-files/g)).toEqual(['skein-files']);
    expect(await attempt('h1', 'doctor')).toContain('The last backup has failed');
    await skein('h1', 'service update -d shop_db --label-rm skein.backup.dump');
    await eventually('the leader reaches h3 again', WAIT_MS, () =>
      skein('h1', 'exec counter.1 busybox true'),
    );
    await expect.poll(() => skein('h1', 'backup status')).not.toContain('Paused now');
  });

  test('a backup waits for a lock, and its pause fails no health check', async () => {
    const [before] = await whole('counter');
    const write = mapFile(`${BOUND}/mapped`);
    const [first, second] = [closeGate('h3', 'draft'), closeGate('h3', 'files')];
    rowsBefore = await client.rows('h1');
    // The restic of the failed dump may have left a lock. This one keeps an exclusive lock while it waits for a password.
    const holder = await byHand(
      'h1',
      'rm -f rest/shop/locks/*; mkfifo word; restic key passwd --new-password-file word >/dev/null 2>&1 & echo $!',
    );
    await expect.poll(() => byHand('h1', 'ls rest/shop/locks')).not.toBe('');
    const backup = skein('h1', 'backup now');
    await expect
      .poll(resticArguments, { timeout: WAIT_MS })
      .toMatch(/^unlock$/m)
      .finally(() => process.kill(Number(holder), 'SIGINT'));
    await first.reached();
    write('1');
    first.open();
    await second.reached();
    // The page is dirty already, so this write changes no time of the file.
    write('2');
    const pausedAt = Date.now();
    await eventually('the time of a probe is over', WAIT_MS, () => Date.now() > pausedAt + PROBE_MS);
    second.open();
    expect(await backup).toMatch(/Saved volume shop_data on h. \(paused for .*is complete/s);
    expect(await whole('counter')).toMatchObject([{ ID: before?.ID }]);
    expect(await skein('h1', 'backup status')).toMatch(/shop_data +h. +files +good/);
  });

  test('a restore outlives its client', async () => {
    const gate = closeGate('h3', 'restore');
    const command = await Background.start('h1', ['skein', 'volume', 'restore', '--as=copy', 'counted']);
    await gate.reached();
    await command.end();
    gate.open();
    await expect
      .poll(() => lastOperation(cluster, 'h1'), { timeout: WAIT_MS })
      .toMatchObject({ Kind: 'restore', State: 'done' });
    expect(existsSync(`${stateOf('h3')}/volumes/copy/_data/n`)).toBe(true);
  });

  test('no password is in an argument, a log or an answer', async () => {
    const answers = await Promise.all(
      ['/swarm', '/info', '/skein/backups', '/skein/operations'].map((path) =>
        cluster.on('h1').call('GET', path),
      ),
    );
    const logs = await Promise.all(cluster.hosts.map(logOf));
    expect(JSON.stringify([resticArguments(), logs, answers])).not.toContain(SECRET);
  });

  test('three new hosts serve every row from before the backup', async () => {
    await client.stop();
    const files = await inBound(LIST);
    for (const host of cluster.hosts) {
      await lab.kill(host);
      rmSync(stateOf(host), { recursive: true });
    }
    rmSync(BOUND, { recursive: true });
    await lab.up(3);
    const restore = attempt(
      'h1',
      `backup restore --nodes 3 --advertise-addr ${addressOf('h1')} --keys-file ${KEYS_FILE} ${REST_TARGET}`,
    );
    const waits = () => attempt('h1', 'service ps --no-trunc shop_db counter');
    await expect.poll(waits, { timeout: WAIT_MS, interval: 500 }).toContain('`skein backup restore`');
    await join('h3', 'Manager');
    await expect.poll(() => attempt('h3', 'backup now')).toMatch(/^1 .*skein backup resume/);
    expect(await skein('h1', 'volume ls --cluster')).toMatch(/files \[a\] +h3 \(removed\) +home/);
    await join('h2', 'Manager');
    expect(await restore).toMatch(/^0 .*The cluster is restored/s);

    await Promise.all([whole('shop_db'), whole('shop_web', 3), whole('counter')]);
    expect(rowsBefore.length).toBeGreaterThan(0);
    for (const host of cluster.hosts) {
      expect(await client.rows(host)).toEqual(expect.arrayContaining([...rowsBefore]));
    }
    expect(await inBound(LIST)).toBe(files);
    expect(statSync(`${BOUND}/sparse`).blocks).toBeLessThan(100);
    expect(readFileSync(`${BOUND}/mapped`, 'utf8')).toBe('2');
    expect([0, 1]).toContain(statSync(`${stateOf('h3')}/volumes/counted/_data/n`).size - count());
    expect(readFileSync(RECEIPT, 'utf8')).toBe('{}');
    await proveNetworks(cluster.hosts, 'h1');
  });

  test.runIf(isLong)('the restored cluster never forgets the backup that it came from', async () => {
    const before = await skein('h2', 'backup ls -q');
    const dump = '/postgres/bin/pg_dump --clean --if-exists -h localhost -U postgres';
    await skein('h2', 'service update -d shop_db --label-add', `skein.backup.dump=${dump}`);
    await skein('h2', 'backup resume');
    const id = await skein('h3', 'backup now --format {{.ID}}');
    expect(await skein('h2', 'backup ls -q')).toBe(id + before);
  });

  test.runIf(isLong)('psql loads the rows from a dump', async () => {
    const psql = 'skein exec -i shop_db.1 /postgres/bin/psql -h localhost -U postgres';
    await skein('h2', `volume restore --node h1 --as ${FOLDER}/restored shop_data`);
    await byHand('h1', `${psql} -c 'drop table written'; ${psql} <restored/dump`);
    expect(await client.rows('h1')).toEqual(expect.arrayContaining([...rowsBefore]));
  });
});
