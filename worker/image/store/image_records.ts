// The records of this node's images: their names, and the tasks and containers that hold them. They are in an index on disk and
// in memory. Deletes content and layers that no image needs. Knows nothing about registries and archives.
import { join } from 'node:path';
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import { assert, errorMessage, type SkeinError } from '../../../shared/errors.ts';
import {
  fullName,
  invalidReference,
  parseReference,
  type Reference,
} from '../../../shared/image_reference.ts';
import type { Logger } from '../../../shared/log.ts';
import type { HistoryStep, LocalImage } from '../api.ts';
import type { ArchivedParts } from './assemble.ts';
import { type FoundImage, findImage, findToSave, namesOf, without } from './catalog.ts';
import type { ContentStore } from './content.ts';
import type { ParsedConfig } from '../documents.ts';
import { describeImage, familiar } from './describe_image.ts';
import { imageNotFound } from '../errors.ts';
import { historyOf } from './history.ts';
import { EMPTY_INDEX, type ImageIndex, type ImageRecord, readIndex, type LayerRecord } from './index_file.ts';
import { LayerSizes } from '../layers/layer_sizes.ts';
import type { LayerStore } from '../layers/layers.ts';
import { type DiskUsage, diskUsage, ownSize, type SizeSources } from './sizes.ts';
import { cachedSteps, imagesInUse, namesToRemove, type RemovalOptions, sparedImages } from './removal.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { KeptImage } from '../../../shared/model/image.ts';
import { explainFullDisk } from '../disk_space.ts';
import { grantHolds, type HoldWish, needsWrite } from './hold_wishes.ts';
import { ImageConfigs } from './image_configs.ts';
import { IndexWriter } from './index_writer.ts';
import { sweepParts } from './sweep.ts';
import { keptImage, tagOrigin, withFreshNotes, withNames } from './origins.ts';

export interface ImageRecordsDependencies {
  readonly content: ContentStore;
  readonly layers: LayerStore;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when images or names have changed. */
  readonly onChange?: () => void;
}

export interface ImageRecordsOptions {
  /** The directory of the index file. */
  readonly directory: string;
}

export class ImageRecords {
  private readonly content: ContentStore;
  private readonly layers: LayerStore;
  private readonly layerSizes: LayerSizes;
  private readonly sizeSources: SizeSources;
  private readonly log: Logger;
  private readonly dependencies: ImageRecordsDependencies;
  private readonly file: IndexWriter;
  private readonly configs: ImageConfigs;
  private index: ImageIndex = EMPTY_INDEX;
  /** Changes of the index take turns with the deletion of unneeded parts. */
  private readonly changes = new WorkQueue((error) =>
    this.log.warn({ error: errorMessage(error) }, 'cannot remove a lost image'),
  );
  private readonly wishes = new Set<HoldWish>();
  /** Running additions. Their blobs are not in the index yet, so nothing may be swept meanwhile. */
  private adding = 0;
  /** There may be parts that no image needs. */
  private isSweepDue = false;

  constructor(dependencies: ImageRecordsDependencies, options: ImageRecordsOptions) {
    this.content = dependencies.content;
    this.layers = dependencies.layers;
    this.layerSizes = new LayerSizes(dependencies.layers, options);
    this.sizeSources = { content: this.content, layerSizes: this.layerSizes };
    this.log = dependencies.log;
    this.dependencies = dependencies;
    this.file = new IndexWriter(join(options.directory, 'images.json'));
    this.configs = new ImageConfigs({
      content: this.content,
      isListed: (id) => Object.hasOwn(this.index.images, id),
      onLost: (id, error) => this.changes.later(() => this.giveUp(id, error)),
    });
  }

  /** Reads the index, and deletes the rest of interrupted pulls. */
  async open(): Promise<void> {
    const { index, lostNames } = await readIndex(this.file.path);
    this.index = withFreshNotes(index, index, this.dependencies.clock.now());
    if (lostNames.length > 0) {
      this.log.warn({ names: lostNames }, 'images lost these names, because other images have them too');
    }
    this.readConfigs([...imagesInUse(this.index)]);
    await this.changes.run(() => this.sweep());
  }

  /** Gives up the images whose config is lost. `open` only reads those that containers use. */
  readConfigs(ids: readonly string[]): void {
    for (const id of ids) {
      this.configs.get(id);
    }
  }

  find(text: string): LocalImage | undefined {
    const found = this.lookUp(text);
    return found && this.describe(found.id);
  }

  heldBy(holder: string): LocalImage | undefined {
    const id = Object.hasOwn(this.index.holds, holder) ? this.index.holds[holder] : undefined;
    return id !== undefined && this.configs.has(id) ? this.describe(id) : undefined;
  }

  list(): readonly LocalImage[] {
    return Object.keys(this.index.images)
      .filter((id) => this.configs.has(id))
      .map((id) => this.describe(id))
      .sort((left, right) => right.createdAt - left.createdAt);
  }

  /** Finds images for `docker save`, with their familiar names. @throws SkeinError `image-not-found` */
  saved(text: string): readonly { readonly record: ImageRecord; readonly names: readonly string[] }[] {
    const found = findToSave(this.index, text).filter(({ id }) => this.configs.has(id));
    if (found.length === 0) {
      throw imageNotFound(text);
    }
    return found.map(({ id, names }) => ({ record: this.recordOf(id), names: names.map(familiar) }));
  }

  /** @throws SkeinError `image-not-found` */
  recordFor(text: string): ImageRecord {
    return this.recordOf(this.mustLookUp(text).id);
  }

  /** All records, for the questions of `catalog.ts`. */
  get current(): ImageIndex {
    return this.index;
  }

  /** The layers of all images. */
  layerRecords(): readonly LayerRecord[] {
    return Object.values(this.index.images).flatMap((record) => record.layers);
  }

  /**
   * Runs work that stores the parts of an image before it calls `add`. Nothing is swept until all such work has ended.
   * @param isTidy asked after the work. True if the image uses every part that the work stored, so no sweep is needed.
   */
  async addition<T>(work: () => Promise<T>, isTidy: () => boolean = () => false): Promise<T> {
    // Waits for a running removal, which could delete parts that this work finds and relies on.
    await this.changes.run(async () => {
      this.adding += 1;
    });
    try {
      return await work();
    } catch (error) {
      throw explainFullDisk(error);
    } finally {
      this.adding -= 1;
      this.isSweepDue ||= !isTidy();
      await this.changes
        .run(() => (this.isSweepDue ? this.sweep() : Promise.resolve()))
        .catch((error: unknown) => {
          // The image is there all the same, and the next sweep deletes the rest.
          this.log.warn({ error: errorMessage(error) }, 'cannot delete the parts that no image needs');
        });
    }
  }

  /** Adds an image to the index. Takes its names from other images that have them. */
  add({ record, config }: ArchivedParts, names: readonly Reference[], isCopy = false): Promise<LocalImage> {
    return this.changes.run(async () => {
      const index = { ...this.index, images: { ...this.index.images, [record.id]: record } };
      const note = { at: this.dependencies.clock.now(), isCopy };
      await this.replace(withNames(index, record.id, names, note), { record, config });
      return this.describe(record.id);
    });
  }

  /** Whether the image with this tag was made or loaded on this node, not pulled under this name. */
  isOwnTag(tag: Reference): boolean {
    return tagOrigin(this.index, fullName(tag)) === 'made';
  }

  /** The image as the cluster knows it. */
  kept(id: string): KeptImage | undefined {
    const config = this.configs.get(id);
    return config && keptImage(this.index, id, config);
  }

  hold(imageId: string, holder: string): Promise<{ readonly lowerDirs: readonly string[] }> {
    return this.grant({ holder, imageId }, () => {
      const record = this.index.images[imageId];
      if (record === undefined) {
        throw imageNotFound(imageId);
      }
      return { lowerDirs: this.layers.stack(record.layers.map((layer) => layer.diffId)) };
    });
  }

  release(holder: string): Promise<void> {
    return this.grant({ holder, imageId: undefined }, () => undefined);
  }

  private grant<T>(wish: HoldWish, answer: () => T): Promise<T> {
    this.wishes.add(wish);
    return this.changes.run(async () => {
      this.wishes.delete(wish);
      if (this.index.holds[wish.holder] !== wish.imageId) {
        const wishes = [wish, ...this.wishes];
        const { holds, released } = grantHolds(this.index, wishes);
        if (needsWrite(this.index, { wishes, released }, this.dependencies.clock.now())) {
          await this.replace({ ...this.index, holds });
        } else {
          this.index = { ...this.index, holds };
        }
        await this.dropLeaving(released);
      }
      return answer();
    });
  }

  async retainHolders(
    holders: ReadonlySet<string>,
    concerns: (holder: string) => boolean = () => true,
  ): Promise<void> {
    const stays = (holder: string): boolean => holders.has(holder) || !concerns(holder);
    await this.changes.run(async () => {
      const gone = Object.entries(this.index.holds).filter(([holder]) => !stays(holder));
      if (gone.length === 0) {
        return;
      }
      const holds = Object.fromEntries(Object.entries(this.index.holds).filter(([holder]) => stays(holder)));
      await this.replace({ ...this.index, holds });
      await this.dropLeaving(gone.map(([, id]) => id));
    });
  }

  async tag(source: string, target: string, isCopy = false): Promise<void> {
    const reference = parseReference(target);
    if (reference.digest !== '') {
      throw invalidReference(target, 'a tag cannot be a digest');
    }
    await this.changes.run(async () => {
      const { id } = this.mustLookUp(source);
      await this.replace(
        withNames(this.index, id, [reference], { at: this.dependencies.clock.now(), isCopy }),
      );
    });
  }

  /** Adds the digest that an image has at a registry. Does nothing if the image was removed meanwhile. */
  async addDigest(id: string, name: Reference): Promise<void> {
    await this.changes.run(async () => {
      if (this.index.images[id] !== undefined) {
        await this.replace({ ...this.index, digests: { ...this.index.digests, [fullName(name)]: id } });
      }
    });
  }

  /** @throws SkeinError `image-not-found`, `image-in-use` */
  async remove(text: string, options: RemovalOptions) {
    return this.changes.run(async () => {
      const found = this.mustLookUp(text);
      const names = namesToRemove(this.index, found, options);
      await this.dropNames(new Set(names));
      return { untagged: names.map(familiar), deleted: await this.dropUnnamed(found.id) };
    });
  }

  /** Removes the chosen images that no container needs, with all their names. */
  async prune(isChosen: (image: LocalImage) => boolean) {
    return this.changes.run(async () => {
      const held = sparedImages(this.index);
      const chosen = this.list().filter((image) => !held.has(image.id) && isChosen(image));
      const ids = new Set(chosen.map(({ id }) => id));
      const [going, staying] = [true, false].map((goes) =>
        Object.values(this.index.images).filter(({ id }) => ids.has(id) === goes),
      );
      const reclaimedBytes = await ownSize(going ?? [], staying ?? [], this.sizeSources);
      const names = chosen
        .map(({ id }) => namesOf(this.index, id))
        .flatMap(({ tags, digests }) => [...tags, ...digests]);
      await this.dropNames(new Set(names));
      await this.deleteImages(ids);
      return { untagged: names.map(familiar), deleted: [...ids], reclaimedBytes };
    });
  }

  diskUsage(): Promise<DiskUsage> {
    return diskUsage(Object.values(this.index.images), this.sizeSources, cachedSteps(this.index));
  }

  async history(text: string): Promise<readonly HistoryStep[]> {
    const { id } = this.mustLookUp(text);
    return historyOf(this.describe(id), this.recordOf(id), this.content);
  }

  /** Removes an image whose config is lost. Its layers stay while a container holds them. */
  private async giveUp(id: string, error: SkeinError): Promise<void> {
    const { tags, digests } = namesOf(this.index, id);
    this.log.warn({ image: id, tags, error: error.message }, 'an image is lost: pull or load it again');
    // Otherwise the next pull would use the damaged config.
    await this.content.remove(id);
    await this.dropNames(new Set([...tags, ...digests]));
    await this.dropUnnamed(id);
  }

  private async dropNames(names: ReadonlySet<string>): Promise<void> {
    await this.replace({
      ...this.index,
      tags: without(this.index.tags, names),
      digests: without(this.index.digests, names),
    });
  }

  /** Deletes an image without names. If a container needs it, it is only marked. */
  private async dropUnnamed(id: string): Promise<string[]> {
    const names = namesOf(this.index, id);
    if (names.tags.length + names.digests.length > 0 || this.index.images[id] === undefined) {
      return [];
    }
    if (imagesInUse(this.index).has(id)) {
      await this.replace({ ...this.index, leaving: [...new Set([...this.index.leaving, id])] });
      return [];
    }
    await this.deleteImages(new Set([id]));
    return [id];
  }

  private async deleteImages(ids: ReadonlySet<string>): Promise<void> {
    await this.replace({
      ...this.index,
      images: Object.fromEntries(Object.entries(this.index.images).filter(([id]) => !ids.has(id))),
      holds: Object.fromEntries(Object.entries(this.index.holds).filter(([, id]) => !ids.has(id))),
      leaving: this.index.leaving.filter((id) => !ids.has(id)),
    });
    await this.sweep();
  }

  /** Deletes the marked ones among these images. */
  private async dropLeaving(released: readonly string[]): Promise<void> {
    for (const id of new Set(released)) {
      if (this.index.leaving.includes(id)) {
        await this.dropUnnamed(id);
      }
    }
  }

  private async sweep(): Promise<void> {
    this.isSweepDue = true;
    // An addition may need the parts. The last one sweeps.
    if (this.adding === 0) {
      await sweepParts(this.index, {
        content: this.content,
        layers: this.layers,
        layerSizes: this.layerSizes,
      });
      this.isSweepDue = false;
    }
  }

  private lookUp(text: string): FoundImage | undefined {
    const found = findImage(this.index, text);
    return found !== undefined && this.configs.has(found.id) ? found : undefined;
  }

  private mustLookUp(text: string): FoundImage {
    const found = this.lookUp(text);
    if (found === undefined) {
      throw imageNotFound(text);
    }
    return found;
  }

  private recordOf(id: string): ImageRecord {
    const record = this.index.images[id];
    assert(record !== undefined, `image ${id} is in the index`);
    return record;
  }

  private configOf(id: string): ParsedConfig {
    const config = this.configs.get(id);
    assert(config !== undefined, `the config of image ${id} was read`);
    return config;
  }

  private describe(id: string): LocalImage {
    return describeImage(this.recordOf(id), this.configOf(id), namesOf(this.index, id));
  }

  /** Readers see the change when it is on the disk, and all of it at once. */
  private async replace(changed: ImageIndex, added?: ArchivedParts): Promise<void> {
    const before = this.index;
    const index = withFreshNotes(before, changed, this.dependencies.clock.now());
    await this.file.write(index, added === undefined);
    this.index = index;
    if (added !== undefined) {
      this.configs.set(added.record.id, added.config);
    }
    if (before.images !== index.images || before.tags !== index.tags || before.digests !== index.digests) {
      for (const id of Object.keys(before.images).filter((one) => !(one in index.images))) {
        this.configs.delete(id);
      }
      this.dependencies.onChange?.();
    }
  }
}
