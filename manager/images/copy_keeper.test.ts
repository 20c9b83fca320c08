// The leader's loop of second copies with the real catalog. Nodes fetch at once, unless a test says otherwise.
import { describe, expect, it, onTestFinished } from 'vitest';
import { RELEASE_IMAGES_LABEL } from '../../shared/api/stack_history.ts';
import { STOPPED_LABEL } from '../../shared/api/stack_labels.ts';
import { checkLoneImages } from '../../shared/doctor/image_checks.ts';
import { silentLogger } from '../../shared/log.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { type ImageOrigin, type KeptImage, pinOf } from '../../shared/model/image.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import type { WantedImage } from '../../shared/protocol/images.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { seededRandom } from '../../shared/random.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import {
  config,
  containerSpec,
  node,
  service,
  serviceSpec,
  task,
  taskSpec,
} from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { ImageCatalog } from './catalog.ts';
import { CopyKeeper } from './copy_keeper.ts';
import { keyOf } from './needs.ts';

const BUILT = 'shop-web:build-aaaaaaaaaaaa';

function imageOf(digit: string, name = '', origin: ImageOrigin = 'made'): KeptImage {
  const names = name === '' || name.startsWith('sha256:') ? [] : [{ name: keyOf(name), origin, namedAt: 1 }];
  return { id: `sha256:${digit.padStart(64, digit)}`, likeness: digit, architecture: 'amd64', origin, names };
}

const APP = imageOf('a', 'app:1');

function specOf(image: KeptImage, ...constraints: string[]): ServiceSpec {
  const container = containerSpec({ image: 'app:1', imagePin: pinOf(image, 'm1', 1) });
  const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] };
  return serviceSpec({ name: 'web', task: taskSpec({ container, placement }) });
}

function from(nodeId: string): CallContext {
  const peer = { kind: 'node', nodeId, role: 'worker', clusterId: '', address: '' } as const;
  return { peer, signal: new AbortController().signal };
}

class Leader {
  readonly clock = new VirtualClock();
  readonly store = memoryStore();
  readonly catalog = new ImageCatalog({
    store: this.store,
    clock: this.clock,
    random: seededRandom(1),
    selfId: () => 'm1',
  });
  readonly images = new Map<string, readonly KeptImage[]>();
  readonly orders: string[] = [];
  /** Runs before a node fetches. */
  before: (nodeId: string) => Promise<void> = async () => undefined;
  private keeper: CopyKeeper | undefined;

  /** @param names `m…` is a manager. With `arm` it has that processor, and with `old` an earlier release. */
  static async of(names: string): Promise<Leader> {
    const leader = new Leader();
    for (const id of names.split(' ')) {
      await leader.join(id);
    }
    await leader.lead();
    onTestFinished(() => leader.keeper?.stop());
    return leader;
  }

  async lead(): Promise<void> {
    await this.keeper?.stop();
    this.keeper = new CopyKeeper({
      store: this.store,
      clock: this.clock,
      log: silentLogger,
      catalog: this.catalog,
      order: (nodeId, wanted) => this.fetch(nodeId, wanted),
    });
    await this.keeper.start();
  }

  async join(id: string): Promise<void> {
    const role = id.startsWith('m') ? 'manager' : 'worker';
    const plain = node({ id, role });
    const plugins = FEATURE_PLUGINS.filter(({ name }) => !id.includes('old') || name !== 'image-copies');
    const description = plain.description && {
      ...plain.description,
      platform: { os: 'linux', architecture: id.includes('arm') ? 'aarch64' : 'x86_64' },
      engine: { ...plain.description.engine, plugins },
    };
    const spec = { ...plain.spec, desiredRole: role } as const;
    await this.store.update((tx) =>
      tx.create('node', { ...plain, spec, ...(description && { description }) }),
    );
    await this.give(id);
  }

  give(nodeId: string, ...added: KeptImage[]): Promise<void> {
    const images = [...(this.images.get(nodeId) ?? []), ...added];
    this.images.set(nodeId, images);
    return this.catalog.report({ images }, from(nodeId));
  }

  async deploy(over: Partial<Service> = {}): Promise<void> {
    await this.store.update((tx) => tx.create('service', service({ id: 'web', spec: specOf(APP), ...over })));
    await this.pass();
  }

  async release(line: string): Promise<void> {
    const one = config({ id: 'release' });
    const spec = { ...one.spec, labels: { [RELEASE_IMAGES_LABEL]: line } };
    await this.store.update((tx) => tx.create('config', { ...one, spec }));
    await this.pass();
  }

  async lose(id: string, how: 'down' | 'drain' | 'removed'): Promise<void> {
    const changed = (one: Node): Node =>
      how === 'down'
        ? { ...one, status: { ...one.status, state: 'down' } }
        : { ...one, spec: { ...one.spec, availability: 'drain' } };
    await this.store.update((tx) =>
      how === 'removed' ? tx.remove('node', id) : tx.update('node', changed(tx.get('node', id) as Node)),
    );
    await this.pass();
  }

  pass(ms = 2_000): Promise<void> {
    return this.clock.advance(ms);
  }

  async findings(): Promise<readonly string[]> {
    return checkLoneImages(await this.catalog.listLone()).map(({ problem }) => problem);
  }

  private async fetch(nodeId: string, wanted: WantedImage): Promise<void> {
    this.orders.push(nodeId);
    await this.before(nodeId);
    const { id, sources } = await this.catalog.locate(wanted, from(nodeId));
    expect(sources).not.toEqual([]);
    await this.give(nodeId, { ...imageOf('0', wanted.name, 'copied'), id });
  }
}

async function withApp(names: string): Promise<Leader> {
  const leader = await Leader.of(names);
  await leader.give(names.split(' ')[0] ?? '', APP);
  return leader;
}

describe('a second copy', () => {
  it.each([
    ['a manager before a worker', 'm1 w1 m2', 'm2'],
    ['a node that can run the image before a manager', 'm1 marm w1', 'w1'],
    ['another processor if there is no other', 'm1 warm', 'warm'],
    ['a node of this release', 'm1 mold w1', 'w1'],
    ['no node if there is only one', 'm1', ''],
  ])('goes to %s', async (_title, names, expected) => {
    const leader = await withApp(names);
    await leader.deploy();
    expect([leader.orders.join(), await leader.findings()]).toEqual([expected, []]);
  });

  it('goes to the node of a task, which fetches the image anyway', async () => {
    const leader = await withApp('m1 m2 w1');
    await leader.store.update((tx) => tx.create('task', task({ id: 't', serviceId: 'web', nodeId: 'w1' })));
    await leader.deploy();
    expect(leader.orders).toEqual(['w1']);
  });

  it('goes to no worker that the constraints exclude, and no other node may fetch it', async () => {
    const leader = await withApp('m1 w1');
    await leader.deploy({ spec: specOf(APP, 'node.role==manager') });
    expect(leader.orders).toEqual([]);
    await expect(
      leader.catalog.locate({ name: 'app:1', pinnedId: APP.id }, from('w1')),
    ).rejects.toMatchObject({
      code: 'image-not-yours',
    });
  });

  it.each<[string, Partial<ServiceSpec>]>([
    ['has no replica', { mode: { kind: 'replicated', replicas: 0 } }],
    ['is stopped', { labels: { [STOPPED_LABEL]: 'true' } }],
    ['is a job', { mode: { kind: 'global-job' } }],
  ])('is made for a service that %s', async (_title, over) => {
    const leader = await withApp('m1 m2');
    await leader.deploy({ spec: { ...specOf(APP), ...over } });
    expect(leader.orders).toEqual(['m2']);
  });

  it('is made for a rollback, without the tag that the newer image has', async () => {
    const leader = await withApp('m1 m2');
    const earlier = imageOf('b');
    await leader.give('m1', earlier);
    await leader.deploy({ previousSpec: specOf(earlier) });
    expect(leader.images.get('m2')?.map(({ id, names }) => [id, names.length])).toEqual([
      [APP.id, 1],
      [earlier.id, 0],
    ]);
  });

  it("is not made of a registry's image, or of one that nothing needs", async () => {
    const leader = await withApp('m1 m2');
    const pulled = imageOf('b', 'public:1', 'pulled');
    await leader.give('m1', pulled);
    await leader.deploy({
      spec: serviceSpec({ task: taskSpec({ container: containerSpec({ image: pulled.id }) }) }),
    });
    expect(leader.orders).toEqual([]);
  });

  it.each(['down', 'removed', 'drain'] as const)('is made again after a holder is lost: %s', async (how) => {
    const leader = await withApp('m1 m2 w1');
    await leader.deploy();
    await leader.lose('m1', how);
    expect(leader.orders).toEqual(['m2', 'w1']);
  });

  it('goes to a drained node only if it would be the second', async () => {
    const leader = await withApp('w1 m1 m2');
    await leader.lose('m1', 'drain');
    await leader.lose('m2', 'drain');
    await leader.deploy();
    expect(leader.orders).toEqual(['m1']);
  });

  it('is not made again by a new leader before the nodes have reported', async () => {
    const leader = await withApp('m1 m2 m3');
    await leader.deploy();
    leader.catalog.clear();
    await leader.lead();
    for (const id of ['m1', 'm3', 'm2']) {
      await leader.give(id);
      await leader.pass();
    }
    expect(leader.orders).toEqual(['m2']);
  });
});

describe('an image of a release', () => {
  it('keeps its name when its maker is gone', async () => {
    const leader = await Leader.of('m1 m2 m3');
    await leader.give('m1', imageOf('a', BUILT), imageOf('b', 'app:1'));
    await leader.give('m2', imageOf('b', 'app:1', 'copied'));
    await leader.release(`web ${BUILT}`);
    await leader.lose('m1', 'removed');
    const claimed = async (name: string) =>
      (await leader.catalog.find({ name: keyOf(name) })).claims.map(({ pin }) => pin.id);
    expect(await claimed(BUILT)).toEqual([APP.id, APP.id]);
    expect(await claimed(APP.id)).toEqual([APP.id, APP.id]);
    expect(await claimed('app:1')).toEqual([]);
  });

  it('is needed on two of its holders, whichever of them asks', async () => {
    const leader = await Leader.of('w1 w2 w3 w4');
    for (const id of ['w1', 'w2', 'w3', 'w4']) {
      await leader.give(id, imageOf('a', BUILT, id === 'w3' ? 'made' : 'copied'));
    }
    await leader.release(`web ${BUILT}`);
    const needing = async () => {
      const verdicts = await Promise.all(
        Array.from(leader.images, ([id, images]) => leader.catalog.review({ images }, from(id))),
      );
      return verdicts.map(([verdict]) => verdict?.service);
    };
    expect(await needing()).toEqual(['web', '', 'web', '']);
    await leader.lose('w3', 'down');
    // w2 was allowed to remove its copy, so that does not count for a while.
    expect(await needing()).toEqual(['web', 'web', 'web', 'web']);
    await leader.pass(120_000);
    expect(await needing()).toEqual(['web', 'web', 'web', '']);
  });
});

describe('removals at the same time', () => {
  const NODES = ['w1', 'w2', 'w3'];

  async function onThree(image: KeptImage) {
    const leader = await Leader.of(NODES.join(' '));
    for (const id of NODES) {
      await leader.give(id, image);
    }
    const ask = async (id: string, isRemoving: boolean) =>
      (await leader.catalog.review({ images: [image], isRemoving }, from(id)))[0];
    const mayRemove = async (id: string) => (await ask(id, true))?.isScarce === false;
    const mayPrune = async (id: string) => (await ask(id, false))?.service === '';
    return { leader, mayRemove, mayPrune };
  }

  it('leave two copies, and a removal that never happens is forgotten', async () => {
    const { leader, mayRemove, mayPrune } = await onThree(APP);
    await leader.deploy();
    expect(await Promise.all(NODES.map(mayPrune))).toEqual([false, false, false]);
    expect(await Promise.all(NODES.map(mayRemove))).toEqual([true, false, false]);
    await leader.give('w1');
    expect(await mayRemove('w2')).toBe(false);
    await leader.pass(120_000);
    expect(await mayRemove('w2')).toBe(true);
  });

  it('count a copy that has come back', async () => {
    const { leader, mayRemove } = await onThree(APP);
    await leader.deploy();
    await mayRemove('w1');
    await leader.catalog.report({ images: [] }, from('w1'));
    await leader.give('w1');
    expect(await mayRemove('w2')).toBe(true);
  });

  it.each([true, false])(
    "leave two copies of a release's image, if a prune asks first: %s",
    async (isFirst) => {
      const { leader, mayRemove, mayPrune } = await onThree(imageOf('a', BUILT, 'copied'));
      await leader.release(`web ${BUILT}`);
      const granted = isFirst
        ? [await mayPrune('w3'), await mayRemove('w1')]
        : [await mayRemove('w1'), await mayPrune('w3')];
      expect(granted).toEqual([true, false]);
    },
  );
});

describe('the doctor', () => {
  const adviceOf = async ({ catalog }: Leader) =>
    checkLoneImages(await catalog.listLone()).map(({ node, command }) => [node, command]);

  it('names an image that no other node may hold, until somebody loads it on one', async () => {
    const leader = await withApp('m1 w1 w2');
    await leader.deploy({ spec: specOf(APP, 'node.role==manager') });
    expect(await adviceOf(leader)).toEqual([['m1', `skein save ${APP.id} | ssh OTHER_NODE skein load`]]);
    await leader.give('w1', imageOf('a'));
    expect(await adviceOf(leader)).toEqual([]);
  });

  it('names an image that a service has only by name, until the service names its id', async () => {
    const leader = await withApp('w1 m1');
    const specWith = (image: string) =>
      serviceSpec({ name: 'web', task: taskSpec({ container: containerSpec({ image }) }) });
    await leader.deploy({ spec: specWith('app:1') });
    expect(await adviceOf(leader)).toEqual([['', `skein service update --image app:1@${APP.id} web`]]);
    await leader.store.update((tx) =>
      tx.update('service', { ...(tx.get('service', 'web') as Service), spec: specWith(`app:1@${APP.id}`) }),
    );
    await leader.pass();
    expect([leader.orders, await adviceOf(leader)]).toEqual([['m1'], []]);
  });

  it('is silent about a name that one node has pulled', async () => {
    const leader = await Leader.of('m1 w1');
    await leader.give('w1', imageOf('a', 'app:1', 'pulled'));
    await leader.deploy({
      spec: serviceSpec({ task: taskSpec({ container: containerSpec({ image: 'app:1' }) }) }),
    });
    expect(await adviceOf(leader)).toEqual([]);
  });

  it('names an image that no node takes, until one does', async () => {
    const leader = await withApp('m1 m2 w1');
    leader.before = () => Promise.reject(new Error('its disk is full'));
    await leader.deploy();
    expect(leader.orders).toEqual(['m2', 'w1']);
    expect(await leader.findings()).toEqual([
      'The image app:1 of web is only on m1, and would be lost with that node. m2 takes no copy: its disk is full',
    ]);
    await leader.pass(3_600_000);
    expect(leader.orders.length).toBeLessThan(30);
    leader.before = async () => undefined;
    await leader.pass(600_000);
    expect([await leader.findings(), leader.catalog.holdersOf(APP.id).size]).toEqual([[], 2]);
  });

  it('names the node to upgrade', async () => {
    const leader = await withApp('m1 wold');
    await leader.deploy();
    expect(await leader.findings()).toEqual([
      expect.stringContaining('wold takes no copy: it runs an earlier'),
    ]);
  });

  it('is silent about a copy on its way, until that takes very long', async () => {
    const leader = await withApp('m1 m2');
    leader.before = () => new Promise(() => undefined);
    await leader.deploy();
    expect([await leader.catalog.listLone(), await leader.findings()]).toMatchObject([
      [{ obstacle: '' }],
      [],
    ]);
    await leader.pass(600_000);
    expect(await leader.findings()).toEqual([expect.stringContaining('takes very long')]);
  });
});

it('a look at lone images reads no more for each service when the cluster has more nodes', async () => {
  const readsOf = async (workers: number) => {
    const leader = await Leader.of(['m1', ...Array.from({ length: workers }, (_, at) => `w${at}`)].join(' '));
    await leader.give('m1', APP);
    await leader.deploy({ spec: specOf(APP, 'node.role==manager') });
    const holders = leader.catalog.holdersOf(APP.id);
    let reads = 0;
    holders.has = (id) => {
      reads += 1;
      return id === 'm1';
    };
    await leader.catalog.listLone();
    return reads;
  };
  expect(await readsOf(140)).toBe(await readsOf(70));
});
