// A cluster of each earlier release is upgraded node by node. Old and new managers work together, whichever leads, and no
// container is restarted. Each release must be built first, so only the long run has those before the last one.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { POLICY_PREFIX } from '../../shared/container/host_access.ts';
import { RESTIC } from './backups/bed.ts';
import { Cluster, type Layout, WEB_IMAGE } from './support/cluster.ts';
import { NPM_ENV, run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { clientAddress, type Host, lab, logOf, projectRoot, socketOf, stateOf } from './support/lab.ts';
import { useRsyncGate } from './support/rsync_gate.ts';
import { service } from './support/services.ts';
import { askDomain, domainReaches } from './support/traffic.ts';

const FIRST_RELEASE = '7555174';
const RELEASE_1_0_0 = '53db2ae9';
const RELEASE_1_1_0 = 'a1500f92';
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
/** Its packages are installed and its sources built, on a machine at work. */
const BUILD_LIMIT_MS = 400_000;
const MANY_TASKS = 1_100;
/** For a layer of this size, 1.0.0 first tries a protocol of its own, and must fall back to gRPC. */
const LAYER_BYTES = 5_000_000;

/** False in a source tree without its history. */
function hasCommit(commit: string): boolean {
  try {
    execFileSync('git', ['cat-file', '-e', `${commit}^{commit}`], {
      cwd: projectRoot,
      stdio: 'ignore',
    });
    return true;
  } catch {
    return false;
  }
}

interface Stored {
  readonly Version: { readonly Index: number };
  readonly Spec: object;
}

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

const skein = (host: Host, line: string) =>
  run(`${projectRoot}bin/skein`, ['-H', `unix://${socketOf(host)}`, ...line.split(' ')]);

/** Raises a cluster of that commit around the tests of a suite. */
function useRelease(commit: string, layout: Layout) {
  const cluster = new Cluster(layout);
  let old: string;

  beforeAll(async () => {
    old = mkdtempSync(join(tmpdir(), 'skt-release-'));
    execFileSync('sh', ['-c', `git archive ${commit} | tar -x -C "${old}"`], { cwd: projectRoot });
    // Its types were checked when it was released.
    await run('sed', ['-i', 's/"noEmit": false/&, "noCheck": true/', join(old, 'tsconfig.build.json')]);
    // With the packages of its time.
    await run('env', [`--chdir=${old}`, 'deploy/prepare.sh'], { env: NPM_ENV, timeoutMs: BUILD_LIMIT_MS });
    process.env['SKEIN_LAB_PROGRAM'] = join(old, 'bin/skeind');
    await cluster.raise();
    delete process.env['SKEIN_LAB_PROGRAM'];
  }, BUILD_LIMIT_MS);
  afterAll(async () => {
    delete process.env['SKEIN_LAB_PROGRAM'];
    await lab.down();
    rmSync(old, { recursive: true, force: true });
  });

  const isBack = (host: Host) =>
    eventually(`${host} is back`, 20_000, async () => {
      const isManager = cluster.managers.includes(host);
      const node = await cluster.node(host, isManager ? host : 'h1');
      return (
        node?.Status.State === 'ready' && (!isManager || node.ManagerStatus?.Reachability === 'reachable')
      );
    });
  const upgrade = async (host: Host): Promise<void> => {
    await lab.stop(host);
    await lab.start(host);
    await isBack(host);
  };
  const containersOf = async (service: string) =>
    (await cluster.running(service)).map((task) => task.ID).sort();

  const startOld = (host: Host) => lab.start(host, { SKEIN_LAB_PROGRAM: join(old, 'bin/skeind') });

  /** The old leader comes back as a follower. */
  const loseLeadership = async (
    leader: Host,
    witness: Host,
    meanwhile?: () => Promise<void>,
  ): Promise<void> => {
    await lab.stop(leader);
    await eventually('another leader', 20_000, async () => (await cluster.leader(witness)) !== leader);
    await meanwhile?.();
    await startOld(leader);
    await isBack(leader);
  };

  const oldSkein = (line: string, input = '') =>
    run(join(old, 'bin/skein'), ['-H', `unix://${socketOf('h1')}`, ...line.split(' ')], { input });

  return { cluster, upgrade, containersOf, loseLeadership, startOld, oldSkein };
}

describe.runIf(isLong && hasCommit(FIRST_RELEASE))(`an upgrade from ${FIRST_RELEASE}`, () => {
  const { cluster, upgrade, containersOf, loseLeadership } = useRelease(FIRST_RELEASE, { managers: 3 });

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

describe.runIf(isLong && hasCommit(RELEASE_1_0_0))(`an upgrade from ${RELEASE_1_0_0}`, () => {
  const { cluster, upgrade, containersOf, loseLeadership } = useRelease(RELEASE_1_0_0, {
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
    onTestFailed(() => cluster.showLogs());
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

describe.skipIf(!hasCommit(RELEASE_1_1_0))(`an upgrade from ${RELEASE_1_1_0}`, () => {
  const gate = useRsyncGate('slow');
  const { cluster, upgrade, containersOf, loseLeadership, startOld, oldSkein } = useRelease(RELEASE_1_1_0, {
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
    await oldSkein(`volume move -d slow ${target}`);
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
    // Each host has imported the image by itself, and the releases name that of h1.
    const newSkein = (line: string) => skein('h1', line);
    const causes = ['deploy', 'deploy', 'deploy'];
    for (const [command, release, V] of [
      [newSkein, 2, '2'],
      [oldSkein, 3, '3'],
      [newSkein, 4, '2'],
    ] as const) {
      await command('stack rollback site');
      expect((await newSkein('exec site_web.1 busybox env')).stdout).toContain(`V=${V}\n`);
      causes.unshift(`rollback to ${release}`);
      const history = causes.map((cause, at) => `${causes.length - at}:${cause}\n`).join('');
      for (const reader of [newSkein, oldSkein]) {
        expect((await reader('stack history --format {{.Release}}:{{.Cause}} site')).stdout).toBe(history);
      }
    }
  }

  it('moves and releases go on between old and new nodes, and data gets its marks without a restart', async () => {
    onTestFailed(() => cluster.showLogs());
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
    await oldSkein(deploySite, siteFile('1'));
    await oldSkein(deploySite, siteFile('2'));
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
    await oldSkein(deploySite, siteFile('3'));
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
    await lab.stop(old);
    await startOld(old);
    await expect.poll(() => skein(first, '--as ana version').catch(String)).toMatch(`upgrade ${old} first`);
  });
});
