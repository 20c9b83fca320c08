// The plain containers of this node: made, found by name or id, taken up after a restart of the daemon. What one of
// them does is plain_container.ts's; the cluster is known only by the addresses that it gives.
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { isContainerId, isId } from '../../shared/ids.ts';
import { allEnded } from '../../shared/async/all_ended.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Random } from '../../shared/random.ts';
import type { ContainerAddresses } from '../address_claim/api.ts';
import { imageNotFound } from '../image/errors.ts';
import type { ImageConfig, ImageStore, LocalImage } from '../image/api.ts';
import { treeSize } from '../kernel/files/tree_size.ts';
import type { AttachRequest } from '../network/api.ts';
import type { DesiredContainer, MountGuard } from '../runtime/api.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { foreseeMounts, holdVolumes } from '../runtime/spec_mounts.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import { freeProject } from '../volume/size_limit.ts';
import { type ContainerConfig, type ContainerRecord, type ContainerView, isUp } from './api.ts';
import { ambiguousContainer, badName, nameTaken, noSuchContainer, tooMany } from './errors.ts';
import type { makeFirstFiles } from './files/first_files.ts';
import { holdsOf, unmountImages } from './files/image_mounts.ts';
import { joinedNames } from './joined_containers.ts';
import { type ContainerPlane, giveBack, imageVolumes } from './launch.ts';
import { defaultLinks } from './links.ts';
import type { Seen } from './ending.ts';
import type { PlainContainerDependencies } from './container_life.ts';
import { PlainContainer } from './plain_container.ts';
import { RecordStore } from './record_store.ts';
import { limitRoot } from './root_limit.ts';
import { planToCheck, withCommand } from './run_plan.ts';
import { inheritMounts, type VolumeDonor } from './volumes_from.ts';
import type { ContainerUpdate } from './update.ts';

/** Each costs a record in memory, and one that runs a monitor process. */
const CONTAINERS_MAX = 10_000;
/** Docker's rule. */
const NAME = /^[a-zA-Z0-9][a-zA-Z0-9_.-]+$/;
const ID_BYTES = 32;

export interface ContainersDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly runtime: ContainerRuntime;
  readonly images: ImageStore;
  readonly volumes: LocalVolumes;
  readonly guardMounts?: MountGuard;
  /** Started at its first use. */
  readonly network: () => Promise<ContainerPlane>;
  readonly addresses: ContainerAddresses;
  /** A task's container, for others to join. */
  readonly taskContainer?: (reference: string) => ContainerView | undefined;
  /** Whether this host could run it. @throws SkeinError with what to change */
  readonly check: (plan: DesiredContainer) => Promise<void>;
  /** Absent: the first start makes them. */
  readonly makeFirstFiles?: typeof makeFirstFiles;
}

export class Containers implements Startable {
  private readonly dependencies: ContainersDependencies;
  private readonly records: RecordStore;
  private readonly containers = new Map<string, PlainContainer>();
  private readonly stopping = new AbortController();
  private stopHearingLosses: (() => void) | undefined;
  private stopListening: (() => void) | undefined;

  constructor(dependencies: ContainersDependencies, options: { readonly root: string }) {
    this.dependencies = dependencies;
    this.records = new RecordStore({ log: dependencies.log }, options);
  }

  /** After the runtime has started. What its restart policy wants is started in the background. */
  async start(): Promise<void> {
    const { runtime, images, volumes, addresses } = this.dependencies;
    for (const record of await this.records.load()) {
      this.add(record);
      await unmountImages(record, this.records.writable(record.id));
    }
    this.stopListening = runtime.onExit((id) => this.containers.get(id)?.noteExit());
    for (const { id } of runtime.list().filter((one) => isContainerId(one.id))) {
      if (!this.containers.has(id)) {
        await runtime.remove(id);
      }
    }
    const all = [...this.containers.values()];
    // The image index may lack holds. Take them before stale ones are dropped, because a removed image is deleted with its last hold.
    // A lost image fails the container's start.
    const holds = all.flatMap(({ record }) => holdsOf(record));
    await Promise.allSettled(holds.map((hold) => images.hold(...hold)));
    await images.retainHolders(new Set(holds.map(([, holder]) => holder)), (holder) =>
      isContainerId(holder.replace(/\/\d+$/, '')),
    );
    await holdVolumes(
      volumes,
      all.map(({ id, record }) => ({ id, mounts: record.config.spec.mounts })),
    );
    await this.records.finishDropping(async (id) => {
      if (!this.containers.has(id)) {
        await giveBack(this.dependencies, { id }, true);
      }
    });
    if (this.survivors().length > 0) {
      await this.dependencies.network();
    }
    await Promise.all(all.map((container) => container.takeUp()));
    await addresses.retain(new Set(this.survivors().map(({ taskId }) => taskId)));
    for (const container of this.list()) {
      await this.finishChanges(container).catch((error: unknown) =>
        this.dependencies.log.warn(
          { container: container.id, error: errorMessage(error) },
          'an interrupted change could not be finished',
        ),
      );
    }
    this.stopHearingLosses = addresses.onLost(({ containerId, networkId, reason }) =>
      this.containers.get(containerId)?.loseNetwork(`network ${networkId} was lost: ${reason}`),
    );
  }

  /** Containers run on. */
  async stop(): Promise<void> {
    this.stopping.abort(new Error('the daemon stops'));
    this.stopListening?.();
    this.stopHearingLosses?.();
    await Promise.all([...this.containers.values()].map((container) => container.stopWatching()));
  }

  /** How those that live are attached: what a network plane that starts is to take up. */
  survivors(): readonly AttachRequest[] {
    return [...this.containers.values()].flatMap((container) => container.attachRequest() ?? []);
  }

  /** What containers had on a network when they ran last. */
  lastAddresses(
    networkId: Id,
  ): readonly { readonly containerId: Id; readonly addresses: readonly string[] }[] {
    return this.list().flatMap(({ id, record }) =>
      (record.run?.attachments ?? [])
        .filter((attachment) => attachment.networkId === networkId)
        .map(({ addresses }) => ({ containerId: id, addresses })),
    );
  }

  /** The cluster's networks go: containers that are on one are stopped. */
  stopOnOverlays(): Promise<void> {
    const affected = this.list().filter(({ record }) =>
      record.run?.attachments.some(({ networkId }) => isId(networkId)),
    );
    return this.stopAll(affected, 'now');
  }

  /** The machine stops, and all containers with it: what is started again with it is as after a power cut. */
  shutDown(): Promise<void> {
    return this.stopAll(this.list(), 'machine');
  }

  /**
   * Refuses what the start would refuse, and makes the volumes, as Docker does.
   * @throws SkeinError `image-not-found`, `container-name-taken`, `bad-container-name`, `bad-container-spec` …
   */
  async create(config: ContainerConfig, name: string): Promise<PlainContainer> {
    if (!NAME.test(name)) {
      throw badName(name);
    }
    this.requireRoom(name);
    const image = this.requireImage(config.spec.image);
    const mountedImageIds = config.imageMounts?.map((mount) => this.requireImage(mount.image).id);
    const rootLimit = config.host?.rootLimit;
    const record: ContainerRecord = {
      id: Buffer.from(this.dependencies.random.bytes(ID_BYTES)).toString('hex'),
      name,
      createdAt: this.dependencies.clock.now(),
      imageId: image.id,
      ...(mountedImageIds !== undefined && { mountedImageIds }),
      config: inheritMounts(withCommand(config, image.config), (reference) => this.volumeDonor(reference)),
      stoppedByUser: false,
      restartCount: 0,
      startedAt: 0,
      finishedAt: 0,
      exitCode: 0,
      oomKilled: false,
      error: '',
      ...(rootLimit !== undefined && { project: this.freeProject() }),
    };
    const linked = defaultLinks(config.networking).map(({ container }) => container);
    for (const reference of [...joinedNames(config), ...linked]) {
      this.requireNeighbour(reference);
    }
    await this.dependencies.check(planToCheck(record, image.config));
    const make = () => this.make(record, image.config);
    const hasVolumes = imageVolumes(config, image.config).length + record.config.spec.mounts.length > 0;
    return await (hasVolumes ? this.records.dropping(record.id, make) : make());
  }

  private async make(record: ContainerRecord, image: ImageConfig): Promise<PlainContainer> {
    const volumes = imageVolumes(record.config, image);
    const writable = this.records.writable(record.id);
    const rootLimit = record.config.host?.rootLimit;
    try {
      const mounts = await foreseeMounts(this.dependencies.volumes, record.id, record.config.spec, volumes);
      if (rootLimit !== undefined && record.project !== undefined) {
        await limitRoot(writable, record.project, rootLimit.bytes);
      }
      if (record.config.isBuildStep !== true) {
        const { signal } = this.stopping;
        await this.dependencies.makeFirstFiles?.(this.dependencies, record, { image, writable, signal });
      }
      // Another container may have taken the name meanwhile.
      this.requireRoom(record.name);
      const container = this.add({ ...record, mounts });
      await allEnded([
        ...holdsOf(record).map((hold) => this.dependencies.images.hold(...hold)),
        this.records.save(container.record),
      ]);
      this.dependencies.runtime.emit(container.id, 'create');
      return container;
    } catch (error) {
      this.containers.delete(record.id);
      await giveBack(this.dependencies, record, true);
      await this.records.remove(record.id);
      throw error;
    }
  }

  async rename(container: PlainContainer, name: string): Promise<void> {
    if (!NAME.test(name)) {
      throw badName(name);
    }
    if (name === container.record.name) {
      throw new SkeinError('invalid', 'bad-container-name', `the container has the name ${name} already`);
    }
    await container.rename(name, () => this.requireFree(name));
  }

  /** @throws SkeinError `bad-update`, `bad-container-spec`, `limit-unsupported` */
  update(container: PlainContainer, update: ContainerUpdate): Promise<void> {
    const image = this.dependencies.images.find(container.record.imageId);
    if (image === undefined) {
      throw imageNotFound(container.record.config.spec.image);
    }
    return container.update(update, (record) => planToCheck(record, image.config));
  }

  /** Bytes of the files that the container wrote to its root. */
  writtenBytes({ id }: Pick<PlainContainer, 'id'>): Promise<number> {
    return treeSize(join(this.records.writable(id), 'upper'));
  }

  logBytes({ id }: Pick<PlainContainer, 'id'>): Promise<number> {
    return this.dependencies.runtime.logBytes(id);
  }

  isFree(name: string): boolean {
    return this.named(name) === undefined;
  }

  /** Oldest first. */
  list(): readonly PlainContainer[] {
    return [...this.containers.values()];
  }

  /** By its whole id. */
  find(id: string): PlainContainer | undefined {
    return this.containers.get(id);
  }

  /** By id, name, or the beginning of an id. @throws SkeinError `no-such-container`, `ambiguous-container` */
  get(reference: string): PlainContainer {
    const plain = reference.replace(/^\//, '');
    const exact = this.containers.get(plain) ?? this.named(plain);
    if (exact !== undefined) {
      return exact;
    }
    const begins = /^[0-9a-f]+$/.test(plain) ? this.list().filter(({ id }) => id.startsWith(plain)) : [];
    if (begins.length > 1) {
      throw ambiguousContainer(reference);
    }
    const [only] = begins;
    if (only === undefined) {
      throw noSuchContainer(reference);
    }
    return only;
  }

  /** The last daemon may have been killed in an update, a connect or a disconnect. The record decides. */
  private async finishChanges(container: PlainContainer): Promise<void> {
    const { id, isUpdating, run } = container.record;
    for (const { networkId } of isUp(container.view().status)
      ? this.dependencies.addresses.attached(id)
      : []) {
      if (run?.attachments.some((one) => one.networkId === networkId) === false) {
        await this.dependencies.addresses.release(id, networkId);
      }
    }
    if (isUpdating === true) {
      await this.update(container, { limits: {} });
    }
  }

  private requireImage(reference: string): LocalImage {
    const image = this.dependencies.images.find(reference);
    if (image === undefined) {
      throw imageNotFound(reference);
    }
    return image;
  }

  private freeProject(): number {
    return freeProject(
      this.records.directory,
      this.list().map(({ record: { project } }) => (project === undefined ? {} : { project })),
    );
  }

  private volumeDonor(reference: string): VolumeDonor {
    const view = this.requireNeighbour(reference);
    return { view, image: this.dependencies.images.find(view.record.imageId)?.config };
  }

  /** For create: the docker command takes "not found" for a missing image, and would pull it. */
  private requireNeighbour(reference: string): ContainerView {
    try {
      return this.neighbour(reference);
    } catch (error) {
      throw new SkeinError('invalid', 'no-such-container', errorMessage(error), { cause: error });
    }
  }

  /** A plain container or a task's. */
  private neighbour(reference: string): ContainerView {
    try {
      return this.get(reference).view();
    } catch (error) {
      const view = this.dependencies.taskContainer?.(reference);
      if (view === undefined) {
        throw error;
      }
      return view;
    }
  }

  private async stopAll(containers: readonly PlainContainer[], seen: Seen): Promise<void> {
    await Promise.all(
      containers.map((container) =>
        container
          .stop({}, seen)
          .catch((error: unknown) =>
            this.dependencies.log.warn(
              { container: container.id, error: errorMessage(error) },
              'a container could not be stopped',
            ),
          ),
      ),
    );
  }

  private named(name: string): PlainContainer | undefined {
    return this.list().find(({ record }) => record.name === name);
  }

  private requireRoom(name: string): void {
    this.requireFree(name);
    if (this.containers.size >= CONTAINERS_MAX) {
      throw tooMany(CONTAINERS_MAX);
    }
  }

  private requireFree(name: string): void {
    const holder = this.named(name);
    if (holder !== undefined) {
      throw nameTaken(name, holder.id);
    }
  }

  private add(record: ContainerRecord): PlainContainer {
    const { clock, log, runtime, images, volumes, network, addresses } = this.dependencies;
    const dependencies: PlainContainerDependencies = {
      clock,
      log,
      runtime,
      images,
      volumes,
      network,
      addresses,
      guardMounts: this.dependencies.guardMounts,
      neighbour: (reference) => this.neighbour(reference),
      save: (changed) => this.records.save(changed),
      dropping: (id, work) => this.records.dropping(id, work),
      discard: (id) => this.records.remove(id),
      onRemoved: (id) => this.containers.delete(id),
    };
    const container = new PlainContainer(dependencies, {
      record,
      writable: this.records.writable(record.id),
    });
    this.containers.set(record.id, container);
    return container;
  }
}
