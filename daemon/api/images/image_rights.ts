// What one request of a grant without all rights may do with images: which it may read or run, and which names it may give.
// An image is closed if a name of it is another stack's. So its id, or a second name, opens nothing.
import type { AllowanceKind } from '../../../shared/access/allowances.ts';
import { needsAllowance } from '../../../shared/access/errors.ts';
import {
  isSameThing,
  looksOwned,
  type NameOwner,
  ownerOfName,
  repositoryName,
} from '../../../shared/access/image_names.ts';
import { shippedImageOf } from '../../../shared/container/shipped_images.ts';
import { SkeinError } from '../../../shared/errors.ts';
import {
  familiarName,
  fullName,
  isRepository,
  parseName,
  parseNameIfValid,
  type Reference,
  withDefaultTag,
} from '../../../shared/image_reference.ts';
import { coversStack, type Grant } from '../../../shared/model/access.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { versionsOf } from '../../../shared/model/rollout.ts';
import { once } from '../../../shared/once.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { ImageStore, LocalImage } from '../../../worker/image/api.ts';
import type { ClusterImages } from '../../../worker/image/cluster/cluster_images.ts';
import { ownCall } from '../../../worker/image/cluster/leader_link.ts';
import { isLocal, parsePlatform } from '../../../worker/image/platform.ts';
import type { AccessBook } from '../../access/access_book.ts';
import type { ClusterBackend } from '../backend.ts';
import { allServices } from '../swarm/paged_lists.ts';

export interface ImageRightsBackend extends ClusterBackend {
  readonly accessBook: AccessBook;
  readonly images: ImageStore;
  readonly clusterImages: ClusterImages;
}

/** A node takes such a name for an id, if no image has the name. */
const LIKE_ID = /^(?:sha256:)?[0-9a-f]{4,64}$/;
const RIGHTS = Symbol('image rights');

export class ImageRights {
  private readonly backend: ImageRightsBackend;
  readonly grant: Grant;
  private readonly signal: AbortSignal;
  private readonly services = once(() =>
    allServices(
      this.backend.node.control(),
      { filters: {}, status: false },
      ownCall(this.signal),
      ({ service: { id, spec } }) => ({
        id,
        name: spec.name,
        stack: spec.labels[STACK_LABEL] ?? '',
        images: namesIn(spec.task.container).flatMap((one) => parseNameIfValid(one) ?? []),
      }),
    ),
  );

  constructor(backend: ImageRightsBackend, grant: Grant, signal: AbortSignal) {
    this.backend = backend;
    this.grant = grant;
    this.signal = signal;
  }

  /** To read, run or build on. A name without a tag stands for all its tags too. @throws SkeinError `denied` */
  async checkUse(reference: string): Promise<void> {
    const { images, accessBook } = this.backend;
    const name = parseNameIfValid(reference);
    await this.checkName(reference);
    const ofRepository = (image: LocalImage) =>
      name !== undefined &&
      isRepository(name) &&
      image.repoTags.some((tag) => repositoryName(parseName(tag)) === repositoryName(name));
    const found = [images.find(reference), name?.digest ? images.find(name.digest) : undefined];
    for (const image of new Set([...found, ...images.list().filter(ofRepository)])) {
      if (image !== undefined && !accessBook.madeImages.has(this.grant.id, image.id)) {
        await this.checkImage(image);
      }
    }
  }

  /** For a plan, whose images need not exist yet. @throws SkeinError `denied` */
  async checkName(reference: string): Promise<void> {
    const name = parseNameIfValid(reference);
    if (name !== undefined) {
      this.refuseForeign(name, await this.ownerOf(name));
    }
  }

  /** To give the name to an image, or to take it away. @throws SkeinError `denied` */
  async checkNaming(text: string): Promise<void> {
    const name = withDefaultTag(parseName(text));
    const owner = await this.ownerOf(name);
    this.refuseForeign(name, owner, 'image');
    if (owner.kind !== 'own') {
      throw this.needsName(name, `other stacks share the image name ${repositoryName(name)}`, 'image');
    }
    const isSame = (used: Reference) => fullName({ ...withDefaultTag(used), digest: '' }) === fullName(name);
    const user = (await this.services()).find(
      ({ stack, images }) => !coversStack(this.grant.spec, stack) && images.some(isSame),
    );
    if (user !== undefined) {
      throw this.closed(`service ${user.name} runs the image ${familiarName(name)}`);
    }
  }

  /** An image may have names of several stacks, so only a name can be removed. @throws SkeinError `denied` */
  async checkRemoval(reference: string): Promise<void> {
    this.refuseId(reference);
    await this.checkNaming(reference);
  }

  /** A pull moves the name on this manager, and the cluster believes a manager. @throws SkeinError `denied` */
  async checkPull(text: string, platform: string): Promise<void> {
    const name = parseName(text);
    this.refuseForeign(name, await this.ownerOf(name));
    const isMadeHere = this.backend.clusterImages.inventory.tagged(text)?.origin === 'made';
    if (isMadeHere || !isOwnPlatform(platform)) {
      await this.checkNaming(text);
    }
  }

  /** Other nodes have other images than this one, so an id must not slip through to them. @throws SkeinError `denied` */
  async checkContainer(container: ContainerSpec, before: ContainerSpec | undefined): Promise<void> {
    const known = new Set(before === undefined ? [] : namesIn(before));
    for (const reference of namesIn(container).filter((one) => !known.has(one))) {
      this.refuseId(reference);
      const name = parseName(reference);
      if (await this.isOwnWithItsId(name)) {
        continue;
      }
      await this.checkUse(reference);
      if (name.digest !== '' && this.backend.images.find(name.digest) === undefined) {
        await this.checkIdElsewhere(name);
      }
    }
  }

  /** The grant may use the image that it has made, although that has no name yet. */
  noteMade(imageId: string): void {
    this.backend.accessBook.madeImages.add(this.grant.id, imageId);
  }

  /** Only the node that has made such an image has its name. Here it may be a copy without one. */
  private async isOwnWithItsId(name: Reference): Promise<boolean> {
    return name.digest !== '' && (await this.ownerOf(name)).kind === 'own' && (await this.hasThatId(name));
  }

  private async hasThatId(name: Reference): Promise<boolean> {
    const { pinner } = this.backend.clusterImages;
    const { claims } = await pinner.claims(familiarName({ ...name, digest: '' }), this.signal);
    return claims.some(({ pin }) => pin.id === name.digest);
  }

  /** `service rollback --to` gives the grant such an image too. A list of services lacks their history. */
  private async isInOwnHistory(imageId: string): Promise<boolean> {
    const control = this.backend.node.control();
    const own = (await this.services()).filter(({ stack }) => coversStack(this.grant.spec, stack));
    for (const { id } of own) {
      const service = await control
        .getService({ ref: id, insertDefaults: false }, ownCall(this.signal))
        .catch((error: unknown) => {
          if (!(error instanceof SkeinError && error.kind === 'not-found')) {
            throw error;
          }
        });
      if (service && versionsOf(service).some(({ task }) => idOf(task.container) === imageId)) {
        return true;
      }
    }
    return false;
  }

  private async checkIdElsewhere(name: Reference): Promise<void> {
    const asked = { id: name.digest, likeness: '', architecture: '', origin: 'made', names: [] } as const;
    const verdicts = await this.backend.clusterImages.leader.review([asked], this.signal);
    if (
      verdicts.get(name.digest)?.isElsewhere === true &&
      !(await this.hasThatId(name)) &&
      !(await this.isInOwnHistory(name.digest))
    ) {
      throw this.closed(`${name.digest} is the id of an image with another name`);
    }
  }

  private async checkImage({ id, repoTags, repoDigests }: LocalImage): Promise<void> {
    const names = [...repoTags, ...repoDigests].map(parseName);
    const owners = await Promise.all(names.map((name) => this.ownerOf(name)));
    if (names.length === 0 && !(await this.isInOwnHistory(id))) {
      throw this.closed(`image ${id} has no name, so it may be another stack's. Only an admin can use it`);
    }
    // Its registry would give it to others too. And so a further name closes no public image for everybody else.
    const isPulled =
      repoDigests.length > 0 && owners.slice(repoTags.length).some(({ kind }) => kind === 'shared');
    if (!isPulled && !owners.some(({ kind }) => kind === 'own' || kind === 'lent')) {
      for (const [at, name] of names.entries()) {
        this.refuseForeign(name, owners[at]);
      }
    }
  }

  private async ownerOf(name: Reference): Promise<NameOwner> {
    const services = (looksOwned(name) ? await this.services() : []).filter(({ stack }) => stack !== '');
    const users = services.filter(({ images }) => images.some((used) => isSameThing(used, name)));
    return ownerOfName(name, {
      grant: this.grant.spec,
      allowances: this.backend.accessBook.allowances,
      stacks: [...new Set(services.map(({ stack }) => stack))],
      users: users.map(({ stack }) => stack),
    });
  }

  private refuseId(reference: string): void {
    if (LIKE_ID.test(reference)) {
      throw this.closed(`${reference} may be the id of another stack's image: give the image's name`);
    }
  }

  private refuseForeign(
    name: Reference,
    owner: NameOwner | undefined,
    kind: AllowanceKind = 'image-ro',
  ): void {
    if (owner?.kind === 'foreign') {
      const stack = owner.stack === '' ? 'another stack' : `stack ${owner.stack}`;
      throw this.needsName(name, `${stack} has the image name ${repositoryName(name)}`, kind);
    }
  }

  private needsName(name: Reference, what: string, kind: AllowanceKind): SkeinError {
    const { spec } = this.grant;
    return needsAllowance(spec, what, {
      stack: spec.stacks[0] ?? '',
      kind,
      value: repositoryName(name),
    });
  }

  private closed(reason: string): SkeinError {
    const { name, stacks } = this.grant.spec;
    return new SkeinError('denied', 'outside-stacks', `${reason}. ${name} has only ${stacks.join(', ')}`);
  }
}

/** Undefined for a call with all rights. @throws SkeinError `grant-ended` */
export function imageRights(backend: ImageRightsBackend, context: CallContext): ImageRights | undefined {
  const { peer, signal } = context;
  if (peer.kind !== 'local' || peer.grantId === undefined) {
    return undefined;
  }
  // A rollout asks once for each of its services, and each new object would read the list of all services.
  const rights: ImageRights =
    Reflect.get(context, RIGHTS) ?? new ImageRights(backend, backend.accessBook.byId(peer.grantId), signal);
  Reflect.set(context, RIGHTS, rights);
  return rights;
}

function isOwnPlatform(platform: string): boolean {
  return platform === '' || isLocal(parsePlatform(platform));
}

function idOf({ image, imagePin }: ContainerSpec): string | undefined {
  return imagePin?.id ?? parseNameIfValid(image)?.digest;
}

function namesIn({ image, mounts }: ContainerSpec): readonly string[] {
  return [image, ...mounts.flatMap((mount) => shippedImageOf(mount)?.image ?? [])];
}
