// What people see of a mirror, and what skein advises them: the real control API and loops. Its record and the reports of
// its nodes are put in by hand.
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { clusterFindings } from '../../manager/watch/findings/cluster_findings.ts';
import { sightingsOf } from '../../manager/watch/alerts/sightings.ts';
import { siteOf } from '../../manager/data/homes/whereabouts.ts';
import { mirrorMetrics } from '../../manager/watch/metrics/mirror_metrics.ts';
import { handOver } from '../../manager/data/mirrors/hand_over.ts';
import { MirrorImages } from '../../manager/images/mirror_images.ts';
import { silentLogger } from '../../shared/log.ts';
import { learned } from '../../manager/data/mirrors/learn.ts';
import { nextRecord } from '../../manager/data/mirrors/next_record.ts';
import { seededRandom } from '../../shared/random.ts';
import { countsOn } from '../../manager/data/homes/counts.ts';
import type { MarkOrder } from '../../shared/model/volumes/mark.ts';
import { inNextEpoch, originAtHome, putMirror } from '../../manager/data/homes/mirror_records.ts';
import { summarizeService } from '../../manager/watch/overview/summaries.ts';
import { Timeline } from '../../manager/watch/overview/timeline.ts';
import { withMirrors } from '../../manager/rollouts/mirror_wait.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { MIB, MIRROR_LABEL, MIRROR_PLUGIN, type Mirror } from '../../shared/model/volumes/mirror.ts';
import { linkIdOf } from '../../shared/mirror_link.ts';
import type { DiskReport, MirrorHost, MirrorImage } from '../../shared/protocol/mirrors.ts';
import { dataWaitOf } from '../../manager/data/advice/waiters.ts';
import { putCopy } from '../support/put_copy.ts';
import { diskReport } from '../support/mirrored_disks.ts';
import { taskSpec } from '../support/objects.ts';
import { checkUsage, commandsIn, DataScene, using } from './data_scene.ts';
import { CONTEXT } from './operated.ts';

const ID = 'mirror0000000000000000000';
const SIZE = 1_000 * MIB;
const LINK_KEY = 'the-key-of-the-link';
const DRBD = [MIRROR_PLUGIN.kernel, MIRROR_PLUGIN.programs].map((name) => ({
  type: MIRROR_PLUGIN.type,
  name,
}));
const BEHIND = { state: 'alone', wasCurrent: false, behindSince: 5_000 } as const;
const CUT = { link: 'cut', isPeerPrimary: false } as const;
const REBOOTED = { ...CUT, disk: 'sound', isPrimary: false, isOpen: false } as const;
const SOUND_HOST = { bans: [], kernelWithoutDrbd: '', setAside: [] };
const banOf = (module: string) => ({ bans: [{ module, file: '/etc/modprobe.d/x.conf' }] });
const REQUEST = { name: 'data', from: '', node: '', isEnd: false, isForced: false, author: 'ann' };

let scene: DataScene;
beforeEach(async () => {
  scene = new DataScene();
  await scene.start(3);
  await scene.setFeatures([...FEATURE_PLUGINS, ...DRBD]);
  await scene.store.update((tx) => {
    for (const node of [...tx.all('node')]) {
      tx.update('node', { ...node, role: 'manager', spec: { ...node.spec, desiredRole: 'manager' } });
    }
  });
  scene.volumes.mirrors.begin(() => scene.clock.monotonic());
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.change('db', using(['data']));
  await scene.pass();
});
afterEach(() => scene.stop());

const record = () => scene.store.view.get('mirror', ID) ?? expect.fail('no mirror');

/** Its home is n1, and its second node n2. */
function mirrored(over: Partial<Mirror> = {}): Promise<void> {
  return scene.store.update((tx) => {
    const made: Mirror = {
      id: ID,
      meta: { version: 0, createdAt: 0, updatedAt: 0 },
      names: ['data'],
      held: [],
      sizeBytes: SIZE,
      number: 1,
      isLabelled: false,
      isNew: false,
      state: 'current',
      epoch: 4,
      changedAt: 0,
      home: siteOf(tx, 'n1'),
      mirror: siteOf(tx, 'n2'),
      former: [],
      linkKey: LINK_KEY,
      wasCurrent: true,
      copy: 1,
      needsFullCopy: false,
    };
    const held = [{ name: 'data', origin: originAtHome(tx, made, 'data') ?? '' }];
    tx.create('mirror', { ...made, held, ...over });
  });
}

function report(nodeId: string, over: Partial<DiskReport> = {}, host: Partial<MirrorHost> = {}): void {
  const { id, epoch, number, names, sizeBytes, copy, home } = record();
  const isHome = nodeId === home.nodeId;
  const disk: DiskReport = {
    id,
    epoch,
    number,
    names,
    sizeBytes,
    copy,
    role: isHome ? 'home' : 'mirror',
    mode: 'linked',
    selfId: nodeId,
    peerId: isHome ? 'n2' : 'n1',
    isPrimary: isHome,
    isPeerPrimary: !isHome,
    disk: 'whole',
    peerDisk: 'whole',
    link: 'connected',
    isHeld: false,
    leftBytes: 0,
    isSettled: true,
    grownBytes: sizeBytes,
    linkId: '',
    isOpen: isHome,
    folders: names,
    inside: [],
    users: [],
    problem: '',
    hangs: false,
    ...over,
  };
  scene.volumes.mirrors.take(nodeId, [], {
    disks: [disk],
    freeBytes: 100 * SIZE,
    host: { ...SOUND_HOST, ...host },
  });
}

function failOver(): Promise<void> {
  return scene.store.update((tx) => {
    const next = handOver({ tx, places: scene.volumes }, record(), siteOf(tx, 'n2'), true);
    putMirror(tx, inNextEpoch(tx, next, { state: 'alone', wasCurrent: false }));
  });
}

const copies = async (node = '') => (await scene.api.listData({ node }, CONTEXT)).copies;
const places = async (node = '') => (await copies(node)).map(({ hostname, state }) => `${hostname} ${state}`);
const ways = async () => (await copies()).find(({ state }) => state === 'home')?.ways ?? [];

async function judged() {
  const { store, clock, volumes } = scene;
  const found = await clusterFindings({ store, clock, volumes, loneImages: async () => [] }, CONTEXT.signal);
  const alerts = sightingsOf(found.findings, { view: store.view, copies: found.copies, now: store.now() });
  return {
    all: found.findings,
    findings: found.findings.filter(({ check }) => check === 'mirrors'),
    alerts: alerts.filter(({ finding }) => finding.check === 'mirrors'),
  };
}

describe('a home that is down', () => {
  const next = async () => {
    await scene.store.update((tx) => {
      putMirror(tx, nextRecord({ tx, places: scene.volumes, random: seededRandom(1) }, record()) ?? record());
    });
    return `${record().state} on ${record().home.nodeId}`;
  };
  const goDown = (status: { readonly hasLeft?: true }) =>
    scene.store.update((tx) => {
      const node = tx.get('node', 'n1') ?? expect.fail('no node');
      tx.update('node', { ...node, status: { ...node.status, ...status, state: 'down' } });
    });

  it('hands over as soon as the link ends, if it has said farewell', async () => {
    await mirrored();
    report('n1', { inside: record().held });
    await goDown({ hasLeft: true });
    report('n2');
    expect(await next()).toBe('current on n1');
    report('n2', { link: 'waiting' });
    expect(await next()).toBe('parting on n1');
    report('n2', { ...CUT, linkId: linkIdOf(LINK_KEY) });
    expect(await next()).toBe('alone on n2');
  });

  it('is awaited otherwise', async () => {
    await mirrored();
    scene.volumes.mirrors.begin(() => scene.clock.monotonic());
    await goDown({});
    report('n2', { link: 'waiting' });
    expect(await next()).toBe('current on n1');
  });
});

describe('the list of data', () => {
  it('has a line for the second node, with the progress of the copy', async () => {
    await mirrored({ state: 'copying', wasCurrent: false });
    report('n1', { leftBytes: 600 * MIB });
    const facts = { id: ID, state: 'copying', sizeBytes: SIZE, leftBytes: 600 * MIB };
    expect(await copies()).toMatchObject([
      { hostname: 'n1', state: 'home', users: ['db'], mirror: facts },
      { hostname: 'n2', state: 'mirror', users: [], mirror: facts },
    ]);
    expect(await places('n2')).toEqual(['n2 mirror']);
    expect(await places('n3')).toEqual([]);
  });

  it('shows the old home as the mirror after a failover, and nothing offers it as a copy', async () => {
    await mirrored();
    await failOver();
    await scene.pass();
    expect(scene.copies()).toEqual({ n1: 'left', n2: 'home' });
    expect(await places()).toEqual(['n2 home', 'n1 mirror']);
    expect((await judged()).all.filter(({ check }) => check === 'data')).toEqual([]);
    await expect(scene.type('skein volume release --node n1 data')).rejects.toThrow('n1 keeps the mirror');
    await scene.setNode('n2', { state: 'down' });
    expect((await ways()).map(({ kind }) => kind)).toEqual(['return', 'promote', 'give-up']);
  });
});

type Reports = Readonly<Record<string, Partial<DiskReport>>>;

describe('the doctor', () => {
  it('finds nothing in a current mirror', async () => {
    await mirrored();
    report('n1');
    report('n2');
    expect((await judged()).findings).toEqual([]);
  });

  it.each<[string, string, Partial<Mirror>, Reports]>([
    ['warning', 'second node n2 does not answer', BEHIND, { n1: CUT }],
    ['warning', 'second node n2 does not answer', {}, { n1: {} }],
    ['warning', 'TCP port 7801', BEHIND, { n1: CUT, n2: CUT }],
    ['warning', 'n2 reports an error: no room', BEHIND, { n1: CUT, n2: { problem: 'no room' } }],
    ['warning', 'second node n2 has failed', BEHIND, { n1: CUT, n2: { disk: 'failed' } }],
    ['warning', 'volume data is not on the mirrored disk', { held: [] }, { n1: {}, n2: {} }],
    ['warning', 'the host runs and writes', {}, { n2: {} }],
    ['critical', 'n2 takes over within 15 seconds', {}, { n2: CUT }],
    ['critical', 'by `skein volume promote data`', BEHIND, { n2: { ...CUT, disk: 'sound' } }],
    ['critical', 'no other node answers with a whole copy', BEHIND, { n2: { ...CUT, disk: 'partial' } }],
    ['critical', 'disk of its home n1 has failed', BEHIND, { n1: { disk: 'failed' }, n2: CUT }],
    [
      'critical',
      'run `skein volume promote --node n1 data`',
      { state: 'parting' },
      { n1: { disk: 'failed' } },
    ],
    ['critical', 'go on with the copy on n1', { state: 'parting' }, { n1: REBOOTED }],
    ['critical', 'n1 hangs. n2 takes over', {}, { n1: { hangs: true }, n2: {} }],
    ['critical', 'n1 hangs, and n2 cannot take over', { held: [] }, { n1: { hangs: true }, n2: {} }],
    ['critical', 'Mend the disk or restart that host', {}, { n1: { hangs: true }, n2: { hangs: true } }],
    ['critical', 'power it off and go on with that copy', BEHIND, { n1: { hangs: true }, n2: REBOOTED }],
    ['warning', 'second node n2 hangs', BEHIND, { n1: CUT, n2: { ...CUT, hangs: true } }],
    ['critical', 'which copy is the newest', { state: 'unknown' }, {}],
  ])('raises a %s that says "%s", with commands that parse', async (severity, text, over, reports) => {
    await mirrored(over);
    for (const [nodeId, disk] of Object.entries(reports)) {
      report(nodeId, disk);
    }
    const { findings, alerts } = await judged();
    expect(findings).toMatchObject([{ severity, problem: expect.stringContaining(text) }]);
    expect(alerts).toHaveLength(1);
    for (const line of findings.flatMap(({ problem, command }) => [command, ...commandsIn(problem)])) {
      await checkUsage(line.split(' ').slice(1));
    }
  });

  it('advises no promotion at any moment of a sound failover', async () => {
    const problems: string[] = [];
    const look = async (disk: Partial<DiskReport>) => {
      report('n2', {
        linkId: linkIdOf(LINK_KEY),
        isPeerPrimary: false,
        isPrimary: false,
        isOpen: false,
        ...disk,
      });
      problems.push(...(await judged()).findings.map(({ problem }) => problem.replace(/.*?: /, '')));
    };
    await mirrored();
    await look({ link: 'waiting' });
    await scene.store.update((tx) => putMirror(tx, inNextEpoch(tx, record(), { state: 'parting' })));
    await look({ link: 'waiting', epoch: record().epoch - 1 });
    await look({ link: 'cut' });
    await failOver();
    await look({ link: 'cut', epoch: record().epoch - 1 });
    await look({ link: 'cut', isPrimary: true });
    expect(problems).toEqual([
      ...Array(3).fill('its home n1 does not answer. n2 takes over within 15 seconds.'),
      ...Array(2).fill('its home n2 has not opened the disk yet.'),
    ]);
  });

  it('gives a home half a minute to open the disk after a swap', async () => {
    const severities = async () => {
      report('n1', { isOpen: false });
      report('n2');
      return (await judged()).findings.map(({ severity }) => severity);
    };
    await mirrored();
    expect(await severities()).toEqual(['note']);
    await scene.clock.advance(30_000);
    expect(await severities()).toEqual(['critical']);
    await scene.store.update((tx) => putMirror(tx, inNextEpoch(tx, record())));
    expect(await severities()).toEqual(['note']);
  });

  it('waits 15 seconds for the answer of a node that is ready, and not for one that is down', async () => {
    const severitiesAfter = async (ms: number) => {
      await scene.clock.advance(ms);
      report('n2');
      return (await judged()).findings.map(({ severity }) => severity);
    };
    await mirrored();
    report('n1');
    expect(await severitiesAfter(8_000)).toEqual(['note']);
    expect(await severitiesAfter(8_000)).toEqual(['warning']);
    report('n1');
    await scene.setNode('n1', { state: 'down' });
    expect(await severitiesAfter(8_000)).toEqual(['warning']);
  });

  it('names the dead node with DRBD, and no node without it, if none can keep the copy', async () => {
    await mirrored(BEHIND);
    await scene.store.update((tx) => {
      const { mirror: _, ...alone } = record();
      tx.update('mirror', alone);
      const node = tx.get('node', 'n2') ?? expect.fail('no node');
      const description = node.description ?? expect.fail('no description');
      const engine = { ...description.engine, plugins: FEATURE_PLUGINS };
      tx.update('node', { ...node, description: { ...description, engine } });
    });
    await scene.setNode('n3', { state: 'down' });
    report('n1', CUT);
    expect((await judged()).findings).toMatchObject([{ problem: expect.stringContaining('n3 is down') }]);
  });

  it('advises no promotion of a home that only holds its writes', async () => {
    await mirrored({ state: 'parting' });
    report('n1', { ...CUT, isHeld: true });
    expect((await judged()).findings).toMatchObject([{ problem: expect.stringMatching(/lets it go on\.$/) }]);
  });

  it('leads out of a failed disk that works again', async () => {
    await mirrored({ state: 'parting', wasCurrent: false, needsFullCopy: true });
    const advised = async () => (await judged()).findings.flatMap(({ problem }) => commandsIn(problem));
    report('n1', { ...CUT, disk: 'failed' });
    report('n2', { ...CUT, disk: 'partial' });
    const commands = await advised();
    report('n1', REBOOTED);
    expect(await advised()).toEqual(commands);
    await scene.type(...commands);
    expect(record()).toMatchObject({ state: 'alone', home: { nodeId: 'n1' } });
  });

  it('names the packages for a node that has returned without them', async () => {
    await mirrored(BEHIND);
    await scene.store.update((tx) => {
      const node = tx.get('node', 'n2') ?? expect.fail('no node');
      const { engine, ...description } = node.description ?? expect.fail('no description');
      const plugins = engine.plugins.filter(({ name }) => name !== MIRROR_PLUGIN.programs);
      tx.update('node', { ...node, description: { ...description, engine: { ...engine, plugins } } });
    });
    report('n1', CUT);
    report('n2', { ...CUT, problem: 'posix_spawn drbdsetup-84: no such file or directory' });
    expect((await judged()).findings).toMatchObject([
      { problem: expect.stringContaining('`apt-get install --no-install-recommends drbd-utils e2fsprogs`') },
    ]);
  });

  it('only notes a copy while it advances, and a node that a new leader has yet to hear', async () => {
    await mirrored({ state: 'copying', wasCurrent: false });
    const after = async (leftBytes: number) => {
      await scene.pass();
      report('n1', { leftBytes });
      report('n2', { disk: 'partial' });
      return (await judged()).findings.map(({ severity }) => severity).join();
    };
    const seen = [];
    for (const left of [9, 8, 7, 7, 7, 6]) {
      seen.push(await after(left * MIB));
    }
    expect(seen).toEqual(['note', 'note', 'note', 'note', 'warning', 'note']);
    scene.volumes.mirrors.begin(() => scene.clock.monotonic());
    expect(await judged()).toMatchObject({ findings: [{ severity: 'note' }], alerts: [] });
  });

  it('puts the alert of a mirror into the message of its dead node', async () => {
    await mirrored(BEHIND);
    await scene.setNode('n2', { state: 'down' });
    report('n1', CUT);
    expect((await judged()).alerts).toMatchObject([{ group: { kind: 'node', name: 'n2' } }]);
  });
});

describe('the readiness of the nodes', () => {
  const problems = async (host: Partial<MirrorHost> = {}) => {
    report('n1');
    report('n2', {}, host);
    return (await judged()).findings.map(({ severity, problem }) => `${severity}: ${problem}`);
  };

  it.each([
    [{ kernelWithoutDrbd: '6.8.0-10' }, /^warning.*n2, 6.8.0-10, has no DRBD.*linux-image-generic/],
    [banOf('esp4'), /^warning.*x.conf on n2 forbids the module esp4/],
    [banOf('esp6'), /^$/],
  ])('is judged by %j', async (host, expected) => {
    await mirrored();
    expect((await problems(host)).join()).toMatch(expected);
  });

  it('keeps a new mirror from a node that forbids a module', async () => {
    scene.volumes.mirrors.take('n2', [], {
      disks: [],
      freeBytes: 9 * SIZE,
      host: { ...SOUND_HOST, ...banOf('esp4') },
    });
    const request = { ...REQUEST, sizeBytes: SIZE };
    await expect(scene.api.changeMirror({ ...request, node: 'n2' }, CONTEXT)).rejects.toThrow(
      'forbids the module esp4',
    );
    await scene.api.changeMirror(request, CONTEXT);
    expect([...scene.store.view.all('mirror')]).toMatchObject([{ mirror: { nodeId: 'n3' } }]);
  });

  it('includes the image, which the second node gets ahead, also after an update', async () => {
    const { store, clock, volumes } = scene;
    const asked: string[] = [];
    let isReachable = true;
    const fetch = async (nodeId: string, { name }: MirrorImage) => {
      asked.push(`${nodeId} ${name}`);
      return isReachable || Promise.reject(new Error('the registry does not answer'));
    };
    const images = new MirrorImages({ store, clock, log: silentLogger, reports: volumes.mirrors, fetch });
    await images.start();
    onTestFinished(() => images.stop());
    await scene.create('web', {});
    await mirrored();
    await scene.pass();
    const { task } = scene.service('db').spec;
    expect([asked, await problems()]).toEqual([[`n2 ${task.container.image}`], []]);
    isReachable = false;
    await scene.change('db', { task: { ...task, container: { ...task.container, image: 'db:2' } } });
    await scene.pass();
    expect(await problems()).toEqual([
      expect.stringMatching(/^warning.*n2 lacks the image db:2: the registry/),
    ]);
    isReachable = true;
    await clock.advance(70_000);
    expect(await problems()).toEqual([]);
  });
});

describe('a label without its mirror', () => {
  function labelled(source: string, size: string, key = MIRROR_LABEL) {
    const volume = { noCopy: false, labels: { [key]: size } };
    const mounts = [{ type: 'volume', source, target: '/0', readOnly: false, volume } as const];
    return { task: taskSpec({ container: { ...taskSpec().container, mounts } }) };
  }
  const label = (size: string) => scene.change('db', labelled('data', size));
  const problems = async () => (await judged()).findings.map(({ problem }) => problem);

  it('is no finding while nothing stands in the way, and then has the reason', async () => {
    await label('1g');
    expect(await problems()).toEqual([]);
    scene.volumes.mirrors.take('n1', [], { disks: [], freeBytes: 500 * MIB });
    expect(await problems()).toEqual([
      expect.stringMatching(/has no mirror.*1GiB, because n1 has 500MiB free/),
    ]);
    expect(scene.store.view.count('mirror')).toBe(0);
  });

  const room = (nodeId: string, mib: number, disks: readonly DiskReport[] = []) =>
    scene.volumes.mirrors.take(nodeId, [], { disks, freeBytes: mib * MIB });

  it('is refused unless two nodes have room', async () => {
    room('n1', 5_000);
    room('n2', 500);
    room('n3', 500);
    await expect(label('1g')).rejects.toThrow(/n2 has 500MiB free.*make room, or choose a smaller size/);
    await label('256m');
  });

  it('needs only the room by which its mirror grows', async () => {
    await mirrored();
    const disk = diskReport({ id: ID, sizeBytes: SIZE });
    room('n1', 5_000, [disk]);
    room('n2', 500, [disk]);
    await label('1200m');
    await expect(label('2g')).rejects.toThrow('n2 has 500MiB free');
  });

  it.each(['n1', 'n2', 'n3'])('does not begin on %s, which has no room', async (small) => {
    room(small, 500);
    await scene.create('other', labelled('other', '1g'));
    await scene.pass();
    const [task] = scene.store.view.tasksByService(scene.service('other').id);
    expect(['n1', 'n2', 'n3'].filter((id) => id !== small)).toContain(task?.nodeId);
  });

  it('keeps a deploy waiting until the files are on the disk, or says what is in the way', async () => {
    const sources = () => ({ view: scene.store.view, places: scene.volumes });
    const standing = () => withMirrors(sources(), scene.service('db'), { state: 'done', text: '1/1' });
    expect(standing()).toEqual({ state: 'done', text: '1/1' });
    await label('1000m');
    await scene.pass();
    expect(standing().state).toBe('busy');
    room('n1', 500);
    expect(standing()).toEqual({ state: 'done', text: expect.stringMatching(/no mirror.*500MiB free/) });
    await mirrored({ state: 'copying', wasCurrent: false });
    expect(standing()).toEqual({ state: 'done', text: '1/1, but the mirror of data is not current yet' });
    report('n1');
    await scene.api.changeMirror({ ...REQUEST, sizeBytes: 0 }, CONTEXT);
    expect(standing().state).toBe('busy');
  });

  it('has the error of the last try to grow it', async () => {
    await mirrored();
    await label('2g');
    report('n1');
    report('n2');
    const { operationId } = await scene.api.changeMirror({ ...REQUEST, sizeBytes: 0 }, CONTEXT);
    expect((await judged()).findings).toMatchObject([{ command: `skein operation follow ${operationId}` }]);
    expect(await scene.api.listOperations(CONTEXT)).toMatchObject([
      { kind: 'mirror', subject: 'data', phase: 'preparing' },
    ]);
    await scene.store.update((tx) => {
      const operation = tx.get('operation', operationId) ?? expect.fail('no operation');
      tx.update('operation', { ...operation, state: 'failed', error: 'the disk is full' });
    });
    expect(await problems()).toEqual([expect.stringMatching(/of only 1000MiB.*failed: the disk is full/)]);
  });

  it.each(['skein.mirrors', 'skein.miror', 'Skein-Mirror', 'skein.mirror.size'])(
    'is refused as %s',
    async (key) => {
      await expect(scene.change('db', labelled('data', '1g', key))).rejects.toThrow(
        `${key}: write skein.mirror`,
      );
    },
  );

  it('leaves the labels of other programs alone', async () => {
    await scene.change('db', labelled('data', '1g', 'example.mirror'));
    expect(await problems()).toEqual([]);
  });

  it('makes no second mirror while a disk of the volume is in doubt', async () => {
    await mirrored({ state: 'unknown', home: siteOf(scene.store.view, 'n3') });
    const request = { ...REQUEST, sizeBytes: SIZE };
    await expect(scene.api.changeMirror(request, CONTEXT)).rejects.toThrow('has found a mirrored disk');
  });

  it('gets a warning on the service itself', async () => {
    const { spec, meta } = scene.service('db');
    const request = { ref: 'db', version: meta.version, spec: { ...spec, labels: { [MIRROR_LABEL]: '1g' } } };
    const { warnings } = await scene.api.updateService({ ...request, rollback: 'none' }, CONTEXT);
    expect(warnings).toEqual([expect.stringContaining('put it on the volume')]);
  });
});

it('with two managers left, a mirror still grows and takes another node', async () => {
  await mirrored(BEHIND);
  await scene.store.update((tx) => tx.remove('node', 'n2'));
  report('n1', CUT);
  await scene.api.changeMirror({ ...REQUEST, node: 'n3', sizeBytes: 2 * SIZE }, CONTEXT);
  expect(record()).toMatchObject({ sizeBytes: 2 * SIZE, successor: { nodeId: 'n3' } });
});

it('a disk grows without its second node only onto another node', async () => {
  await mirrored(BEHIND);
  await scene.setNode('n2', { state: 'down' });
  report('n1', CUT);
  const request = { ...REQUEST, sizeBytes: 2 * SIZE };
  await expect(scene.api.changeMirror(request, CONTEXT)).rejects.toThrow('add --node with another node');
  await scene.api.changeMirror({ ...request, node: 'n3' }, CONTEXT);
  expect(record().sizeBytes).toBe(2 * SIZE);
});

it('a plan says that a constraint ends the failover', async () => {
  await mirrored();
  const warningsOf = async (constraint: string) => {
    const { spec, meta } = scene.service('db');
    const request = { ref: 'db', version: meta.version, spec: { ...spec, ...using(['data'], constraint) } };
    return (await scene.api.tryUpdateService({ ...request, rollback: 'none' }, CONTEXT)).warnings;
  };
  expect(await warningsOf('node.id==n1')).toEqual([expect.stringMatching(/exclude n2.*does not fail over/)]);
  expect(await warningsOf('node.id!=n3')).toEqual([]);
});

describe('the advice for a dead home', () => {
  it('names the failover of a current mirror, and nothing that loses data', async () => {
    await mirrored();
    await scene.backUp('data');
    await scene.setNode('n1', { state: 'down' });
    expect(await scene.waits()).toMatch(/mirror on n2, which takes over within 15 seconds/);
    expect((await ways()).flatMap(({ commands }) => commands)).toEqual([]);
  });

  it.each([
    ['is down', () => scene.setNode('n1', { state: 'down' })],
    ['was removed', () => scene.type('skein node rm --force n1')],
  ])('names a promotion instead of a restore if the home %s, and that starts the task', async (_, lose) => {
    await mirrored(BEHIND);
    await scene.backUp('data');
    await lose();
    report('n2', { ...CUT, disk: 'sound' });
    const all = await ways();
    expect(all.map(({ kind }) => kind)).toEqual(['return', 'promote', 'give-up']);
    await scene.type(...(all[1]?.commands ?? []));
    expect(scene.where()).toBe('n2');
  });

  it('names the constraint that keeps a current mirror from taking over', async () => {
    await mirrored();
    await scene.change('db', using(['data'], 'node.id==n1'));
    await scene.setNode('n1', { state: 'down' });
    await scene.type(...((await ways())[0]?.commands ?? []));
    expect((await ways())[0]?.text).toContain('takes over within');
  });

  it('names no promotion of a copy that was never whole, but `node rm` keeps the home', async () => {
    await mirrored({ state: 'copying', wasCurrent: false });
    await scene.setNode('n1', { state: 'down' });
    expect((await ways()).map(({ kind }) => kind)).toEqual(['return', 'give-up']);
    expect((await copies('n1'))[0]?.outlivesNode).toBe(true);
  });
});

it('a failover is in the timeline, the events, the page and the metrics, and the key is in none', async () => {
  await mirrored();
  const timeline = new Timeline();
  scene.store.watch((event) => event.kind === 'commit' && timeline.record(scene.store.view, event.commit));
  const end = new AbortController();
  const stream = scene.api.watchEvents({ ...CONTEXT, signal: end.signal });
  await failOver();
  end.abort();
  const events = [];
  for await (const { actor } of stream) {
    events.push(actor.attributes);
  }
  report('n2', CUT);
  const mirrors = await scene.api.listMirrors(CONTEXT);
  const moments = timeline.after(0, scene.store.now());
  const { Mirrors } = summarizeService(scene.store.view, scene.service('db'));
  const metrics = mirrorMetrics(mirrors);
  expect(moments).toMatchObject([
    { Name: 'db', Text: 'failed over from n1 to the mirror of data on n2', Fault: true },
  ]);
  expect(events).toMatchObject([{ name: 'db', 'mirror.home.old': 'n1', 'mirror.home.new': 'n2' }]);
  expect(Mirrors).toMatchObject([{ Names: ['data'], Home: 'n2', Mirror: 'n1', State: 'alone' }]);
  expect(metrics.split('\n').filter((line) => line.startsWith('skein'))).toEqual([
    'skein_mirror_state{name="data",home="n2",mirror="n1",state="alone"} 1',
    'skein_mirror_serving{name="data",home="n2"} 1',
    'skein_mirror_at_risk{name="data",home="n2"} 1',
    `skein_mirror_left_bytes{name="data",home="n2"} ${SIZE}`,
    `skein_mirror_size_bytes{name="data",home="n2"} ${SIZE}`,
  ]);
  expect(JSON.stringify([moments, events, Mirrors, mirrors, await copies()])).not.toContain(LINK_KEY);
});

describe('a restored state that lacks the last failover', () => {
  const USE = 'skein volume use --node n2 data';
  const show = (origin: string) => report('n2', { inside: [{ name: 'data', origin }] });
  const leaveCopy = () =>
    scene.store.update((tx) => {
      const mark = { id: 'released', generation: 1, origin: 'earlier' };
      const facts = { state: 'left', storage: 'local', writers: [], apart: [], mark } as const;
      putCopy(tx, 'data', { ...siteOf(tx, 'n2'), ...facts });
    });

  beforeEach(async () => {
    await scene.backUp('data');
    const { view } = scene.store;
    await mirrored({ ...BEHIND, home: siteOf(view, 'n2'), mirror: siteOf(view, 'n3'), held: [] });
    await scene.setNode('n1', { state: 'down' });
    await scene.pass();
    scene.files.set('n2 data', 'files');
  });

  it.each([false, true])(
    'advises the unmarked copy before a backup, with a left record: %s',
    async (isLeft) => {
      if (isLeft) {
        await leaveCopy();
      }
      show('');
      const [mirror] = await scene.api.listMirrors(CONTEXT);
      const commands = (await ways()).flatMap((way) => way.commands);
      expect([commands[0], commandsIn(mirror?.risk?.text ?? '')]).toEqual([USE, [USE]]);
      await scene.type(USE);
      expect(scene.copies()).toEqual({ n1: 'left', n2: 'home' });
    },
  );

  it('advises it also where only the store is known, as in an alert', () => {
    const { view } = scene.store;
    const [wait] = [...view.all('task')].flatMap((task) => dataWaitOf({ view }, task) ?? []);
    expect(commandsIn(wait?.text ?? '')[0]).toBe(USE);
  });

  it('prefers a backup to a marked copy that was given up, and refuses to use that', async () => {
    await leaveCopy();
    show('earlier');
    expect((await ways()).flatMap((way) => way.commands)[0]).toBe('skein volume restore data');
    await expect(scene.use(['data'], 'n2')).rejects.toThrow('has a mirror');
  });
});

describe('the mark of a mirrored volume', () => {
  /** @param count undefined: the node has release 1.2.0 */
  async function reportMark(nodeId: string, count?: number): Promise<void> {
    const mark = scene.running('db')[0]?.data?.[0]?.mark ?? scene.volumes.marks.get('n1', 'data')?.mark;
    if (mark !== undefined) {
      scene.volumes.marks.replace(nodeId, [
        { name: 'data', mark, state: 'current', ...(count !== undefined && { count }) },
      ]);
    }
    await scene.pass();
  }

  it('begins to count after an upgrade, and its task runs on', async () => {
    const orders: MarkOrder[] = [];
    const tasks = scene.running('db');
    await mirrored();
    report('n1', { inside: record().held });
    await reportMark('n1');
    scene.volumes.marks.connect((_nodeId, more) => orders.push(...more));
    await reportMark('n1', 0);
    expect(orders[0]).toMatchObject({ action: 'raise', name: 'data', count: 0 });
    await reportMark('n1', 1);
    expect(countsOn(scene.store.view, 'n1')).toMatchObject([{ name: 'data', count: 1 }]);
    expect(scene.running('db')).toEqual(tasks);
  });

  it.each([
    ['the last counter is the home', 2, { home: { nodeId: 'n3' }, former: [] }],
    [
      'a lower counter gives its disk up',
      1,
      { home: { nodeId: 'n1' }, former: [{ nodeId: 'n3', keepsFiles: true }] },
    ],
  ])('says who has the id of a home that is down: a host with %s', async (_title, count, expected) => {
    await mirrored();
    await reportMark('n1', 2);
    await scene.setNode('n1', { state: 'down' });
    const next = () => {
      report('n3', { role: 'home', selfId: 'n1' });
      return scene.store.update((tx) => learned({ tx, places: scene.volumes }, record()));
    };
    expect(await next()).toEqual(record());
    await reportMark('n3', count);
    expect(await next()).toMatchObject(expected);
  });
});
