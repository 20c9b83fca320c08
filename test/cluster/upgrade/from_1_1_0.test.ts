// A cluster of 1.1.0 is upgraded node by node. Its data gets marks, and its moves and releases become records of the store.
// Only the long run has this test.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RESTIC } from '../backups/bed.ts';
import { WEB_IMAGE } from '../support/cluster.ts';
import { run } from '../support/command.ts';
import { clientAddress, type Host, lab, logOf, projectRoot, socketOf, stateOf } from '../support/lab.ts';
import { useRsyncGate } from '../support/rsync_gate.ts';
import { askDomain, domainReaches } from '../support/traffic.ts';
import { hasCommit } from './build.ts';
import { skein, UPGRADE_LIMIT_MS, useRelease } from './release.ts';

const RELEASE = 'a1500f92';
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';

describe.runIf(isLong && hasCommit(RELEASE))('an upgrade from 1.1.0', { timeout: UPGRADE_LIMIT_MS }, () => {
  const gate = useRsyncGate('slow');
  const { cluster, upgrade, containersOf, loseLeadership, startOld, oldSkein } = useRelease(RELEASE, {
    managers: 3,
    workers: 1,
  });
  const worker = 'h4';
  const emptyFolder = join(stateOf(worker), 'project');
  const volumeOn = (host: Host, name: string) => join(stateOf(host), 'volumes', name);
  const isMarked = (host: Host, name: string) =>
    'note' in JSON.parse(readFileSync(join(volumeOn(host, name), 'volume.json'), 'utf8'));
  const create = async (name: string, host: Host, mount: string): Promise<void> => {
    const where = `--constraint node.hostname==${host} --mount ${mount},dst=/data`;
    // Each volume in a backup takes seconds.
    const quick = `--stop-signal SIGKILL${name === 'db' ? '' : ' --label skein.backup=false'}`;
    await skein('h1', `service create -d --no-resolve-image --name ${name} ${where} ${quick} ${WEB_IMAGE}`);
    await cluster.whole(name, 1);
    await skein('h1', `exec ${name}.1 touch /data/row`);
  };

  /** By the command of 1.1.0, which knows nothing of the image's volume and the hostname. */
  const deployStack = (V: string) => {
    const mq = {
      build: { dockerfile_inline: `FROM ${WEB_IMAGE}\nVOLUME /db` },
      environment: { V },
      stop_signal: 'SIGKILL',
      deploy: { placement: { constraints: ['node.role==worker'] }, update_config: { monitor: '100ms' } },
    };
    return oldSkein(
      'h1',
      `stack deploy --project-directory ${emptyFolder} -c - shop`,
      JSON.stringify({ services: { mq } }),
    );
  };

  const deploySite = `stack deploy --project-directory ${emptyFolder} -c - site`;
  const siteFile = (V: string) => {
    const deploy = { update_config: { monitor: '100ms' } };
    return JSON.stringify({
      services: { web: { image: WEB_IMAGE, environment: { V }, stop_signal: 'SIGKILL', deploy } },
    });
  };

  /** The move cannot end until the gate opens. Its source is the worker, which is upgraded last. */
  async function beginSlowMove(target: Host): Promise<void> {
    await create('slow', worker, 'src=slow');
    await skein('h1', `service update -d --constraint-rm node.hostname==${worker} slow`);
    await oldSkein('h1', `volume move -d slow ${target}`);
    await gate.reached();
  }

  async function expectSlowMoveEnds(target: Host): Promise<void> {
    const listed = (await skein(target, 'operation ls --format {{.ID}},{{.State}},{{.Subject}}')).stdout;
    const [, id] = /^(\w+),running,slow to/m.exec(listed) ?? expect.fail(listed);
    gate.open();
    expect((await skein(target, `operation follow ${id}`)).stdout).toContain(`slow to ${target}: done`);
    await expect.poll(() => cluster.runsOn(target, 'slow')).toBe(true);
    await skein(target, 'exec slow.1 test -e /data/row');
  }

  const addGrant = (host: Host) =>
    cluster.on(host).call('POST', '/skein/access/grants', { Name: 'ana', Role: 'view' });

  /** @param host of this release */
  async function expectRefusals(host: Host, older: readonly Host[]): Promise<void> {
    const words = ['-H', `unix://${socketOf(host)}`, ...deploySite.split(' ')];
    const { code, stderr } = await run(`${projectRoot}bin/skein`, words, {
      input: siteFile('new'),
      mayFail: true,
    });
    expect([code, stderr]).toEqual([1, expect.stringMatching(new RegExp(`upgrade (${older.join('|')}) `))]);
    await expect(skein(host, 'stack stop site')).rejects.toThrow(/upgrade/);
    await expect(addGrant(host)).rejects.toThrow(/upgrade/);
  }

  async function expectBackup(host: Host): Promise<void> {
    const keys = join(gate.folder, 'backup.env');
    writeFileSync(keys, 'RESTIC_PASSWORD=sesame-1\nSKEIN_PASSPHRASE=sesame-2\n');
    await skein(host, `backup set --keys-file ${keys} --schedule @yearly ${gate.folder}/backups`);
    expect((await skein(host, 'backup now')).stdout).toContain('Saved volume rows');
  }

  /** Each rollback returns to the release before the newest, so the two commands undo each other. */
  async function expectRollbacks(): Promise<void> {
    const causes = ['deploy', 'deploy', 'deploy'];
    for (const [command, release, V] of [
      [skein, 2, '2'],
      [oldSkein, 3, '3'],
      [skein, 4, '2'],
    ] as const) {
      // Each host has imported the image by itself, and the releases name that of h1.
      await command('h1', 'stack rollback site');
      expect((await skein('h1', 'exec site_web.1 busybox env')).stdout).toContain(`V=${V}\n`);
      causes.unshift(`rollback to ${release}`);
      const history = causes.map((cause, at) => `${causes.length - at}:${cause}\n`).join('');
      for (const reader of [skein, oldSkein]) {
        expect((await reader('h1', 'stack history --format {{.Release}}:{{.Cause}} site')).stdout).toBe(
          history,
        );
      }
    }
  }

  it('moves and releases go on between old and new nodes, and data gets its marks without a restart', async () => {
    const old = await cluster.leader();
    const [first = old, second = old] = cluster.managers.filter((host) => host !== old);
    const folder = join(stateOf(first), 'srv');
    mkdirSync(folder);
    await create('db', first, 'src=rows');
    await create('files', first, `type=bind,src=${folder}`);
    await create('moved', worker, 'src=moved');
    await create('idle', second, 'src=idle');
    await skein('h1', `service update -d --constraint-rm node.hostname==${worker} moved`);
    await skein('h1', 'service scale idle=0');
    mkdirSync(emptyFolder);
    await deployStack('1');
    await skein('h1', 'exec shop_mq.1 busybox cp /etc/hostname /db/name');
    const inStack = await containersOf('shop_mq');
    const before = [await containersOf('db'), await containersOf('files')];
    await oldSkein('h1', deploySite, siteFile('1'));
    await oldSkein('h1', deploySite, siteFile('2'));
    await beginSlowMove(second);

    await upgrade(first);
    await skein(first, `volume move moved ${first}`);
    await expectRefusals(first, [old, second]);
    await upgrade(second);
    await loseLeadership(old, first);
    await skein(first, `volume move moved ${second}`);
    await expectRefusals(first, [old]);
    await expect(skein(old, '--as ana service rm db')).rejects.toThrow('--as needs');
    const hooked = `service update -d --container-label-add skein.post-start=[{"command":["true"]}] db`;
    await expect(skein(first, hooked)).rejects.toThrow(/upgrade/);
    const guarded = `service create -d --no-resolve-image --name inner --domain a.test/cgi-bin:80 --domain-allow ${clientAddress} ${WEB_IMAGE}`;
    await expect(skein(first, guarded)).rejects.toThrow(/upgrade/);
    await oldSkein('h1', deploySite, siteFile('3'));
    if (existsSync(RESTIC)) {
      await expectBackup(first);
    }
    // A manager ends when it cannot apply an entry.
    expect((await logOf(old)).filter((line) => line.includes('the manager ended'))).toEqual([]);
    expect([isMarked(first, 'rows'), isMarked(second, 'moved')]).toEqual([false, false]);

    await upgrade(old);
    await expect.poll(() => [isMarked(first, 'rows'), isMarked(second, 'idle')]).toEqual([true, true]);
    const notes = join(stateOf(first), 'data-marks.json');
    // The notes of folders have a path as their key.
    await expect
      .poll(() => existsSync(notes) && readFileSync(notes, 'utf8'))
      .toEqual(expect.stringContaining('"/'));
    await expectSlowMoveEnds(second);
    await expectRollbacks();
    await skein(first, guarded);
    await skein(first, `service create -d --no-resolve-image --name outer --domain a.test:80 ${WEB_IMAGE}`);
    await cluster.whole('outer', 1);
    await domainReaches(first, 'a.test', 1);
    await expect.poll(() => askDomain(worker, 'a.test').catch(String)).toContain('503');
    expect((await skein(first, 'domain ls')).stderr).toMatch(/h4: The node runs skein 1\.1\.0/);
    await skein(first, `volume move moved ${worker}`);
    await addGrant(first);
    await expect(skein(first, `node promote ${worker}`)).rejects.toThrow(/upgrade/);
    await upgrade(worker);
    await domainReaches(worker, 'a.test', 1);
    await expect.poll(() => isMarked(worker, 'moved')).toBe(true);
    await skein(first, 'exec moved.1 test -e /data/row');
    expect([await containersOf('db'), await containersOf('files')]).toEqual(before);

    await expect
      .poll(async () => (await skein(first, 'volume ls --cluster')).stdout)
      .toMatch(/^shop_mq-db-\S+ +h4 +home/m);
    expect(await containersOf('shop_mq')).toEqual(inStack);
    await deployStack('2');
    expect(await containersOf('shop_mq')).not.toEqual(inStack);
    await skein(first, 'exec shop_mq.1 busybox cmp /etc/hostname /db/name');

    await skein(second, 'volume prune --all --force');
    const away = join(stateOf(second), 'away');
    renameSync(volumeOn(second, 'idle'), away);
    await skein(first, 'service scale -d idle=1');
    await expect
      .poll(async () => (await skein(first, 'service ps --no-trunc idle')).stdout)
      .toContain('missing');
    renameSync(away, volumeOn(second, 'idle'));
    await cluster.whole('idle', 1, 20_000, first);
    await skein(first, 'exec idle.1 test -e /data/row');

    await skein(first, '--as ana service ls');
    // The manager of 1.1.0 cannot apply the log, and ends again and again. Its agent still reports the release.
    await lab.stop(old);
    await startOld(old);
    await expect.poll(() => skein(first, '--as ana version').catch(String)).toMatch(`upgrade ${old} first`);
  });
});
