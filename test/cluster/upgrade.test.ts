// A cluster of the first release is upgraded node by node. Old and new managers work together, whichever leads, and no
// container is restarted.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Cluster, WEB_IMAGE } from './support/cluster.ts';
import { NPM_ENV } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, projectRoot } from './support/lab.ts';
import { service } from './support/services.ts';

const FIRST_RELEASE = '7555174';
/** Its packages are installed and its sources built, on a machine at work. */
const BUILD_LIMIT_MS = 400_000;

/** False in a source tree without its history. */
function hasFirstRelease(): boolean {
  try {
    execFileSync('git', ['cat-file', '-e', `${FIRST_RELEASE}^{commit}`], {
      cwd: projectRoot,
      stdio: 'ignore',
    });
    return true;
  } catch {
    return false;
  }
}

describe.skipIf(!hasFirstRelease())(`an upgrade from ${FIRST_RELEASE}`, () => {
  const cluster = new Cluster({ managers: 3 });
  let old: string;

  beforeAll(async () => {
    old = mkdtempSync(join(tmpdir(), 'skt-first-release-'));
    execFileSync('sh', ['-c', `git archive ${FIRST_RELEASE} | tar -x -C "${old}"`], { cwd: projectRoot });
    // With the packages of its time.
    execFileSync('deploy/prepare.sh', { cwd: old, stdio: 'ignore', env: { ...process.env, ...NPM_ENV } });
    process.env['SKEIN_LAB_PROGRAM'] = join(old, 'bin/skeind');
    await cluster.raise();
    delete process.env['SKEIN_LAB_PROGRAM'];
  }, BUILD_LIMIT_MS);
  afterAll(async () => {
    delete process.env['SKEIN_LAB_PROGRAM'];
    await lab.down();
    rmSync(old, { recursive: true, force: true });
  });

  const upgrade = async (host: Host): Promise<void> => {
    await lab.stop(host);
    await lab.start(host);
    await eventually(`${host} is a manager again`, 20_000, async () => {
      const node = await cluster.node(host, host);
      return node?.Status.State === 'ready' && node.ManagerStatus?.Reachability === 'reachable';
    });
  };
  const containersOf = async (service: string) =>
    (await cluster.running(service)).map((task) => task.ID).sort();

  /** What the first release would drop or misread is refused, with the advice to upgrade. */
  const expectRefusals = async (host: Host, taskId: string): Promise<void> => {
    const create = (name: string, over: object) =>
      ['POST', '/services/create', { ...service(name, {}), ...over }] as const;
    const task = { ContainerSpec: { Image: WEB_IMAGE } };
    const requests = {
      job: create('job', { Mode: { ReplicatedJob: {} }, UpdateConfig: undefined }),
      autoscale: create('scaled', { Labels: { 'skein.replicas-max': '4' } }),
      logs: create('logged', { TaskTemplate: { ...task, LogDriver: { Name: 'journald' } } }),
      template: ['POST', '/configs/create', { Name: 'filled', Data: 'YQ==', Templating: { Name: 'golang' } }],
      network: ['POST', '/networks/create', { Name: 'lan', Driver: 'bridge', Scope: 'swarm' }],
      explain: ['GET', `/skein/tasks/${taskId}/explain`, undefined],
    } as const;
    for (const [what, [method, path, body]] of Object.entries(requests)) {
      const { status, text } = await cluster.on(host).ask(method, path, body);
      expect.soft(`${status} ${text}`, what).toMatch(/^[45]\d\d .*upgrade/);
    }
  };

  it('mixed managers serve, and containers run on', async () => {
    await cluster.on('h1').createService(service('kept', { replicas: 3 }));
    await cluster.whole('kept', 3);
    const before = await containersOf('kept');
    const leader = await cluster.leader();
    // The leader comes last: until then an old one leads new managers, after it a new one leads.
    const order = [...cluster.hosts.filter((host) => host !== leader), leader];
    for (const [turn, host] of order.entries()) {
      await upgrade(host);
      const name = `made-${turn}`;
      await cluster.on(host).createService(service(name, { replicas: 3 }));
      await cluster.whole(name, 3, 20_000, host);
      if (turn === 0) {
        await expectRefusals(host, before[0] ?? '');
      }
    }
    expect(await containersOf('kept')).toEqual(before);
    await cluster.remove('kept', 'made-0', 'made-1', 'made-2');
  });
});
