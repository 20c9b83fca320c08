// Whom a node and the leader believe about images, and what a node keeps.
import { describe, expect, it } from 'vitest';
import { pullableFilter } from '../../manager/watch/findings/pullable_images.ts';
import { ImageRelay } from '../../manager/images/relay.ts';
import { SkeinError } from '../../shared/errors.ts';
import { fetchImageRequest } from '../../shared/wire/calls/images.ts';
import { DiskKeeper, type DiskPolicy } from '../../worker/image/cluster/disk_keeper.ts';
import { Pinner } from '../../worker/image/cluster/pinner.ts';
import { digestOf } from '../../worker/image/store/content.ts';
import { tarOfFiles } from '../support/images/tar.ts';
import { callOf, Scene, signal, specOf } from './scene.ts';

const HOUR_MS = 3_600_000;
const GENTLY = { force: false, isRunning: () => false };

async function threeNodes() {
  const scene = new Scene();
  const [m1, w1, w2] = [await scene.node('m1'), await scene.node('w1'), await scene.node('w2')];
  const image = await m1.make('app:1');
  return { scene, m1, w1, w2, image, ...(await m1.pin('app:1')) };
}

describe('a node that fetches', () => {
  it('gets nothing for which it has no task', async () => {
    const { scene, m1, w1, image, spec } = await threeNodes();
    const other = await m1.make('private:1');
    await w1.prepare(spec);
    const relay = new ImageRelay({
      catalog: scene.catalog,
      spools: { read: () => expect.unreachable() },
      sources: { ask: () => expect.unreachable() },
    });
    for (const [caller, pinnedId] of [
      ['w2', image.id],
      ['w1', other.id],
    ] as const) {
      const request = { wanted: { name: 'app:1', pinnedId }, nodeId: 'm1', part: 'contents' };
      await expect(relay.fetch(request, callOf(caller)).next()).rejects.toMatchObject({
        code: 'image-not-yours',
      });
      expect(() => fetchImageRequest.decode(fetchImageRequest.encode({ ...request, part: '../x' }))).toThrow(
        'wrong form',
      );
    }
    await expect(m1.inventory.part(image.id, other.diffIds[0] ?? '')).rejects.toThrow('No such image');
  });

  it.each(['config', 'layer', 'list'])('refuses a wrong %s', async (which) => {
    const { scene, w1, image, spec } = await threeNodes();
    const wrong = tarOfFiles({ text: 'other' });
    const layers = [
      { mediaType: 'application/vnd.oci.image.layer.v1.tar', digest: digestOf(wrong), size: wrong.length },
    ];
    const config = { mediaType: 'application/vnd.oci.image.config.v1+json', digest: image.id };
    const parts: Record<string, Buffer> =
      which === 'list'
        ? {
            contents: Buffer.from(JSON.stringify({ schemaVersion: 2, config, layers })),
            [digestOf(wrong)]: wrong,
          }
        : { [which === 'config' ? image.id : `${image.diffIds}`]: wrong };
    scene.tamper = ({ part }) => parts[part];
    await expect(w1.prepare(spec)).rejects.toThrow(/from m1: (layer|the image config).* tampered with/);
    expect(w1.store.list()).toEqual([]);
  });

  it('turns to another node when one fails, and waits while they are busy', async () => {
    const { scene, w1, w2, image, spec } = await threeNodes();
    await w1.prepare(spec);
    scene.tamper = ({ nodeId }) => {
      if (scene.fetched.length < 60) {
        throw new SkeinError('exhausted', 'image-source-busy', 'busy');
      }
      return nodeId === 'm1' ? Buffer.alloc(0) : undefined;
    };
    expect((await w2.prepare(spec)).id).toBe(image.id);
  });

  it('takes a layer once for two images that come at the same time', async () => {
    const { scene, m1, w1, image, spec } = await threeNodes();
    await m1.make('twin:1', 'app:1');
    await Promise.all([w1.prepare(spec), m1.pin('twin:1').then((twin) => w1.prepare(twin.spec))]);
    expect(scene.fetched.filter(({ part }) => part === image.diffIds[0])).toHaveLength(1);
  });

  it("takes a manager's image for a task without a pin, and never a worker's", async () => {
    const { w1, w2, image } = await threeNodes();
    await w1.make('tool:1');
    expect((await w2.prepare(specOf({ image: 'app:1' }))).id).toBe(image.id);
    await expect(w2.prepare(specOf({ image: 'tool:1' }))).rejects.toMatchObject({
      code: 'registry-unreachable',
    });
  });

  it('says what to do when no node has the image, and finds it when it is made again', async () => {
    const { m1, w1, spec } = await threeNodes();
    await m1.store.remove('app:1', GENTLY);
    await m1.report();
    await expect(w1.prepare(spec)).rejects.toThrow('no node that is up has it');
    const again = await m1.make('app:1');
    expect((await w1.prepare(spec)).id).toBe(again.id);
  });
});

describe('a second copy', () => {
  it('passes over a full disk, outlives prune and rmi, and serves a task when the maker is gone', async () => {
    const { scene, m1, w1, w2, image, spec } = await threeNodes();
    w1.store.freePercent = async () => 4;
    w2.store.freePercent = async () => 50;
    await m1.prepare(spec);
    await scene.keepCopies([m1, w1, w2]);
    await expect
      .poll(() => [...scene.catalog.holdersOf(image.id).keys()], { timeout: 20_000 })
      .toEqual(['m1', 'w2']);
    for (const holder of [m1, w2]) {
      await expect(holder.guard.remove('app:1', GENTLY)).rejects.toThrow('the last copy but one');
      expect((await holder.guard.prune(() => true)).deleted).toEqual([]);
    }
    await scene.state.update((tx) => tx.remove('node', 'm1'));
    expect((await w1.prepare(spec)).id).toBe(image.id);
    await scene.state.update((tx) => ['s0', 's1'].map((id) => tx.remove('service', id)));
    expect((await w2.guard.prune(() => true)).deleted).toContain(image.id);
  });

  it('may be removed if two others stay', async () => {
    const { w1, w2, image, spec } = await threeNodes();
    await w1.prepare(spec);
    await w2.prepare(spec);
    expect((await w1.guard.remove('app:1', GENTLY)).deleted).toContain(image.id);
  });

  it('is removed on one of three nodes that try at the same time', async () => {
    const { m1, w1, w2, spec } = await threeNodes();
    await w1.prepare(spec);
    await w2.prepare(spec);
    const ends = await Promise.allSettled([m1, w1, w2].map(({ guard }) => guard.remove('app:1', GENTLY)));
    expect(ends.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected']);
  });

  it('is nothing that the doctor tells a node to pull, by any name', async () => {
    const { scene, image } = await threeNodes();
    const pullable = pullableFilter((name) => scene.catalog.find({ name }));
    const ofRegistry = ['other:1', `app:1@sha256:${'0'.repeat(64)}`];
    expect(await pullable(['app:1', `app:1@${image.id}`, image.id, ...ofRegistry])).toEqual(ofRegistry);
  });

  it("of a deploy's build gives the name its meaning without the maker, and goes when nothing needs it", async () => {
    const { scene, m1 } = await threeNodes();
    const m2 = await scene.node('m2');
    const name = 'shop-web:build-0123456789ab';
    const { id } = await m1.make(name);
    await m2.prepare((await m1.pin(name)).spec);
    await scene.state.update((tx) => [tx.remove('node', 'm1'), tx.remove('service', 's0')]);
    expect((await m2.pin(name)).spec.task.container.imagePin?.id).toBe(id);
    scene.now += HOUR_MS;
    await new DiskKeeper(m2, { removes: 'replaceable', unusedMaxMs: HOUR_MS, freeMinPercent: 0 }).pass();
    expect(m2.store.list()).toEqual([]);
  });
});

describe('a pin', () => {
  it('protects its image also after a push, because its service asks no registry', async () => {
    const { m1, spec } = await threeNodes();
    await m1.prepare(spec);
    const pushed = m1.inventory.unused().map((image) => ({ ...image, origin: 'pulled' as const }));
    m1.inventory.unused = () => pushed;
    expect((await m1.guard.prune(() => true)).deleted).toEqual([]);
  });

  it('waits for the upgrade of every node', async () => {
    const { scene, m1 } = await threeNodes();
    await scene.node('w3', []);
    expect(await m1.pin('app:1')).toEqual({
      spec: specOf({ image: 'app:1' }),
      warnings: [expect.stringContaining('upgrade w3 first')],
    });
  });

  it.each([
    ['corp.example/tool', 'image-not-found', {}, true],
    ['corp.example/tool', 'registry-unreachable', {}, false],
    ['team/tool', 'registry-denied', {}, false],
    ['tool', 'registry-denied', {}, true],
    ['tool', 'registry-busy', {}, false],
    ['tool', 'registry-unreachable', {}, true],
    ['tool', 'registry-unreachable', { silentMirror: 'mirror' }, false],
  ])("to a worker's %s after %s %j: %s", async (image, code, data, isPinned) => {
    const { m1, w1 } = await threeNodes();
    await w1.make(image);
    const store = {
      inventory: m1.inventory,
      resolve: () => Promise.reject(new SkeinError('unavailable', code, '', { data })),
    };
    for (const takesWorkerNames of [true, false]) {
      const { spec } = await new Pinner({ ...m1, store }, { defaultRegistry: '', takesWorkerNames }).pin(
        specOf({ image }),
        { signal },
      );
      expect('imagePin' in spec.task.container).toBe(isPinned && takesWorkerNames);
    }
  });
});

describe('the disk policy', () => {
  /** The worker has four copies, the oldest first, and an image of its own. Each takes a tenth of its disk. */
  async function crowded(policy: Partial<DiskPolicy>) {
    const { scene, m1, w1, spec } = await threeNodes();
    await w1.prepare(spec);
    await w1.make('own:1');
    for (const name of ['orphan:1', 'old:1', 'new:1']) {
      await m1.make(name);
      await w1.prepare((await m1.pin(name)).spec);
    }
    await m1.store.remove('orphan:1', GENTLY);
    await m1.report();
    await scene.state.update((tx) => ['s1', 's2', 's3'].map((id) => tx.remove('service', id)));
    w1.store.freePercent = async () => 50 - 10 * w1.store.list().length;
    const keeper = new DiskKeeper(w1, {
      removes: 'replaceable',
      unusedMaxMs: 9 * HOUR_MS,
      freeMinPercent: 0,
      ...policy,
    });
    return {
      scene,
      w1,
      keeper,
      left: () =>
        w1.store
          .list()
          .flatMap(({ repoTags }) => repoTags)
          .sort()
          .join(' '),
    };
  }

  it.each([
    ['removes old copies that can come back', {}, 9, 'app:1 orphan:1 own:1'],
    ['removes the oldest until there is room', { freeMinPercent: 10 }, 1, 'app:1 new:1 orphan:1 own:1'],
    ['keeps what has just come', { freeMinPercent: 99 }, 0, 'app:1 new:1 old:1 orphan:1 own:1'],
    ['keeps only what services need, if told so', { removes: 'all' }, 9, 'app:1'],
  ] as const)('%s', async (_title, policy, hours, expected) => {
    const { scene, keeper, left } = await crowded(policy);
    scene.now += hours * HOUR_MS;
    await keeper.pass();
    expect(left()).toBe(expected);
  });

  it('removes nothing without a leader, and neither do prune and rmi', async () => {
    const { scene, w1, keeper } = await crowded({ removes: 'all' });
    scene.now += 9 * HOUR_MS;
    await w1.disconnect();
    await expect(keeper.pass()).rejects.toMatchObject({ code: 'no-session' });
    await expect(w1.guard.remove('own:1', GENTLY)).rejects.toThrow('must be forced');
    await w1.guard.prune(() => true);
    expect(w1.store.list()).toHaveLength(5);
  });
});
