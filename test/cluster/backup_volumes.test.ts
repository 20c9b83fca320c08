// Restores of single volumes, dumps, the schedule and every kind of target. Only the long run has these tests. Each goes on
// where the one before ended.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { condaTool } from '../support/conda_tools.ts';
import {
  attempt,
  byHand,
  closeGate,
  FOLDER,
  HAS_TOOLS,
  KEYS,
  KEYS_FILE,
  REST_TARGET,
  RESTIC,
  SECRET,
  serve,
  skein,
  useBackupBed,
  useRestic,
  WAIT_MS,
} from './backups/bed.ts';
import { useBrowser } from './support/browser.ts';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { LOCAL_SSH } from './support/command.ts';
import { addressOf, clientAddress, type Host, lab, socketOf, stateOf } from './support/lab.ts';

const SET = `backup set --keys-file ${KEYS_FILE}`;
const WAIT = { timeout: WAIT_MS, interval: 1_000 };

describe.runIf(HAS_TOOLS && process.env['SKEIN_LONG_TESTS'] === '1')('backups of volumes', () => {
  const cluster = useBackupBed(() => useCluster({ managers: 1, workers: 1 }));
  const browser = useBrowser();
  const fileOf = (host: Host, volume: string, name = 'file') =>
    `${stateOf(host)}/volumes/${volume}/_data/${name}`;
  const read = (host: Host, volume: string) => readFileSync(fileOf(host, volume), 'utf8');
  const write = (text: string) => writeFileSync(fileOf('h2', 'data'), text);
  const states = () => skein('h1', 'backup ls --format {{.State}}');

  /** Files at rest need no pause, and leave no first pass to remove. */
  function keepWriting(): void {
    const writer = setInterval(() => utimesSync(fileOf('h2', 'data'), new Date(), new Date()), 100);
    onTestFinished(() => clearInterval(writer));
  }

  async function expectRoundTrip(name: string, target: string): Promise<void> {
    write(name);
    await skein('h1', `${SET} ${target}`);
    await skein('h1', 'backup now');
    await skein('h1', `volume restore --node h1 --as ${name} data`);
    expect(read('h1', name)).toBe(name);
  }

  beforeAll(async () => {
    await skein('h1', 'node update --availability pause h1');
    const mounts = '--mount src=data,dst=/data --mount src=cache,dst=/cache,volume-label=skein.backup=false';
    await skein('h1', `service create -d --name db --stop-grace-period 0s ${mounts} ${WEB_IMAGE}`);
    await cluster.whole('db', 1, WAIT_MS);
    await skein('h1', 'node update --availability active h1');
  });

  test('a folder is a target', () =>
    expectRoundTrip('folder', `--schedule @yearly --keep 2 ${FOLDER}/plain`));

  test('an SFTP server is a target', async () => {
    await byHand(
      'h1',
      `for key in user host; do ssh-keygen -qt ed25519 -N '' -f $key; done; echo "[${clientAddress}]:2022 $(cat host.pub)" >known`,
    );
    // rclone sends no exit status, which fails `init` of restic 0.14. The test of `cluster up` does that with OpenSSH.
    await byHand('h1', 'restic -r sftp/shop init');
    const server = await serve('sftp', 2022, [
      `--key=${FOLDER}/host`,
      `--authorized-keys=${FOLDER}/user.pub`,
    ]);
    onTestFinished(async () => void (await server.end()));
    await expectRoundTrip(
      'sftp',
      `--ssh-key ${FOLDER}/user --known-hosts ${FOLDER}/known sftp://skein@${clientAddress}:2022//shop`,
    );
  });

  test.runIf(condaTool('rclone-1'))('an S3 server is a target', async () => {
    const server = await serve(
      's3',
      9000,
      [`--auth-key=${KEYS.AWS_ACCESS_KEY_ID},${KEYS.AWS_SECRET_ACCESS_KEY}`],
      condaTool('rclone-1'),
    );
    onTestFinished(async () => void (await server.end()));
    await expectRoundTrip('bucket', `s3:http://${clientAddress}:9000/shop`);
  });

  test("a server's own certificate is trusted only when it is named", async () => {
    const own = `-subj /CN=lab -addext subjectAltName=IP:${clientAddress} -keyout tls.key -out tls.pem`;
    await byHand('h1', `openssl req -x509 -newkey rsa:2048 -nodes ${own}`);
    const server = await serve('restic', 8443, [`--cert=${FOLDER}/tls.pem`, `--key=${FOLDER}/tls.key`]);
    onTestFinished(async () => void (await server.end()));
    const target = `rest:https://${clientAddress}:8443/tls`;
    expect(await attempt('h1', `${SET} ${target}`)).toMatch(/^1 .*certificate/);
    await skein('h1', `${SET} --ca-cert ${FOLDER}/tls.pem ${target}`);
  });

  test('a repository that is gone is made anew only on request', async () => {
    await skein('h1', `${SET} ${FOLDER}/gone`);
    rmSync(`${FOLDER}/gone`, { recursive: true });
    await skein('h1', 'backup set --keep 2');
    for (const line of ['backup now', `${SET} ${FOLDER}/gone/`]) {
      expect(await attempt('h1', line)).toMatch(/^1 .*`skein backup set --new-repository`/s);
    }
    expect(existsSync(`${FOLDER}/gone`)).toBe(false);
    expect(await skein('h1', 'backup set --new-repository')).toContain('Made the new repository');
  });

  test('an append-only server keeps all backups, until it deletes again', async () => {
    const server = await serve('restic', 8001, ['--append-only']);
    onTestFinished(async () => void (await server.end()));
    await skein('h1', `${SET} rest:http://${clientAddress}:8001/kept`);
    keepWriting();
    expect(await skein('h1', 'backup now')).toContain('`skein backup set --append-only`');
    await skein('h1', 'backup set --append-only');
    expect(await skein('h1', 'backup now')).not.toContain('still take room');
    expect(await states()).toBe('complete\ncomplete\n');
    await skein('h1', `${SET} --append-only=false rest:http://${clientAddress}:8000/kept`);
    await skein('h1', 'backup forget', ...(await skein('h1', 'backup ls -q')).trim().split('\n'));
    expect(await states()).toBe('');
  });

  test('a REST server is a target, also with restic 0.18', async () => {
    useRestic(condaTool('restic-18') ?? RESTIC);
    onTestFinished(() => useRestic(RESTIC));
    await expectRoundTrip('first', REST_TARGET);
  });

  test('a wrong password or login changes no setting, and is not repeated', async () => {
    for (const name of ['RESTIC_PASSWORD', 'RESTIC_REST_PASSWORD']) {
      writeFileSync(`${FOLDER}/wrong`, `${readFileSync(KEYS_FILE)}${name}=${SECRET}-wrong\n`);
      const said = await attempt('h1', `backup set --keys-file ${FOLDER}/wrong ${REST_TARGET}`);
      expect(said).toMatch(/^1 .*(wrong password|401)/s);
      expect(said).not.toContain(SECRET);
    }
  });

  test('a snapshot that lacks files is never restored, and the web page shows the failure', async () => {
    write('partial');
    writeFileSync(`${FOLDER}/partial`, '');
    const said = await attempt('h1', 'backup now').finally(() => rmSync(`${FOLDER}/partial`));
    expect(said).toMatch(/^1 .*unreadable file/s);
    await skein('h1', 'volume restore --as good data');
    expect(read('h2', 'good')).toBe('first');
    const page = await browser.newPage();
    await page.goto(await browser.serve(`unix://${socketOf('h1')}`));
    await page.getByRole('link', { name: 'Services', exact: true }).click();
    await page.getByText('backup failed').waitFor();
    await page.getByRole('link', { name: 'db', exact: true }).click();
    await page.getByText('unreadable file').last().waitFor();
    await page.close();
  });

  test('the web page names data that backups leave out', async () => {
    await skein(
      'h1',
      `service create -d --name each --mode global --stop-grace-period 0s --mount src=own,dst=/own ${WEB_IMAGE}`,
    );
    onTestFinished(async () => void (await skein('h1', 'service rm each')));
    const page = await browser.newPage();
    await page.goto(await browser.serve(`unix://${socketOf('h1')}`));
    await page.getByRole('link', { name: 'Services', exact: true }).click();
    await page.getByText('data left out').waitFor();
    await page.getByRole('link', { name: 'each', exact: true }).click();
    await page.getByText('because a global service writes it').last().waitFor();
    await page.close();
  });

  test('a pause ends at its limit, and failed backups push out no good one', async () => {
    await skein('h1', 'backup set --max-pause 1s');
    keepWriting();
    closeGate('h2', 'files');
    expect(await attempt('h1', 'backup now')).toMatch(/^1 .*raise --max-pause/s);
    expect(await skein('h1', 'exec db.1 busybox echo runs')).toBe('runs\n');
    expect(await states()).toBe('incomplete\nincomplete\ncomplete\n');
    await skein('h1', 'backup set --max-pause 5m');
  });

  test('a restore sets the present copy aside, and only while nothing uses it', async () => {
    const [at] = (await skein('h1', 'backup ls --format {{.Created}}')).split('\n');
    write('second');
    await skein('h1', 'backup now');
    write('present');
    expect(await attempt('h1', 'volume restore data')).toMatch(/^1 .*skein service scale db=0/);
    expect(await attempt('h1', 'volume restore --as good data')).toMatch(/^1 .*volume good exists/);
    await skein('h1', 'service scale db=0');
    const [aside = ''] = /data\.before-\w+/.exec(await skein('h1', `volume restore --at ${at} data`)) ?? [];
    expect([read('h2', 'data'), read('h2', aside)]).toEqual(['first', 'present']);
    await skein('h1', 'service scale -d db=1');
    await cluster.whole('db', 1, WAIT_MS);
  });

  test('a running service goes back to the copy that was set aside, and to the restored one again', async () => {
    for (const rows of ['present', 'first']) {
      const asides = readdirSync(`${stateOf('h2')}/volumes`).filter((name) =>
        name.startsWith('data.before-'),
      );
      const aside = asides.find((name) => read('h2', name) === rows) ?? expect.fail(`none has ${rows}`);
      expect(await skein('h1', `volume use --force ${aside}`)).toContain('h2 is the home of volume data');
      await expect.poll(() => read('h2', 'data'), { timeout: WAIT_MS }).toBe(rows);
      await expect
        .poll(() => attempt('h1', 'exec db.1 busybox cat /data/file'), { timeout: WAIT_MS })
        .toContain(rows);
    }
  });

  test('the top of an empty disk takes a restore', async () => {
    const disk = `${stateOf('h2')}/disk`;
    mkdirSync(disk);
    await byHand('h2', `mount -t tmpfs tmpfs ${disk}`);
    await skein('h1', `volume restore --as ${disk} data`);
    expect(await byHand('h2', `cd ${disk}; ls -A; stat -c %a .; cat file`)).toBe('file\n755\nsecond');
  });

  test('a dump arrives whole, and never takes the place of the files', async () => {
    await skein(
      'h1',
      'service update -d db --label-add',
      'skein.backup.dump=head -c 50000000 /dev/urandom | tee /data/sent',
    );
    expect(await skein('h1', 'backup now')).toContain('Saved the dump of volume data on h2\n');
    expect(await attempt('h1', 'volume restore data')).toMatch(/^1 .*is a dump/);
    await byHand('h1', `skein volume restore --stdout data | cmp - ${fileOf('h2', 'data', 'sent')}`);
    writeFileSync(`${FOLDER}/ssh`, LOCAL_SSH, { mode: 0o755 });
    const bySsh = `PATH=${FOLDER}:$PATH skein -H ssh://h1${socketOf('h1')}`;
    await byHand('h1', `${bySsh} volume restore --stdout data >got; cmp got ${fileOf('h2', 'data', 'sent')}`);
    await skein('h1', 'volume restore --as dumped data');
    expect(statSync(fileOf('h2', 'dumped', 'dump')).size).toBe(50_000_000);
    await byHand('h2', `cmp ${fileOf('h2', 'dumped', 'dump')} ${fileOf('h2', 'data', 'sent')}`);
    await byHand(
      'h2',
      `restic dump latest --tag skein-dump,name=data /dump | cmp - ${fileOf('h2', 'data', 'sent')}`,
    );
    rmSync(fileOf('h2', 'data', 'sent'));
    await skein('h1', 'service update -d db --label-rm skein.backup.dump');
    expect(JSON.parse(await skein('h1', 'backup status --format json')).Data).toContainEqual(
      expect.objectContaining({ Name: 'data', Method: 'files', Holds: 'dump' }),
    );
    expect(await states()).toBe('complete\ncomplete\n');
  });

  test('the schedule makes backups', async () => {
    write('scheduled');
    const since = Date.now();
    await skein('h1', 'backup set --schedule', '@every 3s');
    await expect
      .poll(async () => JSON.parse(await skein('h1', 'backup status --format json')).Cluster.GoodAt, WAIT)
      .toBeGreaterThan(since);
    await skein('h1', 'backup set --schedule @yearly');
  });

  test('a task that waits for a lost node names the restore, which brings it back', async () => {
    write('lost');
    await lab.kill('h2');
    await expect
      .poll(() => skein('h1', 'service ps --no-trunc db'), WAIT)
      .toMatch(/last backup is .* old: `skein volume restore data`/);
    expect(await attempt('h1', 'volume restore data')).toMatch(
      /Restored volume data on h1.*`skein volume release cache`/s,
    );
    await skein('h1', 'volume release --force cache');
    await expect.poll(() => cluster.runsOn('h1', 'db'), WAIT).toBe(true);
    expect([read('h1', 'data'), read('h2', 'data')]).toEqual(['scheduled', 'lost']);
  });

  test('restic alone restores the files, the images and the state', async () => {
    await skein('h1', 'backup off');
    await lab.kill('h1');
    rmSync(stateOf('h1'), { recursive: true });
    await lab.up(1);
    // A scheduled backup that gave way may have left its lock.
    await byHand(
      'h1',
      `restic snapshots --no-lock --tag skein-cluster,complete
      restic restore --no-lock latest --tag skein-files,name=data --target restored
      restic dump --no-lock latest --tag skein-image /image.tar | skein load
      restic dump --no-lock latest --tag skein-cluster /swarm.skein >swarm.skein`,
    );
    expect(existsSync(`${FOLDER}/restored${fileOf('h2', 'data')}`)).toBe(true);
    const restore = (variable: string) =>
      byHand(
        'h1',
        `printenv ${variable} | skein swarm restore --advertise-addr ${addressOf('h1')} swarm.skein`,
      );
    await expect(restore('RESTIC_PASSWORD')).rejects.toThrow('does not open the backup');
    await restore('SKEIN_PASSPHRASE');
    expect(await skein('h1', 'images')).toContain('web');
    expect(await skein('h1', 'backup status')).toMatch(/after 'skein backup resume'.*data +h2/s);
  });

  test('--keep-workers leaves a living worker its newer data', async () => {
    await skein('h1', 'swarm leave --force');
    await lab.boot('h2');
    await skein(
      'h1',
      `backup restore --keep-workers --advertise-addr ${addressOf('h1')} --keys-file ${KEYS_FILE} ${REST_TARGET}`,
    );
    await expect.poll(() => skein('h2', 'ps'), WAIT).toContain('db.1');
    expect(read('h2', 'data')).toBe('lost');
  });
});
