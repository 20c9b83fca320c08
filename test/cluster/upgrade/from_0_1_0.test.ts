// A cluster of the first release is upgraded node by node. Until the last node has the new release, managers refuse what the
// first one would drop. Only the long run has this test.
import { describe, expect, it } from 'vitest';
import { POLICY_PREFIX } from '../../../shared/container/host_access.ts';
import { WEB_IMAGE } from '../support/cluster.ts';
import { eventually } from '../support/eventually.ts';
import { type Host, logOf } from '../support/lab.ts';
import { service } from '../support/services.ts';
import { hasCommit } from './build.ts';
import { type Stored, UPGRADE_LIMIT_MS, useRelease } from './release.ts';

const RELEASE = '7555174';
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const MANY_TASKS = 1_100;

type Requests = Readonly<Record<string, readonly [method: 'GET' | 'POST', path: string, body?: object]>>;

/** What the first release would drop or misread, by the names of `features.ts`. None of it starts a task. */
function newParts(nodeName: string): Requests {
  const create = (name: string, over: object, task: object = {}, container: object = {}) => {
    const TaskTemplate = { ...task, ContainerSpec: { Image: WEB_IMAGE, ...container } };
    const Mode = { Replicated: { Replicas: 0 } };
    return ['POST', '/services/create', { Name: name, Mode, TaskTemplate, ...over }] as const;
  };
  const labelled = (name: string, Labels: object) => create(name, { Labels });
  const bind = { Type: 'bind', Source: '/tmp', Target: '/mnt', ReadOnly: true };
  const DriverOpts = { 'com.docker.network.endpoint.ifname': 'shop0' };
  return {
    'mount-depth': create(
      'deep',
      {},
      {},
      { Mounts: [{ ...bind, BindOptions: { ReadOnlyNonRecursive: true } }] },
    ),
    'log-drivers': create('logged', {}, { LogDriver: { Name: 'journald' } }),
    'local-networks': ['POST', '/networks/create', { Name: 'lan', Driver: 'bridge', Scope: 'swarm' }],
    'data-templates': [
      'POST',
      '/configs/create',
      { Name: 'filled', Data: 'YQ==', Templating: { Name: 'golang' } },
    ],
    jobs: create('job', { Mode: { ReplicatedJob: {} }, Labels: { 'skein.schedule': '@yearly' } }),
    autoscale: labelled('scaled', { 'skein.replicas-max': '4' }),
    'rollouts: canary': labelled('tried', { 'skein.update.canary': '1' }),
    'rollouts: start order': labelled('later', { 'skein.depends-on': 'kept' }),
    readiness: create('probed', {}, {}, { Labels: { 'skein.ready': 'true' } }),
    'endpoint-options': create('named', {}, { Networks: [{ Target: 'shop', DriverOpts }] }),
    'moves: policy': labelled('even', { 'skein.rebalance': 'auto' }),
    'moves: rebalance': ['POST', '/skein/services/kept/rebalance'],
    'moves: drain': ['POST', `/skein/nodes/${nodeName}/drain`, {}],
  };
}

describe.runIf(isLong && hasCommit(RELEASE))('an upgrade from 0.1.0', { timeout: UPGRADE_LIMIT_MS }, () => {
  const { cluster, upgrade, containersOf, loseLeadership } = useRelease(RELEASE, { managers: 3 });

  const expectRefusals = async (host: Host, requests: Requests): Promise<void> => {
    for (const [what, [method, path, body]] of Object.entries(requests)) {
      const { status, text } = await cluster.on(host).ask(method, path, body);
      expect.soft(`${status} ${text}`, what).toMatch(/^[45]\d\d .*upgrade/);
    }
  };

  const hasMany = (host: Host) =>
    eventually(
      'all tasks are listed',
      20_000,
      async () => (await cluster.on(host).tasks('many')).length === MANY_TASKS,
    );
  const isLogCompact = async () =>
    (await Promise.all(cluster.hosts.map((host) => logOf(host)))).join().includes('the log is compact');

  it('mixed managers serve and refuse new parts, and containers run on', async () => {
    await cluster.on('h1').createNetwork('shop', {});
    await cluster.on('h1').call('POST', '/configs/create', { Name: 'site', Data: 'YQ==' });
    await cluster.on('h1').createService(service('kept', { replicas: 3 }));
    await cluster.whole('kept', 3);
    const before = await containersOf('kept');
    const leader = await cluster.leader();
    const [first = leader, second = leader] = cluster.hosts.filter((host) => host !== leader);
    const serves = async (host: Host, name: string): Promise<void> => {
      await cluster.on(host).createService(service(name, { replicas: 3 }));
      await cluster.whole(name, 3, 20_000, host);
      expect(await cluster.on(host).call('GET', '/info')).toMatchObject({ Swarm: { Nodes: 3, Managers: 3 } });
    };
    const changed = async (path: string, change: object) => {
      const { Version, Spec } = (await cluster.on(first).call('GET', path)) as Stored;
      return ['POST', `${path}/update?version=${Version.Index}`, { ...Spec, ...change }] as const;
    };
    const allowDevices = () => changed('/swarm', { Labels: { [`${POLICY_PREFIX}devices`]: 'allow' } });

    await upgrade(first);
    await serves(first, 'old-leader');
    await expectRefusals(first, {
      ...newParts(leader),
      privileges: await allowDevices(),
      explain: ['GET', `/skein/tasks/${before[0]}/explain`],
      'dry run': ['POST', '/skein/dry-run/services/create', service('tried', {})],
    });

    await upgrade(second);
    await loseLeadership(leader, first);
    // Enough tasks for a compact log, which the old follower could not read. No node takes them.
    await cluster.on(first).createService({
      Name: 'many',
      Mode: { Replicated: { Replicas: MANY_TASKS } },
      TaskTemplate: {
        ContainerSpec: { Image: WEB_IMAGE },
        Placement: { Constraints: ['node.labels.no==node'] },
      },
    });
    await hasMany(first);
    await serves(leader, 'old-follower');
    await hasMany(leader);
    expect(await isLogCompact()).toBe(false);
    const gated: Requests = {
      'data-versions': await changed('/configs/site', { Data: 'Yg==' }),
      ...newParts(leader),
    };
    await expectRefusals(first, { ...gated, privileges: await allowDevices() });

    await upgrade(leader);
    await eventually('the log is compact', 20_000, isLogCompact);
    await serves(leader, 'all-new');
    expect(await containersOf('kept')).toEqual(before);
    for (const [what, [method, path, body]] of Object.entries({
      privileges: await allowDevices(),
      ...gated,
    })) {
      const { status, text } = await cluster.on(leader).ask(method, path, body);
      expect.soft(status, `${what}: ${text}`).toBeLessThan(300);
    }
  });
});
