// A cluster of 1.2.0 is upgraded node by node. Old and new managers work together, whichever leads, and no container restarts.
// What 1.2.0 has stored still works afterwards. Each test continues from the one before.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { AuditList } from '../../../shared/api/audit.ts';
import type { HistoryRange } from '../../../shared/api/history.ts';
import { webServer } from '../../support/alert_servers.ts';
import { WEB_IMAGE } from '../support/cluster.ts';
import { lookAtContainer } from '../support/containers.ts';
import { eventually } from '../support/eventually.ts';
import { type Host, lab, logOf, machineAddress, stateOf } from '../support/lab.ts';
import { proveNetworks } from '../support/network_truth.ts';
import { scaled, service } from '../support/services.ts';
import { hasCommit } from './build.ts';
import { skein, UPGRADE_LIMIT_MS, useRelease } from './release.ts';

const RELEASE = 'b123ec6b';
const WORKER = 'h4';
const PROJECT = join(stateOf('h1'), 'project');
const VOLUME = join(stateOf(WORKER), 'volumes/rows');
const LIST_OPERATIONS = 'operation ls --format {{.ID}},{{.Kind}},{{.State}},{{.Subject}}';

const markOfVolume = () => JSON.parse(readFileSync(join(VOLUME, 'volume.json'), 'utf8')).note?.mark;
const COUNTER = join(VOLUME, 'count.json');
const countOfVolume = () => (existsSync(COUNTER) ? JSON.parse(readFileSync(COUNTER, 'utf8')).count : 0);

/** Always on h1, because each host has imported the image by itself, and a release names one of them. */
function deploy(command: typeof skein, V: string) {
  const web = {
    image: WEB_IMAGE,
    environment: { V },
    stop_signal: 'SIGKILL',
    deploy: { update_config: { monitor: '100ms' } },
  };
  return command(
    'h1',
    `stack deploy --project-directory ${PROJECT} -c - site`,
    JSON.stringify({ services: { web } }),
  );
}

describe.runIf(hasCommit(RELEASE))('an upgrade from 1.2.0', { timeout: UPGRADE_LIMIT_MS }, () => {
  const { cluster, upgrade, loseLeadership, startOld, oldSkein } = useRelease(RELEASE, {
    managers: 3,
    workers: 1,
  });
  let webhook: Awaited<ReturnType<typeof webServer>>;
  let before: Awaited<ReturnType<typeof readState>>;

  const history = async () =>
    (await cluster.on('h1').call('GET', '/skein/history?service=gone')) as HistoryRange;
  const audit = async (host: Host) => (await cluster.on(host).call('GET', '/skein/audit')) as AuditList;

  /** Asks each task's own node, because the store may not know of a restart yet. */
  async function processes() {
    const tasks = await Promise.all(['kept', 'db', 'site_web'].map((name) => cluster.running(name)));
    const found: Record<string, number> = {};
    for (const task of tasks.flat()) {
      const id = task.Status.ContainerStatus?.ContainerID ?? '';
      found[id] = (await lookAtContainer(await cluster.hostOf(task), id)).State.Pid;
    }
    return found;
  }

  async function readState() {
    return {
      processes: await processes(),
      mark: await eventually('the volume has a mark', 20_000, markOfVolume),
      operations: (await oldSkein('h1', LIST_OPERATIONS)).stdout,
      audit: (await audit('h1')).Lines,
      history: await history(),
    };
  }

  async function fillCluster(): Promise<void> {
    const engine = cluster.on('h1');
    await engine.createService(service('gone', { shell: 'echo order 4711 paid; exec sleep 3600' }));
    await engine.createService(service('kept', { global: true, publish: 8080 }));
    await engine.createService(
      service('db', {
        container: { Mounts: [{ Type: 'volume', Source: 'rows', Target: '/data' }] },
        placement: { Constraints: ['node.role==worker'] },
      }),
    );
    mkdirSync(PROJECT);
    await deploy(oldSkein, '1');
    await deploy(oldSkein, '2');
    await cluster.whole('kept', cluster.hosts.length);
    await cluster.whole('db', 1);
    await oldSkein('h1', 'exec db.1 touch /data/row');
    await oldSkein('h1', 'alert add hook --webhook -', `${webhook.url}/sesame`);
    await engine.call('POST', '/skein/access/grants', { Name: 'ana', Role: 'view' });
    await expect(oldSkein('h1', '--as ana service rm db')).rejects.toThrow('ana has view');
    await eventually('the history has figures', 30_000, async () => (await history()).Points.length > 0);
    await cluster.remove('gone');
  }

  beforeAll(async () => {
    webhook = await webServer({ host: machineAddress });
    return webhook.close;
  });

  /** The follower forwards a write and a grant's read to the leader, and asks nodes of both builds. */
  async function expectServes(follower: Host, name: string): Promise<void> {
    await cluster.on(follower).createService(service(name, { global: true }));
    await cluster.whole(name, cluster.hosts.length, 20_000, follower);
    expect((await skein(follower, '--as ana service ls')).stdout).toContain(name);
    expect(await audit(follower)).toMatchObject({
      Lines: expect.arrayContaining([...before.audit]),
      Warnings: [],
    });
  }

  it('old and new managers serve together, whichever leads, and no container restarts', async () => {
    await fillCluster();
    before = await readState();
    expect(Object.keys(before.processes)).toHaveLength(cluster.hosts.length + 2);
    const old = await cluster.leader();
    const [first = old, second = old] = cluster.managers.filter((host) => host !== old);

    await upgrade(first);
    await expectServes(first, 'old-leader');
    expect(await cluster.leader()).not.toBe(first);

    await upgrade(second);
    await loseLeadership(old, first);
    await expectServes(old, 'new-leader');
    expect(await cluster.leader()).not.toBe(old);

    await upgrade(old);
    await upgrade(WORKER);
    await expectServes(old, 'all-new');
    await eventually('the mark counts', 20_000, () => countOfVolume() > 0);
    expect(await processes()).toEqual(before.processes);
    for (const host of cluster.managers) {
      // A manager ends when it cannot apply an entry.
      expect((await logOf(host)).filter((line) => line.includes('the manager ended'))).toEqual([]);
    }
  });

  it('both commands list the operations', async () => {
    expect(before.operations).toMatch(/^(\w+,rollout,done,site, release \d\n){2}$/);
    for (const command of [skein, oldSkein]) {
      expect((await command('h2', LIST_OPERATIONS)).stdout).toBe(before.operations);
    }
  });

  it('a stack returns to a release of 1.2.0, and the old command deploys the next one', async () => {
    await skein('h1', 'stack rollback site');
    expect((await oldSkein('h1', 'exec site_web.1 busybox env')).stdout).toContain('V=1\n');
    await deploy(oldSkein, '3');
    expect((await skein('h1', 'stack history --format {{.Release}}:{{.Cause}} site')).stdout).toBe(
      '4:deploy\n3:rollback to 1\n2:deploy\n1:deploy\n',
    );
  });

  it('a channel of alerts keeps its address', async () => {
    await skein('h2', 'alert test hook');
    expect(webhook.got).toContainEqual(
      expect.objectContaining({ url: '/sesame', body: expect.stringContaining('Test') }),
    );
  });

  it('a grant keeps its role, and the audit has the refusals of both builds', async () => {
    await expect(skein('h1', '--as ana service rm kept')).rejects.toThrow('ana has view');
    expect((await audit('h2')).Lines.filter(({ Outcome }) => Outcome === 'refused')).toMatchObject([
      { As: 'ana', Action: 'service rm', Object: 'db' },
      { As: 'ana', Action: 'service rm', Object: 'kept' },
    ]);
  });

  it('a removed service keeps its log, its figures and its events', async () => {
    expect((await skein('h2', 'service logs --grep 4711 gone')).stdout).toContain('order 4711 paid');
    const { Points, Moments } = await history();
    expect(Points.map(({ Time }) => Time)).toContain(before.history.Points[0]?.Time);
    expect(Moments).toContainEqual(before.history.Moments[0]);
  });

  it('a volume keeps its mark, so its task waits while it is missing', async () => {
    expect(markOfVolume()).toEqual(before.mark);
    const engine = cluster.on('h1');
    await engine.updateService('db', scaled(0));
    await expect.poll(async () => (await skein(WORKER, 'ps -aq --filter name=db.1')).stdout).toBe('');
    const away = join(stateOf(WORKER), 'away');
    renameSync(VOLUME, away);
    await engine.updateService('db', scaled(1));
    await expect
      .poll(async () => (await skein('h1', 'service ps --no-trunc db')).stdout)
      .toContain('missing');
    renameSync(away, VOLUME);
    await cluster.whole('db', 1, 20_000);
    await skein('h1', 'exec db.1 test -e /data/row');
  });

  it('a worker that goes back to 1.2.0 runs its database, and keeps the counter for the next upgrade', async () => {
    const count = countOfVolume();
    await lab.stop(WORKER);
    await startOld(WORKER);
    await skein('h1', 'service update --force --update-monitor 100ms db');
    await skein('h1', 'exec db.1 test -e /data/row');
    const running = await processes();
    await upgrade(WORKER);
    expect([await processes(), countOfVolume() >= count]).toEqual([running, true]);
  });

  it('the leader has the counter, so the task waits on a disk with a lower one', async () => {
    await lab.stop(WORKER);
    const sound = readFileSync(COUNTER, 'utf8');
    writeFileSync(COUNTER, JSON.stringify({ ...JSON.parse(sound), count: 0 }));
    await lab.start(WORKER);
    await expect
      .poll(async () => (await skein('h1', 'service ps --no-trunc db')).stdout, { timeout: 60_000 })
      .toContain('is an older copy');
    writeFileSync(COUNTER, sound);
    await cluster.whole('db', 1, 20_000);
  });

  it('the kernels match the store', () => proveNetworks(cluster.hosts, 'h1'));
});
