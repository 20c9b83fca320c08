// The leader's memory of which node keeps which image. Nothing of it enters Raft: every node tells a new leader again. A node's
// word is only a hint where to ask, because the node that fetches checks every byte.
import { isDeployedName } from '../../shared/api/deployed_images.ts';
import { imagesOf } from '../../shared/container/shipped_images.ts';
import type { Clock } from '../../shared/clock.ts';
import { hasFeature, upgradeProblem } from '../../shared/model/features.ts';
import { type ImagePin, type KeptImage, pinOf } from '../../shared/model/image.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import type {
  ImageCatalogService,
  ImageClaim,
  ImageClaims,
  ImageLocation,
  ImageSource,
  ImageVerdict,
  KeptImages,
  LoneImage,
  WantedImage,
} from '../../shared/protocol/images.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { type Random, randomInt } from '../../shared/random.ts';
import type { Store, StoreChange } from '../store/api.ts';
import { isStaying, isUp } from './copy_targets.ts';
import { imageNotYours } from './errors.ts';
import { GrantedRemovals } from './granted_removals.ts';
import { containersOnMirror } from './mirror_images.ts';
import { ImageNeeds, isLiving, keyOf } from './needs.ts';

/** Nodes that one answer offers. They are drawn by chance, so nodes that got an image help to spread it. */
const SOURCES_MAX = 4;

export interface ImageCatalogDependencies {
  readonly store: Pick<Store, 'view' | 'scan' | 'watch'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly selfId: () => Id;
}

/** The leader's loop that makes second copies. */
export interface CopyWork {
  /** A node has reported its images. */
  changed(): void;
  isOrdered(nodeId: Id, imageId: string): boolean;
  loneImages(): readonly LoneImage[];
}

const NO_HOLDERS: ReadonlyMap<Id, KeptImage> = new Map();

interface NodeFacts {
  /** The nodes that are up and share images, but have not reported yet. */
  readonly unreported: Set<Id>;
  /** The nodes whose release shares no images. */
  readonly earlier: Map<Id, Node>;
}

export class ImageCatalog implements ImageCatalogService {
  private readonly dependencies: ImageCatalogDependencies;
  /** For each node that has reported, its keys in `keepers`. */
  private readonly reported = new Map<Id, readonly string[]>();
  /** By an image's id, and by each of its names: the nodes that keep it. */
  private readonly keepers = new Map<string, Map<Id, KeptImage>>();
  private readonly removals: GrantedRemovals;
  /** Every new service and every fetch asks for these. Undefined until the first one does. */
  private nodeFacts: NodeFacts | undefined;
  /** Undefined until the first review. */
  private needs: ImageNeeds | undefined;
  private copyWork: CopyWork | undefined;

  constructor(dependencies: ImageCatalogDependencies) {
    this.dependencies = dependencies;
    this.removals = new GrantedRemovals(dependencies);
    dependencies.store.watch((event) => {
      if (event.kind === 'restored') {
        this.nodeFacts = undefined;
        this.needs = undefined;
        return;
      }
      for (const change of event.commit.changes) {
        if (change.table === 'node') {
          this.followNode(change);
        }
        this.needs?.follow(change);
      }
    });
  }

  /** For a change of the leader. */
  clear(): void {
    this.reported.clear();
    this.keepers.clear();
    this.nodeFacts = undefined;
    this.needs = undefined;
  }

  /** @returns a function that ends this */
  attach(work: CopyWork): () => void {
    this.copyWork = work;
    return () => {
      this.copyWork = this.copyWork === work ? undefined : this.copyWork;
    };
  }

  async report({ images }: KeptImages, context: CallContext): Promise<void> {
    const nodeId = callerOf(context);
    const { view } = this.dependencies.store;
    this.forget(nodeId);
    if (this.reported.size >= view.count('node')) {
      for (const removed of [...this.reported.keys()].filter((id) => view.get('node', id) === undefined)) {
        this.forget(removed);
        this.removals.settle(removed, () => false);
      }
    }
    const keys: string[] = [];
    for (const image of images) {
      for (const key of [image.id, ...image.names.map(({ name }) => name)]) {
        this.keepers.set(key, (this.keepers.get(key) ?? new Map()).set(nodeId, image));
        keys.push(key);
      }
    }
    this.reported.set(nodeId, keys);
    this.removals.settle(nodeId, (id) => this.holdersOf(id).has(nodeId));
    this.nodeFacts?.unreported.delete(nodeId);
    this.copyWork?.changed();
  }

  /** Nothing waits between a verdict and its grant, so the leader grants one removal at a time. */
  async review(
    { images, isRemoving = false }: KeptImages,
    context: CallContext,
  ): Promise<readonly ImageVerdict[]> {
    const nodeId = callerOf(context);
    this.needs ??= new ImageNeeds(this.dependencies);
    const needOf = await this.needs.current();
    const { view } = this.dependencies.store;
    const isOther = (id: Id): boolean => id !== nodeId && isUp(view.get('node', id));
    return images.map((image) => {
      let isSurplusOfRelease = false;
      const need = needOf(image, (key) => {
        const isKept = this.isAmongFirstTwo(key, nodeId);
        isSurplusOfRelease ||= !isKept;
        return isKept;
      });
      // Thousands of nodes may have what a registry has, and their copies do not matter.
      const matters = image.origin !== 'pulled' || need.isPinned;
      const isScarce = matters && need.service !== '' && this.isScarce(image.id, nodeId);
      // Prunes and the disk policy remove only what has no service in its verdict.
      const mayGo = need.service === '' ? isSurplusOfRelease : isRemoving && !isScarce;
      if (matters && mayGo && this.holdersOf(image.id).has(nodeId)) {
        this.removals.add(nodeId, image.id);
      }
      return {
        id: image.id,
        ...need,
        isElsewhere: matters && this.isKept(image.id, isOther),
        isMadeElsewhere:
          matters && this.isKept(image.id, (id, { origin }) => origin === 'made' && isOther(id)),
        isScarce,
      };
    });
  }

  async locate(wanted: WantedImage, context: CallContext): Promise<ImageLocation> {
    const nodeId = callerOf(context);
    const { view } = this.dependencies.store;
    const id = this.copyWork?.isOrdered(nodeId, wanted.pinnedId)
      ? wanted.pinnedId
      : this.idForTask(nodeId, wanted);
    const relays = view.managers().filter((node) => isSource(node) && node.managerStatus !== undefined);
    const keepers = this.drawn([...(this.keepers.get(id)?.keys() ?? [])], (one) =>
      one === nodeId ? undefined : view.get('node', one),
    );
    return {
      id,
      sources: keepers.map((node) => this.source(node, nodeId, relays)),
      isComplete: this.isComplete,
    };
  }

  async find({ name }: { readonly name: string }): Promise<ImageClaims> {
    const problem = upgradeProblem(
      this.facts().earlier.values(),
      'image-sharing',
      'running one version of it everywhere',
    );
    const silent = this.managers().find(({ id }) => !this.reported.has(id));
    const made = [...this.holdersOf(name).keys()].flatMap((nodeId) => this.claimOf(name, nodeId));
    const all = made.length > 0 ? made : this.claimsOfCopies(name);
    // Thousands of workers may have pulled it, and one of them says as much as all.
    const puller = all.find((claim) => claim.isPulled && !claim.isManager);
    const claims = all.filter((claim) => claim === puller || !claim.isPulled || claim.isManager);
    return {
      claims,
      silentManager: silent === undefined ? '' : hostnameOf(silent),
      upgradeProblem: problem ?? '',
      keepsOwnImages: this.managers().every((node) => hasFeature(node, 'image-copies')),
    };
  }

  async listLone(): Promise<readonly LoneImage[]> {
    return this.copyWork?.loneImages() ?? [];
  }

  /** @param key an image's id, or a full name. The nodes may be down or removed. */
  holdersOf(key: string): ReadonlyMap<Id, KeptImage> {
    return this.keepers.get(key) ?? NO_HOLDERS;
  }

  /** The image with this id or name, on a node that is up. A manager's word comes first. */
  imageOf(key: string): KeptImage | undefined {
    const { view } = this.dependencies.store;
    const holders = this.holdersOf(key);
    const nodeIds = [...this.managers().map(({ id }) => id), ...holders.keys()];
    return holders.get(nodeIds.find((id) => holders.has(id) && isUp(view.get('node', id))) ?? '');
  }

  /** Grows with the number of the node's images. */
  loadOf(nodeId: Id): number {
    return this.reported.get(nodeId)?.length ?? 0;
  }

  /** False while nodes that are up have not told this leader of their images. */
  get isComplete(): boolean {
    return this.facts().unreported.size === 0;
  }

  /** Each image of each node. */
  copies(): readonly { readonly nodeId: Id; readonly image: KeptImage }[] {
    return [...this.keepers]
      .filter(([key]) => key.startsWith('sha256:'))
      .flatMap(([, nodes]) => Array.from(nodes, ([nodeId, image]) => ({ nodeId, image })));
  }

  private facts(): NodeFacts {
    if (this.nodeFacts === undefined) {
      this.nodeFacts = { unreported: new Set(), earlier: new Map() };
      for (const node of this.dependencies.store.view.all('node')) {
        this.noteNode(node);
      }
    }
    return this.nodeFacts;
  }

  private followNode({ action, object }: StoreChange & { readonly table: 'node' }): void {
    this.nodeFacts?.unreported.delete(object.id);
    this.nodeFacts?.earlier.delete(object.id);
    if (action !== 'remove') {
      this.noteNode(object);
    }
  }

  private noteNode(node: Node): void {
    // A node that has just joined has not described itself yet.
    if (this.nodeFacts === undefined || node.description === undefined) {
      return;
    }
    if (!sharesImages(node)) {
      this.nodeFacts.earlier.set(node.id, node);
    } else if (isUp(node) && !this.reported.has(node.id)) {
      this.nodeFacts.unreported.add(node.id);
    }
  }

  private managers(): readonly Node[] {
    return this.dependencies.store.view
      .managers()
      .filter((node) => node.description !== undefined && isManager(node));
  }

  /** @throws SkeinError `image-not-yours` */
  private idForTask(nodeId: Id, { name, pinnedId }: WantedImage): string {
    const { view } = this.dependencies.store;
    const own = view
      .tasksByNode(nodeId)
      .filter(isLiving)
      .map((task) => task.spec.container);
    // The second node of a mirror must be ready to run those tasks.
    const mirrored = [...view.all('mirror')]
      .filter(({ mirror }) => mirror?.nodeId === nodeId)
      .flatMap((record) => containersOnMirror(view, record));
    const spec = [...own, ...mirrored]
      .flatMap(imagesOf)
      .find(({ image, imagePin }) => image === name && (imagePin?.id ?? '') === pinnedId);
    if (spec === undefined) {
      throw imageNotYours();
    }
    return this.idOf(keyOf(name), spec.imagePin);
  }

  /** Only a manager's word counts here, because no user sees this choice. */
  private idOf(key: string, pin: ImagePin | undefined): string {
    const isNodeUp = (id: Id): boolean => isUp(this.dependencies.store.view.get('node', id));
    const made = this.managers()
      .flatMap(({ id }) => this.claimOf(key, id))
      .filter((claim) => !claim.isPulled)
      .map((claim) => claim.pin);
    if (pin === undefined) {
      return key.startsWith('sha256:')
        ? key
        : (made.sort((one, other) => other.namedAt - one.namedAt)[0]?.id ?? '');
    }
    return this.isKept(pin.id, isNodeUp)
      ? pin.id
      : (made.find(({ likeness, nodeId }) => likeness === pin.likeness && isNodeUp(nodeId)) ?? pin).id;
  }

  private isKept(id: string, counts: (nodeId: Id, image: KeptImage) => boolean): boolean {
    for (const [nodeId, image] of this.keepers.get(id) ?? []) {
      if (counts(nodeId, image)) {
        return true;
      }
    }
    return false;
  }

  /** True unless two of the holders that count stay. It stops at the second, because thousands may have the image. */
  private lacksTwo(key: string, counts: (nodeId: Id, image: KeptImage) => boolean): boolean {
    const { view } = this.dependencies.store;
    let found = 0;
    return !this.isKept(key, (nodeId, image) => {
      const stays = isStaying(view.get('node', nodeId)) && !this.removals.has(nodeId, image.id);
      found += Number(stays && counts(nodeId, image));
      return found === 2;
    });
  }

  private isScarce(id: string, nodeId: Id): boolean {
    return this.lacksTwo(id, (other) => other !== nodeId);
  }

  /** All nodes get the same order of the holders, so those that prune at the same time leave two copies. */
  private isAmongFirstTwo(key: string, nodeId: Id): boolean {
    const isOwnStaying = isStaying(this.dependencies.store.view.get('node', nodeId));
    return this.lacksTwo(
      key,
      (other, { origin }) => other !== nodeId && (!isOwnStaying || origin === 'made' || other < nodeId),
    );
  }

  /** Copies speak for a maker that is gone, but only of an id or a name that cannot move. */
  private claimsOfCopies(name: string): readonly ImageClaim[] {
    const { view } = this.dependencies.store;
    const holders = name.startsWith('sha256:') || isDeployedName(name) ? this.holdersOf(name) : NO_HOLDERS;
    return [...holders].flatMap(([nodeId, image]) => {
      const node = view.get('node', nodeId);
      if (node === undefined || !isUp(node)) {
        return [];
      }
      const pin = pinOf(image, nodeId, 0);
      return [{ pin, hostname: hostnameOf(node), isManager: isManager(node), isPulled: false }];
    });
  }

  private claimOf(name: string, nodeId: Id): ImageClaim[] {
    const node = this.dependencies.store.view.get('node', nodeId);
    const image = this.keepers.get(name)?.get(nodeId);
    const named = image?.names.find((one) => one.name === name);
    if (node === undefined || image === undefined || named === undefined || named.origin === 'copied') {
      return [];
    }
    const pin = pinOf(image, nodeId, isManager(node) ? named.namedAt : 0);
    return [
      { pin, hostname: hostnameOf(node), isManager: isManager(node), isPulled: named.origin === 'pulled' },
    ];
  }

  /** A manager at either end relays itself, so the bytes cross the network once. Otherwise the leader is spared. */
  private source(keeper: Node, callerId: Id, managers: readonly Node[]): ImageSource {
    const selfId = this.dependencies.selfId();
    const followers = managers.filter(({ id }) => id !== selfId);
    // All workers reach a source through the same manager, so that they share its transfers.
    const relay =
      managers.find(({ id }) => id === keeper.id || id === callerId) ??
      followers[(keeper.overlayIndex ?? 0) % followers.length];
    const address = relay?.id === selfId ? undefined : relay?.managerStatus?.address;
    return { nodeId: keeper.id, hostname: hostnameOf(keeper), relay: address ?? '' };
  }

  /** Draws sources by chance, and removes the drawn ids from the array. */
  private drawn(ids: Id[], nodeOf: (nodeId: Id) => Node | undefined): Node[] {
    const nodes: Node[] = [];
    while (nodes.length < SOURCES_MAX && ids.length > 0) {
      const [id = ''] = ids.splice(randomInt(this.dependencies.random, 0, ids.length - 1), 1);
      const node = nodeOf(id);
      if (node !== undefined && isSource(node)) {
        nodes.push(node);
      }
    }
    return nodes;
  }

  private forget(nodeId: Id): void {
    for (const key of this.reported.get(nodeId) ?? []) {
      const nodes = this.keepers.get(key);
      if (nodes?.delete(nodeId) === true && nodes.size === 0) {
        this.keepers.delete(key);
      }
    }
    this.reported.delete(nodeId);
  }
}

export function callerOf({ peer }: CallContext): Id {
  if (peer.kind !== 'node') {
    throw imageNotYours();
  }
  return peer.nodeId;
}

function isManager(node: Node): boolean {
  return node.role === 'manager' && node.spec.desiredRole === 'manager';
}

function isSource(node: Node): boolean {
  return isUp(node) && sharesImages(node);
}

function sharesImages(node: Node): boolean {
  return upgradeProblem([node], 'image-sharing', '') === undefined;
}

function hostnameOf({ id, description }: Node): string {
  return description?.hostname ?? id;
}
