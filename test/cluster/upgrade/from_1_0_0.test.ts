// A cluster of 1.0.0 is upgraded node by node. Old and new nodes understand each other's protocols, whichever leads. Only the
// long run has this test.
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WEB_IMAGE } from '../support/cluster.ts';
import { eventually } from '../support/eventually.ts';
import { type Host, logOf } from '../support/lab.ts';
import { service } from '../support/services.ts';
import { domainReaches } from '../support/traffic.ts';
import { hasCommit } from './build.ts';
import { type Stored, skein, UPGRADE_LIMIT_MS, useRelease } from './release.ts';

const RELEASE = '53db2ae9';
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
/** For a layer of this size, 1.0.0 first tries a protocol of its own, and must fall back to gRPC. */
const LAYER_BYTES = 5_000_000;

describe.runIf(isLong && hasCommit(RELEASE))('an upgrade from 1.0.0', { timeout: UPGRADE_LIMIT_MS }, () => {
  const { cluster, upgrade, containersOf, loseLeadership } = useRelease(RELEASE, {
    managers: 3,
    workers: 1,
  });
  const worker = 'h4';
  const linesWith = async (host: Host, text: string) =>
    (await logOf(host)).filter((line) => line.includes(text));

  /** One manager builds an image, which every node must fetch. Then it reaches the containers of the other release. */
  const exchange = async (manager: Host, others: readonly Host[], name: string): Promise<void> => {
    const folder = mkdtempSync(join(tmpdir(), 'skt-upgrade-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const data = randomBytes(LAYER_BYTES);
    writeFileSync(join(folder, 'data'), data);
    writeFileSync(join(folder, 'Dockerfile'), `FROM ${WEB_IMAGE}\nCOPY data /data\n`);
    await skein(manager, `build -t ${name}:1 ${folder}`);
    await skein(manager, `service create -d --no-resolve-image --mode global --name ${name} ${name}:1`);
    await cluster.whole(name, cluster.hosts.length, 30_000, manager);
    for (const host of others) {
      const node = await cluster.node(host);
      const task = (await cluster.running(name)).find(({ NodeID }) => NodeID === node?.ID)?.ID;
      await skein(manager, `cp ${folder}/data ${task}:/sent`);
      await skein(manager, `exec ${task} cmp /data /sent`);
      await skein(manager, `cp ${task}:/sent ${folder}/${host}`);
      expect(data.equals(readFileSync(join(folder, host)))).toBe(true);
    }
  };

  const writesSnapshot = (host: Host) =>
    eventually(
      `${host} writes a snapshot`,
      20_000,
      async () => (await linesWith(host, 'snapshot written')).length > 0,
    );

  /** Writes so much that a manager which is away needs a snapshot. */
  const outrunLog = async (host: Host): Promise<void> => {
    const { Version, Spec } = (await cluster.on(host).call('GET', '/swarm')) as Stored;
    const Raft = { SnapshotInterval: 10, LogEntriesForSlowFollowers: 1 };
    await cluster.on(host).call('POST', `/swarm/update?version=${Version.Index}`, { ...Spec, Raft });
    for (let count = 0; count < 3 * Raft.SnapshotInterval; count += 1) {
      await cluster.on(host).call('POST', '/configs/create', { Name: `filler-${count}`, Data: 'YQ==' });
    }
    await writesSnapshot(await cluster.leader(host));
  };

  it('old and new nodes exchange raft, sessions, layers, exec and cp, whichever leads, and data gets its home', async () => {
    await cluster.on('h1').createService(service('kept', { replicas: 4 }));
    await cluster.whole('kept', 4);
    const before = await containersOf('kept');
    await skein(
      'h1',
      `service create -d --no-resolve-image --name db --mount src=rows,dst=/rows ${WEB_IMAGE}`,
    );
    const [db = expect.fail('no task')] = await cluster.whole('db', 1);
    const home = await cluster.hostOf(db);
    const volumes = async (host: Host) => (await skein(host, 'volume ls --cluster')).stdout;
    const old = await cluster.leader();
    const [first = old, second = old] = cluster.managers.filter((host) => host !== old);

    await upgrade(first);
    await exchange(old, [first], 'from-old');
    expect(await cluster.leader()).toBe(old);
    await expect(volumes(first)).rejects.toThrow(/upgrade/);

    await upgrade(second);
    await loseLeadership(old, first, () => outrunLog(first));
    await exchange(first, [old, worker], 'from-new');
    expect(await cluster.leader()).not.toBe(old);
    // It applies entries again, so it has taken the leader's snapshot.
    await writesSnapshot(old);
    expect(await volumes(first)).toMatch(new RegExp(`^rows +${home} +copy`, 'm'));
    const routed = `service create -d --no-resolve-image --mode global --name site --domain site.test:80 ${WEB_IMAGE}`;
    await expect(skein(first, routed)).rejects.toThrow(/upgrade/);

    await upgrade(old);
    await eventually('domains are allowed', 20_000, () => skein(first, routed));
    await domainReaches(first, 'site.test', cluster.hosts.length);
    await upgrade(worker);
    await domainReaches(worker, 'site.test', cluster.hosts.length);
    await expect.poll(() => volumes(first)).toMatch(new RegExp(`^rows +${home} +home`, 'm'));
    expect(await containersOf('db')).toEqual([db.ID]);
    expect(await containersOf('kept')).toEqual(before);
    for (const host of cluster.managers) {
      expect(await linesWith(host, 'no direct channel')).toEqual([]);
    }
  });
});
