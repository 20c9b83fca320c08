// Nodes with real image stores around the leader's real catalog, in one process. Parts go straight from store to store.
import { mkdtempSync, rmSync } from 'node:fs';
import { Readable } from 'node:stream';
import { onTestFinished } from 'vitest';
import { ImageCatalog } from '../../manager/images/catalog.ts';
import { CopyKeeper } from '../../manager/images/copy_keeper.ts';
import { type Clock, systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { NodeDescription } from '../../shared/model/node.ts';
import type { FetchImageRequest } from '../../shared/protocol/images.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { seededRandom } from '../../shared/random.ts';
import { createClusterImages } from '../../worker/image/cluster/cluster_images.ts';
import { LocalImageStore } from '../../worker/image/local_store.ts';
import { memoryStore } from '../support/memory_store.ts';
import { containerSpec, node, service, serviceSpec, task, taskSpec } from '../support/objects.ts';
import { tarOfFiles } from '../support/images/tar.ts';
import { compressZstd } from '../../worker/kernel/compressor.ts';

export const { signal } = new AbortController();

export function callOf(nodeId: string): CallContext {
  return { peer: { kind: 'node', nodeId, role: 'worker', clusterId: 'c', address: '' }, signal };
}

export function specOf(container: Partial<ContainerSpec>) {
  return serviceSpec({ task: taskSpec({ container: containerSpec(container) }) });
}

export class Scene {
  readonly state = memoryStore();
  readonly catalog = new ImageCatalog({
    store: this.state,
    clock: systemClock,
    random: seededRandom(1),
    selfId: () => 'm1',
  });
  readonly fetched: FetchImageRequest[] = [];
  now = 1_700_000_000_000;
  /** Pauses take no time. */
  readonly clock: Clock = {
    slices: systemClock.slices,
    monotonic: () => systemClock.monotonic(),
    after: (ms, callback) => systemClock.after(ms, callback),
    now: () => this.now,
    sleep: async () => undefined,
  };
  /** What a node sends in place of a part. */
  tamper: (request: FetchImageRequest) => Buffer | undefined = () => undefined;
  private services = 0;
  private readonly stores = new Map<string, LocalImageStore>();

  /** @param id a manager's begins with `m` */
  async node(id: string, plugins = FEATURE_PLUGINS) {
    const { clock, catalog } = this;
    // In memory, because each layer syncs its whole file system.
    const directory = mkdtempSync('/dev/shm/skt-shared-');
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const options = { directory, insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' };
    const store = new LocalImageStore({ clock, log: silentLogger }, options);
    await store.start();
    this.stores.set(id, store);
    const role = id.startsWith('m') ? 'manager' : 'worker';
    const plain = node({ id, role });
    const description = {
      ...plain.description,
      hostname: id,
      engine: { version: '', labels: {}, plugins },
    } as NodeDescription;
    await this.state.update((tx) =>
      tx.create('node', { ...plain, description, spec: { ...plain.spec, desiredRole: role } }),
    );
    const dependencies = {
      clock,
      random: seededRandom(2),
      log: silentLogger,
      store,
      ownManager: () => catalog,
      selfId: () => id,
      isInCluster: () => true,
    };
    const images = createClusterImages(dependencies, { defaultRegistry: '', takesWorkerNames: true });
    const disconnect = images.leader.connect({
      session: () => ({ managerAddress: 'leader', sessionId: 's' }),
      onSession: () => () => undefined,
      catalog: () => ({
        report: (request) => catalog.report(request, callOf(id)),
        review: (request) => catalog.review(request, callOf(id)),
        locate: (request) => catalog.locate(request, callOf(id)),
        find: (request) => catalog.find(request),
        listLone: () => catalog.listLone(),
      }),
      relay: () => ({ fetch: (request) => this.fetch(request, id) }),
    });
    onTestFinished(disconnect);
    const report = () => catalog.report({ images: store.inventory.list() }, callOf(id));
    await report();
    const make = async (reference: string, text = reference) => {
      this.now += 1;
      const image = await store.import(Readable.from([tarOfFiles({ text })]), {
        reference,
        changes: [],
        message: '',
        signal,
      });
      await report();
      return image;
    };
    /** Gives the node a task of a new service, and gets its image. */
    const prepare = async (spec: ReturnType<typeof specOf>) => {
      const serviceId = `s${this.services}`;
      this.services += 1;
      await this.state.update((tx) => {
        tx.create('service', service({ id: serviceId, spec: { ...spec, name: serviceId } }));
        tx.create('task', task({ id: serviceId, serviceId, nodeId: id, spec: spec.task }));
      });
      const { image, imagePin: pin } = spec.task.container;
      return images.forAgent.ensure(image, { signal, ...(pin && { pin }) }).finally(report);
    };
    const pin = (image: string) => images.pinner.pin(specOf({ image }), { signal });
    return { ...dependencies, ...images, make, prepare, pin, report, disconnect };
  }

  /** Lets the leader make second copies, until the test ends. */
  async keepCopies(nodes: readonly Awaited<ReturnType<Scene['node']>>[]): Promise<void> {
    const keeper = new CopyKeeper({
      store: this.state,
      clock: systemClock,
      log: silentLogger,
      catalog: this.catalog,
      order: async (nodeId, wanted) => {
        const target = nodes.find(({ selfId }) => selfId() === nodeId);
        await target?.keepCopy(wanted, signal);
        await target?.report();
      },
    });
    await keeper.start();
    onTestFinished(() => keeper.stop());
  }

  private async *fetch(request: FetchImageRequest, caller: string) {
    this.fetched.push(request);
    const { id } = await this.catalog.locate(request.wanted, callOf(caller));
    const wrong = this.tamper(request);
    const chunks = wrong
      ? compressZstd([wrong])
      : await this.stores.get(request.nodeId)?.inventory.part(id, request.part);
    for await (const data of chunks ?? []) {
      yield { kind: 'data', data } as const;
    }
  }
}
