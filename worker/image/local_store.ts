// Pulls, loads, imports and saves the images of this node. Connects parts that do not know each other: content, layers,
// registries, archives and image records.
import { mkdir, rm, statfs } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import {
  familiarName,
  fullName,
  isImageId,
  parseReference,
  type Reference,
  splitSearch,
} from '../../shared/image_reference.ts';
import { Tally } from '../../shared/metrics/tally.ts';
import type { EmitEvent } from '../events/api.ts';
import { addLayer } from './layers/add_layer.ts';
import type {
  CommitOptions,
  ImageStore,
  LoadOptions,
  LocalImage,
  PulledImage,
  PullOptions,
  PushedImage,
  PushOptions,
  RegistryAuth,
} from './api.ts';
import { readArchive } from './archive/archive.ts';
import { keepIndex, wholeIndexes } from './archive/archive_index.ts';
import { layOut } from './archive/archive_members.ts';
import { Assembler } from './store/assemble.ts';
import { ContentStore } from './store/content.ts';
import { imageNotFound } from './errors.ts';
import { pruneEvent } from '../events/prune_event.ts';
import { imageEvent, registryEvent, removalEvents } from './store/image_events.ts';
import { ImageRecords } from './store/image_records.ts';
import { LayerRepair } from './layers/layer_repair.ts';
import { LayerStore } from './layers/layers.ts';
import { localPlatform } from './platform.ts';
import { Puller } from './pull.ts';
import { pushImage } from './push_image.ts';
import { cachedSteps, type RemovalOptions } from './store/removal.ts';
import { fingerprint } from './registry/authorization.ts';
import type { RegistryClient } from './registry/client.ts';
import type { Network } from './registry/network.ts';
import { Registries, type RegistryOptions } from './registry/registries.ts';
import { type SavedImage, saveArchive } from './archive/save.ts';
import { SharedWork } from '../../shared/async/shared_work.ts';
import type { UnpackBlob } from './layers/unpack.ts';
import { Copier } from './cluster/copier.ts';
import { Inventory } from './cluster/inventory.ts';

export interface LocalImageStoreDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Unpacks layers. Absent: the calling thread does it. */
  readonly unpack?: UnpackBlob;
  /** Connects to registries. Tests pass one that stays on this machine. */
  readonly network?: Network;
  /** Absent: nobody reads events. */
  readonly emit?: EmitEvent;
}

export interface LocalImageStoreOptions extends RegistryOptions {
  /** Directory of all images. */
  readonly directory: string;
}

/** They take 2 ms. */
const CONFIGS_AT_ONCE = 32;
const CONFIG_PAUSE_MS = 50;

export class LocalImageStore implements ImageStore {
  readonly inventory: Inventory;
  readonly copier: Copier;
  private readonly emit: EmitEvent;
  readonly pullTally: Tally;
  private readonly dependencies: LocalImageStoreDependencies;
  private readonly options: LocalImageStoreOptions;
  private readonly content: ContentStore;
  private readonly layers: LayerStore;
  private readonly assembler: Assembler;
  private readonly records: ImageRecords;
  private readonly repair: LayerRepair;
  private readonly registries: Registries;
  /** Tasks that need the same image at the same time share one pull. */
  private readonly pulls = new SharedWork<PulledImage>();

  constructor(dependencies: LocalImageStoreDependencies, options: LocalImageStoreOptions) {
    this.emit = dependencies.emit ?? (() => undefined);
    this.dependencies = dependencies;
    this.pullTally = new Tally(dependencies.clock);
    this.options = options;
    this.registries = new Registries(dependencies, options);
    this.content = new ContentStore(options.directory);
    this.layers = new LayerStore(options.directory, dependencies.unpack);
    this.assembler = new Assembler({ content: this.content, layers: this.layers });
    this.repair = new LayerRepair(
      { content: this.content, layers: this.layers, log: dependencies.log },
      options,
    );
    this.records = new ImageRecords(
      {
        ...dependencies,
        content: this.content,
        layers: this.layers,
        onChange: () => this.inventory.changed(),
      },
      options,
    );
    const { assembler, content, layers, records, emit } = this;
    this.inventory = new Inventory({ content, records });
    this.copier = new Copier({ assembler, content, layers, records, emit });
  }

  async start(): Promise<void> {
    await mkdir(this.options.directory, { recursive: true, mode: 0o710 });
    await this.content.open();
    await this.layers.open();
    await this.repair.open();
    await this.records.open();
  }

  /** Reads the configs that `start` left out, a few at a time. */
  async checkConfigs(signal: AbortSignal): Promise<void> {
    const ids = Object.keys(this.records.current.images);
    for (let at = 0; at < ids.length; at += CONFIGS_AT_ONCE) {
      await this.dependencies.clock.sleep(CONFIG_PAUSE_MS, signal);
      this.records.readConfigs(ids.slice(at, at + CONFIGS_AT_ONCE));
    }
  }

  /** Repairs layers that a release before 1.0.0 unpacked wrongly. This takes minutes after an upgrade, and no time later. */
  repairLayers(signal: AbortSignal): Promise<void> {
    return this.repair.run(this.records.layerRecords(), (work) => this.records.addition(work), signal);
  }

  find(reference: string): LocalImage | undefined {
    return this.records.find(reference);
  }

  list(): readonly LocalImage[] {
    return this.records.list();
  }

  hold(imageId: string, holder: string) {
    return this.records.hold(imageId, holder);
  }

  release(holder: string): Promise<void> {
    return this.records.release(holder);
  }

  heldBy(holder: string): LocalImage | undefined {
    return this.records.heldBy(holder);
  }

  retainHolders(holders: ReadonlySet<string>, concerns?: (holder: string) => boolean): Promise<void> {
    return this.records.retainHolders(holders, concerns);
  }

  async tag(source: string, target: string): Promise<void> {
    await this.records.tag(source, target);
    const image = this.records.find(target);
    if (image !== undefined) {
      this.emit(imageEvent('tag', image, familiarName(parseReference(target))));
    }
  }

  async remove(reference: string, options: RemovalOptions) {
    const image = this.records.find(reference);
    const removed = await this.records.remove(reference, options);
    removalEvents(image === undefined ? [] : [image], removed).forEach(this.emit);
    return removed;
  }

  async prune(isChosen: (image: LocalImage) => boolean) {
    const before = this.records.list();
    const removed = await this.records.prune(isChosen);
    removalEvents(before, removed).forEach(this.emit);
    this.emit(pruneEvent('image', removed.reclaimedBytes));
    return removed;
  }

  /** What the images take on the disk. The first call counts the files of all layers, which can take a minute. */
  diskUsage() {
    return this.records.diskUsage();
  }

  history(reference: string) {
    return this.records.history(reference);
  }

  /** The share of the disk that is free. */
  async freePercent(): Promise<number> {
    const { bavail, bfree, blocks } = await statfs(this.options.directory);
    return (100 * bavail) / (blocks - bfree + bavail);
  }

  async pull(text: string, options: PullOptions): Promise<PulledImage> {
    if (isImageId(text)) {
      throw imageNotFound(text);
    }
    const reference = parseReference(text);
    const key = `${fullName(reference)} ${options.platform ?? ''} ${fingerprint(options.auth)}`;
    return this.pulls.run(
      key,
      (signal) => this.pullTally.count(this.pullNow(reference, { ...options, signal })),
      options.signal,
    );
  }

  async remoteTags(
    repository: string,
    options: { readonly auth?: RegistryAuth; readonly signal: AbortSignal },
  ) {
    const client = await this.registries.client(parseReference(repository), options.auth);
    return client.tags(options.signal);
  }

  login(credentials: RegistryAuth, signal: AbortSignal): Promise<string> {
    return this.registries.login(credentials, signal);
  }

  async push(text: string, options: PushOptions): Promise<PushedImage> {
    const reference = parseReference(text);
    const { assembler, content, records, registries } = this;
    this.dependencies.log.info({ image: familiarName(reference) }, 'pushing an image');
    const { pushed, image } = await pushImage(reference, options, {
      assembler,
      content,
      records,
      registries,
    });
    this.emit(registryEvent('push', familiarName(reference), image));
    return pushed;
  }

  search(
    term: string,
    options: { readonly limit: number; readonly auth?: RegistryAuth; readonly signal: AbortSignal },
  ) {
    const { registry, rest } = splitSearch(term);
    return this.registries.search(registry, { ...options, term: rest, credentials: options.auth });
  }

  async resolve(reference: string, options: { readonly auth?: RegistryAuth; readonly signal: AbortSignal }) {
    const parsed = parseReference(reference);
    if (this.records.isOwnTag(parsed)) {
      // A registry may have another image of the same name. The service must not be pinned to that one.
      throw new SkeinError(
        'not-found',
        'image-not-found',
        `image ${familiarName(parsed)} was made on this node: no registry is asked for its digest`,
      );
    }
    const client = await this.registries.client(parsed, options.auth, { isHurried: true });
    return this.puller(client, parsed).resolve(parsed, options.signal);
  }

  async volumesAtRegistry(
    reference: string,
    options: { readonly auth?: RegistryAuth; readonly signal: AbortSignal },
  ) {
    const parsed = parseReference(reference);
    const client = await this.registries.client(parsed, options.auth, { isHurried: true });
    return this.puller(client, parsed).volumes(parsed, options.signal);
  }

  async load(archive: Readable, options: LoadOptions): Promise<readonly LocalImage[]> {
    return this.records.addition(async () => {
      const scratch = await this.content.scratch();
      try {
        const members = await layOut(archive, scratch, options.signal);
        const images = await readArchive(members);
        for (const name of images.flatMap(({ names }) => names)) {
          await options.checkName?.(name);
        }
        const indexes = await wholeIndexes(members);
        const known = new Map(this.records.layerRecords().map((layer) => [layer.diffId, layer]));
        const complete = [];
        for (const image of images) {
          const names = image.names.map(parseReference);
          const { config, record } = await this.assembler.fromArchive(image, known, options.signal);
          complete.push({ names, parts: { config, record: await keepIndex(record, indexes, this.content) } });
        }
        // Added at the end, so that a damaged archive changes nothing.
        const loaded: LocalImage[] = [];
        for (const { names, parts } of complete) {
          // Returns only the names in the archive. The image may have others.
          const image = await this.records.add(parts, names);
          loaded.push({ ...image, repoTags: names.map(familiarName) });
          this.emit(imageEvent('load', image));
        }
        return loaded;
      } finally {
        await rm(scratch, { recursive: true, force: true });
      }
    });
  }

  save(references: readonly string[]): Readable {
    const images = new Map<string, SavedImage>();
    for (const { record, names } of references.flatMap((reference) => this.records.saved(reference))) {
      const known = images.get(record.id)?.names ?? [];
      images.set(record.id, { record, names: [...new Set([...known, ...names])] });
    }
    for (const id of images.keys()) {
      const image = this.records.find(id);
      if (image !== undefined) {
        this.emit(imageEvent('save', image));
      }
    }
    return saveArchive([...images.values()], this.content);
  }

  async import(
    rootfs: Readable,
    options: {
      readonly reference: string;
      readonly changes: readonly string[];
      readonly message: string;
      readonly platform?: string;
      readonly signal: AbortSignal;
    },
  ): Promise<LocalImage> {
    const names = options.reference === '' ? [] : [parseReference(options.reference)];
    return this.records.addition(async () => {
      const parts = await this.assembler.fromRootfs(rootfs, {
        changes: options.changes,
        message: options.message,
        platform: options.platform ?? '',
        createdAt: this.dependencies.clock.now(),
        signal: options.signal,
      });
      const image = await this.records.add(parts, names);
      this.emit(imageEvent('import', image));
      return image;
    });
  }

  async commit(
    imageId: string,
    layer: AsyncIterable<Buffer> | undefined,
    options: CommitOptions,
  ): Promise<LocalImage> {
    const names = options.reference === '' ? [] : [parseReference(options.reference)];
    let isTidy = false;
    const work = async () => {
      const base = this.records.recordFor(imageId);
      const createdAt = this.dependencies.clock.now();
      const parts = await addLayer(this.assembler, this.content, base, layer, { ...options, createdAt });
      const image = await this.records.add(parts, names);
      // An empty layer is stored, but left out of the image.
      isTidy = layer === undefined || parts.record.layers.length > base.layers.length;
      return image;
    };
    return this.records.addition(work, () => isTidy);
  }

  cachedSteps(): ReadonlyMap<string, readonly string[]> {
    return cachedSteps(this.records.current);
  }

  scratch(signal: AbortSignal): Promise<LocalImage> {
    return this.records.addition(async () => {
      const document = {
        ...localPlatform(),
        // The same image each time.
        created: new Date(0).toISOString(),
        config: {},
        rootfs: { type: 'layers', diff_ids: [] },
        history: [],
      };
      return this.records.add(await this.assembler.fromConfig(document, [], signal), []);
    });
  }

  private puller(client: RegistryClient, reference: Reference): Puller {
    const isKnown = this.records.find(fullName(reference)) !== undefined;
    return new Puller({ client, assembler: this.assembler, content: this.content, isKnown });
  }

  private async pullNow(reference: Reference, options: PullOptions): Promise<PulledImage> {
    const client = await this.registries.client(reference, options.auth);
    this.dependencies.log.info({ image: familiarName(reference) }, 'pulling an image');
    return this.records.addition(async () => {
      const { parts, digest } = await this.puller(client, reference).pull(reference, {
        signal: options.signal,
        platform: options.platform ?? '',
        onProgress: options.onProgress ?? (() => undefined),
      });
      const tag = { ...reference, digest: '' };
      // A pull by digest does not take the tag of an image that was made on this node.
      const isTagged = reference.digest === '' || (reference.tag !== '' && !this.records.isOwnTag(tag));
      const digested = { ...reference, tag: '', digest };
      const image = await this.records.add(parts, isTagged ? [tag, digested] : [digested]);
      this.emit(registryEvent('pull', familiarName(reference), image));
      return { ...image, digest };
    });
  }
}
