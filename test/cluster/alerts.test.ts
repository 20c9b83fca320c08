// Alerts with their real times, to Debian 13's ntfy and to a mail server with TLS. It takes a quarter of an hour, so only the
// long run has it. Each test continues from the one before.
import { mkdirSync, readFileSync, statfsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DomainList } from '../../shared/api/domain_list.ts';
import { mailServer } from '../support/alert_servers.ts';
import { attempt, HAS_TOOLS, KEYS_FILE, REST_TARGET, skein, useBackupBed } from './backups/bed.ts';
import type { Background } from './support/background.ts';
import { Cluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { always, eventually } from './support/eventually.ts';
import { addressOf, lab, logOf, machineAddress, stateOf } from './support/lab.ts';
import { awaitMessage, hasNtfy, published, startNtfy } from './support/ntfy.ts';
import { Pebble, writeSelfSigned } from './support/pebble.ts';
import { makeServerImages } from './support/server_images.ts';
import { MIB } from './support/services.ts';
import { StackFolder } from './support/stack_folder.ts';

const isWanted = process.env['SKEIN_LONG_TESTS'] === '1' && HAS_TOOLS && hasNtfy;
const MINUTE_MS = 60_000;
const PROMISED_MS = 2 * MINUTE_MS;
const SMALL_ROOT = stateOf('h3');

/** The kernel is that of the machine that runs the test. */
const isOfTheLab = (title: string) => !title.includes('kernel');

const titlesOfTheLab = async () => (await published()).map(({ title }) => title).filter(isOfTheLab);

const expected: string[] = [];

/** Waits for the message that the cause must give. @returns its text */
async function told(title: string, cause: () => Promise<unknown>): Promise<string> {
  expected.push(title);
  await cause();
  const causedAt = Date.now();
  const { time, message } = await awaitMessage(title, PROMISED_MS);
  const tookMs = time * 1_000 - causedAt;
  process.stderr.write(`after ${Math.round(tookMs / 1_000)} s: ${title}\n${message}\n\n`);
  expect(tookMs).toBeLessThan(PROMISED_MS);
  return message;
}

const resize = (bytes: number) => run('mount', ['-o', `remount,size=${bytes}`, SMALL_ROOT]);
const onClient = (line: string) => lab.exec('client', ['nft', line]);

describe.runIf(isWanted)('alerts', { timeout: 20 * MINUTE_MS }, () => {
  const cluster = new Cluster({ managers: 3, workers: 1 });
  let folder: StackFolder;
  let pebble: Pebble;
  let ntfy: Background;
  let mail: Awaited<ReturnType<typeof mailServer>>;

  useBackupBed(() => {
    beforeAll(async () => {
      await lab.down();
      mkdirSync(SMALL_ROOT, { recursive: true });
      await run('mount', ['-t', 'tmpfs', '-o', 'size=4g', 'skt-root', SMALL_ROOT]);
      await cluster.raiseHere();
    }, 10 * MINUTE_MS);
    afterAll(async () => {
      await lab.kill('h3').finally(() => run('umount', ['--lazy', SMALL_ROOT]));
      await lab.down();
    });
  });

  beforeAll(async () => {
    folder = new StackFolder();
    pebble = new Pebble(folder.path);
    await pebble.start(90 * 86_400);
    await pebble.point('shop.test', addressOf('h1'));
    ntfy = await startNtfy(folder);
    await writeSelfSigned(`${folder.path}/mail`, `IP:${machineAddress}`);
    const read = (end: string) => readFileSync(`${folder.path}/mail.${end}`);
    mail = await mailServer({ cert: read('crt'), key: read('key') }, machineAddress);
  });

  afterAll(async () => {
    pebble.signal('SIGKILL');
    mail.close();
    await ntfy.end();
    folder.remove();
  });

  async function expectExactly(): Promise<void> {
    const subjects = () =>
      mail.got
        .flatMap(({ headers }) => headers.filter((line) => line.startsWith('Subject: ')))
        .map((line) => line.replace('Subject: [skein] ', ''))
        .filter((title) => isOfTheLab(title) && !title.startsWith('Test'));
    const titles = (await titlesOfTheLab()).filter((title) => !title.startsWith('Test'));
    expect(titles.toSorted()).toEqual(expected.toSorted());
    await expect.poll(() => subjects().toSorted()).toEqual(expected.toSorted());
    expect(mail.got.filter(({ isEncrypted }) => !isEncrypted)).toEqual([]);
  }

  /** Deploys, scaling, drains, and a stack that stops and starts. */
  async function workUntil(end: number): Promise<void> {
    for (let round = 1; Date.now() < end; round += 1) {
      const web = {
        image: 'web:1',
        stop_grace_period: '0s',
        environment: { ROUND: round },
        deploy: { replicas: 2, placement: { constraints: ['node.role==manager', 'node.hostname!=h3'] } },
      };
      folder.write({ 'compose.yaml': JSON.stringify({ name: 'busy', services: { web } }) });
      const lines = [
        'stack deploy',
        'service scale busy_web=3',
        'node drain h2',
        'stack stop',
        'stack start',
      ];
      for (const line of [...lines, 'node update --availability active h2']) {
        await folder.skein(line);
        await delay(Math.max(0, Math.min(25_000, end - Date.now())));
      }
    }
  }

  test('both channels take a test', async () => {
    const create = (line: string) => skein('h1', `service create --stop-grace-period 0s ${line}`);
    await makeServerImages((...words) => skein('h4', 'image', ...words));
    await skein(
      'h1',
      `swarm update --acme-email a@shop.test --acme-directory ${pebble.directory} --acme-root ${pebble.serverRoot}`,
    );
    await create('--name site --mode global --domain shop.test:80 web:1');
    await create(
      '--name db --no-resolve-image --constraint node.role==worker -e POSTGRES_PASSWORD=x --mount source=rows,target=/var/lib/postgresql/data postgres:17',
    );
    await skein('h1', `backup set --keys-file ${KEYS_FILE} --schedule @yearly ${REST_TARGET}`);
    await eventually('a certificate of the CA', PROMISED_MS, async () => {
      const { Domains } = (await cluster.on('h1').call('GET', '/skein/domains')) as DomainList;
      return Domains[0]?.Certificate?.Source === 'acme';
    });
    folder.write({ 'mail.url': mail.url });
    await folder.skein('alert add phone --ntfy ntfy.url');
    await folder.skein('alert add ops --mail mail.url --ca mail.crt');
    expect((await folder.skein('alert test')).trim().split('\n').sort()).toEqual([
      'Channel ops works.',
      'Channel phone works.',
    ]);
  });

  test('five faults give a message each and one at their end, and ten minutes of work give none', async () => {
    const deadHostAndBackup = async () => {
      const down = told('CRITICAL: node h4 does not answer', () => lab.kill('h4'));
      await eventually(
        'h4 is down',
        MINUTE_MS,
        async () => (await cluster.node('h4'))?.Status.State === 'down',
      );
      const failed = told('WARNING: the cluster has trouble with backups', () => attempt('h1', 'backup now'));
      expect(await Promise.all([down, failed])).toEqual([
        expect.stringMatching(
          /^Since .*Run on h4: systemctl start skeind.*waiting for data.*Its services: db, site\./s,
        ),
        expect.stringContaining('Run: skein backup now'),
      ]);
      process.stderr.write(await skein('h1', 'alert ls'));
      await told('Resolved: node h4 does not answer', () => lab.boot('h4'));
      await told('Resolved: the cluster has trouble with backups', () => skein('h1', 'backup now'));
    };
    const crashLoop = async () => {
      const line = 'service create -d --name crash --constraint node.hostname==h1 web:1 false';
      await told('WARNING: service crash has a fault', () => skein('h1', line));
      await told('Resolved: service crash has a fault', () =>
        skein('h1', 'service update -d crash --args', 'sleep 9999'),
      );
    };
    const fullDisk = async () => {
      const { blocks, bfree, bsize } = statfsSync(SMALL_ROOT);
      await told('CRITICAL: node h3 is short of disk space', () =>
        resize((blocks - bfree) * bsize + 100 * MIB),
      );
      await told('Resolved: node h3 is short of disk space', () => resize(blocks * bsize));
    };
    const renewal = async () => {
      await onClient(
        'add table inet wall; add chain inet wall in { type filter hook input priority 0; }; add rule inet wall in tcp dport 14000 reject with tcp reset',
      );
      await told('WARNING: domain shop.test has trouble with HTTPS', () =>
        skein('h1', 'domain renew shop.test'),
      );
      await onClient('delete table inet wall');
      await told('Resolved: domain shop.test has trouble with HTTPS', () =>
        skein('h1', 'domain renew shop.test'),
      );
    };
    const all = [
      deadHostAndBackup(),
      crashLoop(),
      fullDisk(),
      renewal(),
      workUntil(Date.now() + 10 * MINUTE_MS),
    ];
    expect((await Promise.allSettled(all)).filter(({ status }) => status === 'rejected')).toEqual([]);
    await expectExactly();
  });

  test('a lost majority gives one message, and one at its end though the manager restarts', async () => {
    await told('CRITICAL: the managers have no majority', () =>
      Promise.all([lab.stop('h1'), lab.stop('h3')]),
    );
    await lab.stop('h2');
    await told('Resolved: the managers have no majority', () =>
      Promise.all(cluster.managers.map((host) => lab.start(host))),
    );
    const { length } = await titlesOfTheLab();
    await always('no further message', 45_000, async () => {
      await delay(2_000);
      return (await titlesOfTheLab()).length === length;
    });
    await expectExactly();
  });

  test('no log has an address', async () => {
    expect(JSON.stringify(await Promise.all(cluster.hosts.map(logOf)))).not.toMatch(/sesame|night@/);
  });
});
