// Types docs/recipes.md on three managers with autolock, while a user writes to the real Gitea of that page.
// The tests build on each other, as the recipes do. deploy/soak-images.sh makes the images.
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { COMPOSE_FILE, commandsOf, Reader } from './recipes/reader.ts';
import type { Site } from './soak/applications/application.ts';
import { GITEA } from './soak/applications/gitea.ts';
import { useCluster } from './support/cluster.ts';
import { abruptApplication, startDomainLoad } from './support/domain_load.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, type Host, lab, machineAddress } from './support/lab.ts';
import { service } from './support/services.ts';

const UPGRADE = 'Upgrade PostgreSQL from 15 to 17';
const GO_BACK = 'Go back to 15';
const STAY = 'Stay on 17';
const STAGING = 'Copy production to staging';
const REMOVE = 'Remove the copy';
const KERNEL = 'Update the kernel of all hosts';

const WAIT_MS = 60_000;
const WRITE_PAUSE_MS = 500;
/** Gitea's client has three kinds of entries, which take turns. */
const KINDS = 3;

const FILES = {
  'compose.yaml': COMPOSE_FILE,
  'postgres.env': 'POSTGRES_PASSWORD=only-for-this-test',
  'gitea.env': [
    'GITEA__database__DB_TYPE=postgres',
    'GITEA__database__HOST=db:5432',
    'GITEA__database__NAME=postgres',
    'GITEA__database__USER=postgres',
    'GITEA__database__PASSWD=only-for-this-test',
    'GITEA__security__INSTALL_LOCK=true',
    'GITEA__cron_0X2E_update_checker__ENABLED=false',
  ].join('\n'),
  'backup.env': 'RESTIC_PASSWORD=only-for-this-test\nSKEIN_PASSPHRASE=also-for-this-test\n',
};

const siteAt = (host: Host, domain = 'forge.test'): Site => ({ domain, address: addressOf(host) });
const PRODUCTION = siteAt('h1');
const COPY = siteAt('h1', 'staging.test');

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1')('the recipes', () => {
  const cluster = useCluster({ managers: 3 });
  const channel = createServer((_, response) => response.end());
  let folder: string;
  let reader: Reader;
  let lastEntry = 0;
  /** The entries that production has acknowledged, and must have. */
  let kept: number[] = [];

  const answering = (site: Site) => eventually(`${site.domain} answers`, WAIT_MS, () => GITEA.answers(site));

  /** Writes one entry of each kind. */
  async function writeSome(site: Site): Promise<number[]> {
    await answering(site);
    const entries = Array.from({ length: KINDS }, () => ++lastEntry);
    for (const entry of entries) {
      await GITEA.write(site, entry);
    }
    return entries;
  }

  /** A user writes during the work. Afterwards the site takes writes, and has each one that it has acknowledged. */
  async function losesNoWrite(site: Site, work: () => Promise<void>): Promise<void> {
    let isOver = false;
    const writing = (async () => {
      while (!isOver) {
        const entry = ++lastEntry;
        await GITEA.write(site, entry).then(
          () => kept.push(entry),
          () => undefined,
        );
        await delay(WRITE_PAUSE_MS);
      }
    })();
    try {
      await work();
    } finally {
      isOver = true;
      await writing;
    }
    kept.push(...(await writeSome(site)));
    expect(await GITEA.missing(site, kept)).toEqual([]);
  }

  async function expectVersion(major: number): Promise<void> {
    const { stdout } = await reader.shell("skein stack exec db psql -U postgres -Atc 'show server_version'");
    expect(Number.parseInt(stdout, 10)).toBe(major);
  }

  /** Each line has a volume's name and its state. */
  async function volumes(): Promise<readonly string[]> {
    const rows = (await reader.shell('skein volume ls --cluster')).stdout.trim().split('\n').slice(1);
    return rows.map((row) => row.replace(/ +h\d +(\S+).*/, ' $1'));
  }

  async function expectOnlyHomes(...names: readonly string[]): Promise<void> {
    await expect.poll(volumes).toEqual(names.map((name) => `${name} home`));
    await reader.type('skein doctor');
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skt-recipes-'));
    reader = new Reader(folder);
    for (const [name, text] of Object.entries(FILES)) {
      await writeFile(join(folder, name), text, { mode: 0o600 });
    }
    const images = new Map([...GITEA.images(12), ...GITEA.images(13)].map((image) => [image.name, image]));
    for (const { importArguments } of images.values()) {
      await lab.exec('h1', ['skein', 'import', ...importArguments]);
    }
    await reader.shell('skein tag postgres:debian12 postgres:15; skein tag postgres:debian13 postgres:17');
    await reader.shell('skein swarm update --autolock=true');
    reader.unlockKey = (await reader.shell('skein swarm unlock-key -q')).stdout;
    await mkdir(join(folder, 'backups'));
    await reader.shell(`skein backup set --keys-file backup.env ${folder}/backups`);
    await once(channel.listen(0, machineAddress), 'listening');
    const { port } = channel.address() as AddressInfo;
    await reader.shell('skein alert add ops --webhook -', { input: `http://${machineAddress}:${port}/` });
    await reader.type('skein stack deploy');
    await answering(PRODUCTION);
    await GITEA.setUp(PRODUCTION);
    kept = await writeSome(PRODUCTION);
  });
  afterAll(async () => {
    channel.close();
    await rm(folder, { recursive: true, force: true });
  });

  test('the upgrade of PostgreSQL keeps each write, and the way back keeps those before the dump', async () => {
    await reader.follow(UPGRADE);
    await expectVersion(17);
    const later = await writeSome(PRODUCTION);
    expect(await GITEA.missing(PRODUCTION, [...kept, ...later])).toEqual([]);
    const doctor = await reader.shell('skein doctor', { mayFail: true });
    expect(doctor.stdout).toContain('data forge_pg15 was left behind');

    // As after a load that has failed.
    await reader.type('skein stack stop web');
    await reader.follow(GO_BACK);
    await expectVersion(15);
    await answering(PRODUCTION);
    expect(await GITEA.missing(PRODUCTION, kept)).toEqual([]);
    // The pushed branch is in the files, which stay.
    expect(await GITEA.missing(PRODUCTION, later)).toHaveLength(KINDS - 1);
    await expectOnlyHomes('forge_files', 'forge_pg15');
  });

  test('a second attempt loses no write of a busy user, and leaves only the new volume', async () => {
    await losesNoWrite(PRODUCTION, async () => {
      await reader.follow(UPGRADE);
      await reader.follow(STAY);
    });
    await expectVersion(17);
    await expectOnlyHomes('forge_files', 'forge_pg17');
    expect([UPGRADE, GO_BACK, STAY].flatMap((heading) => reader.unseenOutput(heading))).toEqual([]);
  });

  test.for(['a first', 'a fresh'])("%s copy has production's data, and shares no later write", async () => {
    const before = [...kept];
    await losesNoWrite(PRODUCTION, () => reader.follow(STAGING));
    const ofCopy = await writeSome(COPY);
    const ofProduction = await writeSome(PRODUCTION);
    kept.push(...ofProduction);
    expect(await GITEA.missing(COPY, [...before, ...ofCopy, ...ofProduction])).toEqual(ofProduction);
    expect(await GITEA.missing(PRODUCTION, ofCopy)).toEqual(ofCopy);

    await reader.follow(REMOVE);
    expect([STAGING, REMOVE].flatMap((heading) => reader.unseenOutput(heading))).toEqual([]);
    await expectOnlyHomes('forge_files', 'forge_pg17');
  });

  /** The page reboots h3, and talks to h1. */
  function linesFor(host: Host): readonly string[] {
    const swaps: Readonly<Record<string, string>> = { h3: host, [host]: 'h3' };
    return commandsOf(KERNEL).map((line) => line.replace(/\bh\d\b/g, (name) => swaps[name] ?? name));
  }

  async function takeTurn(host: Host): Promise<void> {
    let screen = '';
    for (const line of linesFor(host)) {
      if (line.endsWith('swarm unlock')) {
        const doctor = await reader.shell('skein doctor', { mayFail: true });
        expect(doctor.stdout, 'the doctor holds back the next host').toMatch(/^(WARNING|CRITICAL)/);
      }
      // The drain has named the old copies of this host.
      const own = line.startsWith('skein volume rm') ? screen.match(/(?<=until you run `)[^`]*/g) : [line];
      for (const typed of own ?? []) {
        screen += await reader.type(typed);
      }
    }
  }

  test('all hosts reboot in turn, with no lost write, and no failed request to a service without data', {
    timeout: 900_000,
  }, async () => {
    const update = { Order: 'start-first' };
    const spec = service('site', { replicas: 3, container: abruptApplication(8000), update });
    await cluster.on('h1').createService({ ...spec, Labels: { 'skein.domain': 'site.test:8000' } });
    await cluster.whole('site', 3, WAIT_MS);
    await reader.type('skein doctor');
    const ca = (await reader.shell('skein domain ca')).stdout;

    for (const host of ['h3', 'h2', 'h1'] as const) {
      const others = cluster.hosts.filter((other) => other !== host);
      const load = await startDomainLoad(others, { name: 'site.test', ca, pauseMs: 200 });
      try {
        await losesNoWrite(siteAt(others[0] ?? host), () => takeTurn(host));
      } finally {
        expect.soft((await load.end()).failures).toEqual([]);
      }
    }
    await expectOnlyHomes('forge_files', 'forge_pg17');
    expect(await GITEA.missing(PRODUCTION, kept)).toEqual([]);
    expect(reader.unseenOutput(KERNEL)).toEqual([]);
  });

  test('without --move-data the drain fails, and the database returns with its host', async () => {
    const [task] = await cluster.whole('forge_db', 1);
    const home = await cluster.hostOf(task ?? expect.fail('no database'));
    await losesNoWrite(PRODUCTION, async () => {
      for (const line of linesFor(home)) {
        if (line.includes('--move-data')) {
          const drain = await reader.shell(line.replace('--move-data', ''), { mayFail: true });
          expect(drain.code).toBe(1);
        } else if (!line.startsWith('skein volume rm')) {
          await reader.type(line);
        }
      }
    });
    expect(await cluster.runsOn(home, 'forge_db')).toBe(true);
  });
});
