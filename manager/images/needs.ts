// Finds the images that services need: those of their specs, of the specs that they could roll back to, and of their living
// tasks and of their stack's releases. Each node may ask once a minute, so an answer must not read the tasks.
import { RELEASE_IMAGES_LABEL } from '../../shared/api/stack_history.ts';
import { inSlices, visited } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import { imagesOf } from '../../shared/container/shipped_images.ts';
import { fullName, isImageId, parseNameIfValid, withDefaultTag } from '../../shared/image_reference.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { KeptImage } from '../../shared/model/image.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type ContainerTask, isContainerTask, isTerminal, type Task } from '../../shared/model/task.ts';
import type { ReadView, Store, StoreChange } from '../store/api.ts';

/** What the image of a spec is found by: a digest or id (`sha256:…`), or a full name with a tag. */
export function keyOf(image: string): string {
  if (isImageId(image)) {
    return image.startsWith('sha256:') ? image : `sha256:${image}`;
  }
  const name = parseNameIfValid(image);
  return name === undefined ? '' : name.digest || fullName(withDefaultTag(name));
}

export function isLiving(task: Task): task is ContainerTask {
  return isContainerTask(task) && !isTerminal(task.status.state);
}

type Image = Pick<ContainerSpec, 'image' | 'imagePin'>;

interface Use {
  readonly image: Image;
  tasks: number;
}

/** The images that no registry has, of all releases that are listed. */
export function* releaseImages(
  view: ReadView,
): Generator<{ readonly service: string; readonly image: string }> {
  for (const { spec } of view.all('config')) {
    for (const line of spec.labels[RELEASE_IMAGES_LABEL]?.split('\n') ?? []) {
      const [service = '', image = ''] = line.split(' ');
      yield { service, image };
    }
  }
}

/**
 * Names a service which needs the image. Empty: none does.
 * @param isScarce whether this is one of the two copies that the cluster keeps under that key
 */
export type NeedOf = (
  image: KeptImage,
  isScarce: (key: string) => boolean,
) => { readonly service: string; readonly isPinned: boolean };

/** Reads all tasks once, and then follows the commits. */
export class ImageNeeds {
  private readonly store: Pick<Store, 'view'>;
  /** For each service, its living tasks by their image. A count may be negative until all tasks are read. */
  private readonly uses = new Map<Id, Map<string, Use>>();
  private readonly isRead: Promise<void>;
  /** Undefined after a change. */
  private needOf: NeedOf | undefined;

  /** The owner passes every later change to `follow`. */
  constructor({ store, clock }: { readonly store: Pick<Store, 'view' | 'scan'>; readonly clock: Clock }) {
    this.store = store;
    this.isRead = inSlices(
      clock,
      visited(store.scan('task', {}), (task) => this.count(task, 1)),
    );
  }

  follow(change: StoreChange): void {
    if (change.table === 'service' || (change.table === 'config' && change.action !== 'update')) {
      this.needOf = undefined;
    } else if (change.table === 'task') {
      this.count(change.object, change.action === 'remove' ? -1 : 1);
      if (change.action === 'update') {
        this.count(change.previous, -1);
      }
    }
  }

  async current(): Promise<NeedOf> {
    await this.isRead;
    this.needOf ??= needsAmong(this.needed(), this.ofReleases());
    return this.needOf;
  }

  private count(task: Task, by: 1 | -1): void {
    if (!isLiving(task)) {
      return;
    }
    const image = task.spec.container;
    const key = image.imagePin === undefined ? image.image : `pin ${image.imagePin.id}`;
    const ofService = this.uses.get(task.serviceId) ?? new Map<string, Use>();
    const use = ofService.get(key) ?? { image, tasks: 0 };
    if (use.tasks === 0 || use.tasks + by === 0) {
      this.needOf = undefined;
    }
    use.tasks += by;
    if (use.tasks === 0) {
      ofService.delete(key);
    } else {
      ofService.set(key, use);
    }
    if (ofService.size === 0) {
      this.uses.delete(task.serviceId);
    } else {
      this.uses.set(task.serviceId, ofService);
    }
  }

  /** Services by the key of an image. */
  private ofReleases(): ReadonlyMap<string, string> {
    return new Map(
      Array.from(releaseImages(this.store.view), ({ service, image }) => [keyOf(image), service]),
    );
  }

  private *needed(): Generator<readonly [image: Image, service: string]> {
    for (const { id, spec, previousSpec } of this.store.view.all('service')) {
      for (const image of [spec, previousSpec ?? spec].flatMap(({ task }) => imagesOf(task.container))) {
        yield [image, spec.name];
      }
      for (const { image } of this.uses.get(id)?.values() ?? []) {
        yield [image, spec.name];
      }
    }
  }
}

function needsAmong(
  needed: Iterable<readonly [image: Image, service: string]>,
  ofReleases: ReadonlyMap<string, string>,
): NeedOf {
  const pins = new Set<string>();
  const needs = new Map<string, string>();
  const seen = new Set<string>();
  for (const [{ image, imagePin }, service] of needed) {
    if (imagePin !== undefined) {
      pins.add(imagePin.id);
      needs.set(imagePin.id, service);
    } else if (!seen.has(image)) {
      seen.add(image);
      needs.set(keyOf(image), service);
    }
  }
  return ({ id, names, origin }, isScarce) => ({
    isPinned: pins.has(id),
    service:
      [id, ...names.map(({ name }) => name.slice(name.indexOf('@') + 1))]
        .map((key) => {
          // Two copies are enough for a release.
          const isKept = ofReleases.has(key) && (origin === 'made' || isScarce(key));
          return needs.get(key) ?? (isKept ? ofReleases.get(key) : undefined);
        })
        .find((service) => service !== undefined) ?? '',
  });
}
