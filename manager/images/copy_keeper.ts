// The leader's loop that keeps each needed image without a registry on two nodes. It compares the catalog with the specs, and
// tells a node to fetch what has too few copies. It stores nothing, so a new leader simply looks again.
import { PassLoop } from '../../shared/async/pass_loop.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { nameOf } from '../../shared/doctor/cluster_checks.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { KeptImage } from '../../shared/model/image.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import { once } from '../../shared/once.ts';
import type { LoneImage, WantedImage } from '../../shared/protocol/images.ts';
import { beginningOf } from '../../shared/text.ts';
import type { Store, StoreEvent } from '../store/api.ts';
import type { CopyWork, ImageCatalog } from './catalog.ts';
import { bestTarget, isStaying, isUp, mayHold, shortList, takesCopies } from './copy_targets.ts';
import { loneByName, type NamedImage, namedImages, withoutTarget } from './uncopied_images.ts';
import { type WantedCopy, wantedCopies } from './wanted_copies.ts';

/** Changes share a pass. By then a new service has its tasks, whose nodes fetch the image anyway. */
const GATHER_MS = 200;
/** A pass looks at each wanted image, so many of them make passes rarer: one in two seconds at 10,000. */
const MS_PER_IMAGE = 0.2;
/** A new leader waits this long at most for the nodes to report their images. */
const SETTLE_MS = 10_000;
/** Copies on their way at one time. The rest of the relay stays free for tasks. */
const ORDERS_MAX = 4;
/** The node itself gives up a source that stalls. */
const ORDER_LIMIT_MS = 6 * 3_600_000;
/** The node's report of its new image follows its answer. */
const REPORT_LIMIT_MS = 10_000;
const REPORT_POLL_MS = 50;
/** Before a node that has failed gets the same order again. The pause doubles with each failure. */
const FIRST_PAUSE_MS = 10_000;
const LAST_PAUSE_MS = 10 * 60_000;
/** A copy that nothing hinders is overdue after this time. */
const OVERDUE_MS = 10 * 60_000;
/** So many fit into one message. */
const LISTED_MAX = 1_000;
/** Characters. The text is a node's. */
const OBSTACLE_MAX = 300;

export interface CopyKeeperDependencies {
  readonly store: Pick<Store, 'view' | 'watch'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly catalog: Pick<ImageCatalog, 'attach' | 'holdersOf' | 'imageOf' | 'loadOf' | 'isComplete'>;
  /** Resolves when the node has the image. */
  readonly order: (nodeId: Id, wanted: WantedImage, signal: AbortSignal) => Promise<unknown>;
}

interface Failure {
  readonly text: string;
  readonly count: number;
  readonly retryAt: number;
}

/** What this leader remembers of an image while it has too few copies. */
interface History {
  readonly since: number;
  readonly failures: Map<Id, Failure>;
}

/** An image with too few copies, in a cluster where a ready node lacks it. */
interface Shortage extends History {
  readonly wanted: WantedCopy;
  readonly image: KeptImage;
  /** Those that are up. */
  readonly holders: readonly Node[];
  /** Empty if no node may hold it. */
  readonly candidates: readonly Node[];
}

export class CopyKeeper implements Startable, CopyWork {
  private readonly dependencies: CopyKeeperDependencies;
  private readonly ending = new AbortController();
  private readonly loop: PassLoop;
  /** By the id of an image: the node that fetches it. */
  private readonly orders = new Map<string, Id>();
  /** By the key of an image. */
  private histories = new Map<string, History>();
  /** Undefined after a change. */
  private wanted: readonly WantedCopy[] | undefined;
  /** Undefined after a change. */
  private named: readonly NamedImage[] | undefined;
  private gapMs = GATHER_MS;
  private settledAt = 0;
  private timer: { readonly at: number; readonly handle: Timer } | undefined;
  private subscriptions: readonly (() => void)[] = [];

  constructor(dependencies: CopyKeeperDependencies) {
    const { clock, log } = dependencies;
    this.dependencies = dependencies;
    this.loop = new PassLoop(
      { clock, log, pass: async () => this.pass() },
      { gapMs: 0, retryMs: FIRST_PAUSE_MS },
    );
  }

  async start(): Promise<void> {
    const { store, clock, catalog } = this.dependencies;
    this.settledAt = clock.monotonic() + SETTLE_MS;
    this.subscriptions = [store.watch((event) => this.follow(event)), catalog.attach(this)];
    this.changed();
  }

  async stop(): Promise<void> {
    for (const unsubscribe of this.subscriptions) {
      unsubscribe();
    }
    this.ending.abort();
    this.timer?.handle.cancel();
    await this.loop.stop();
  }

  changed(): void {
    this.passAt(this.dependencies.clock.monotonic() + this.gapMs);
  }

  isOrdered(nodeId: Id, imageId: string): boolean {
    return this.orders.get(imageId) === nodeId;
  }

  loneImages(): readonly LoneImage[] {
    const now = this.dependencies.clock.monotonic();
    const lone = new Map<string, LoneImage>();
    for (const shortage of this.shortages()) {
      const { wanted, image, holders, candidates, since } = shortage;
      const [holder, other] = holders;
      if (holder !== undefined && other === undefined && !lone.has(image.id) && lone.size < LISTED_MAX) {
        lone.set(image.id, {
          name: wanted.title,
          service: wanted.serviceName,
          hostname: nameOf(holder),
          obstacle: obstacleOf(shortage) || (now - since < OVERDUE_MS ? '' : 'Its copy takes very long.'),
          ...(candidates.length === 0 && withoutTarget(wanted.key)),
        });
      }
    }
    return [...lone.values(), ...this.loneByName()].slice(0, LISTED_MAX);
  }

  private loneByName(): readonly LoneImage[] {
    const { store, catalog } = this.dependencies;
    if (this.isSettling() || store.view.count('node') < 2) {
      return [];
    }
    this.named ??= namedImages(store.view);
    return this.named
      .map((named) => loneByName(store.view, named, catalog.holdersOf(named.key)))
      .filter((image) => image !== undefined);
  }

  private follow(event: StoreEvent): void {
    const touches = (table: string): boolean =>
      event.kind === 'restored' || event.commit.changes.some((change) => change.table === table);
    if (touches('service') || touches('config')) {
      this.wanted = undefined;
      this.named = undefined;
      this.changed();
    } else if (touches('node')) {
      this.changed();
    }
  }

  private passAt(at: number): void {
    const { clock } = this.dependencies;
    if (!this.ending.signal.aborted && at < (this.timer?.at ?? Infinity)) {
      this.timer?.handle.cancel();
      const handle = clock.after(at - clock.monotonic(), () => {
        this.timer = undefined;
        this.loop.wake();
      });
      this.timer = { at, handle };
    }
  }

  private pass(): void {
    const now = this.dependencies.clock.monotonic();
    if (this.isSettling()) {
      this.passAt(this.settledAt);
    }
    for (const shortage of this.shortages()) {
      if (
        shortage.candidates.length > 0 &&
        this.orders.size < ORDERS_MAX &&
        !this.orders.has(shortage.image.id)
      ) {
        this.serve(shortage, now);
      }
    }
  }

  private isSettling(): boolean {
    const { catalog, clock } = this.dependencies;
    return !catalog.isComplete && clock.monotonic() < this.settledAt;
  }

  private shortages(): readonly Shortage[] {
    const { store, catalog } = this.dependencies;
    if (this.isSettling() || store.view.count('node') < 2) {
      return [];
    }
    this.wanted ??= wantedCopies(store.view);
    this.gapMs = Math.max(GATHER_MS, this.wanted.length * MS_PER_IMAGE);
    const nodes = once(() => shortList(store.view.all('node'), (id) => catalog.loadOf(id)));
    const shortages = this.wanted
      .map((wanted) => this.shortageOf(wanted, nodes))
      .filter((shortage) => shortage !== undefined);
    this.histories = new Map(
      shortages
        .filter(({ candidates }) => candidates.length > 0)
        .map(({ wanted, since, failures }) => [wanted.key, { since, failures }]),
    );
    return shortages;
  }

  private shortageOf(wanted: WantedCopy, nodes: () => readonly Node[]): Shortage | undefined {
    const { store, catalog, clock } = this.dependencies;
    const kept = catalog.holdersOf(wanted.key);
    const holders: Node[] = [];
    let staying = 0;
    for (const [nodeId, { origin }] of kept) {
      const node = store.view.get('node', nodeId);
      staying += Number(isStaying(node));
      if (staying === 2 || (origin === 'pulled' && !wanted.isPinned)) {
        return undefined;
      }
      if (node !== undefined && isUp(node)) {
        holders.push(node);
      }
    }
    const image = holders.length === 0 ? undefined : catalog.imageOf(wanted.key);
    if (image === undefined) {
      return undefined;
    }
    const candidates = nodes().filter(
      (node) =>
        !kept.has(node.id) && mayHold(node, wanted.service) && (isStaying(node) || holders.length < 2),
    );
    const history = this.histories.get(wanted.key) ?? { since: clock.monotonic(), failures: new Map() };
    return nodes().some(({ id }) => !kept.has(id))
      ? { ...history, wanted, image, holders, candidates }
      : undefined;
  }

  private serve(shortage: Shortage, now: number): void {
    const { store, catalog } = this.dependencies;
    const { wanted, image, candidates, failures } = shortage;
    const able = candidates.filter(takesCopies);
    const untried = able.filter(({ id }) => !failures.has(id));
    const retryAt = ({ id }: Node): number => failures.get(id)?.retryAt ?? now;
    const ranTasks = once(
      () => new Set(store.view.tasksByService(wanted.service?.id ?? '').map(({ nodeId }) => nodeId)),
    );
    const target = bestTarget(
      untried.length > 0 ? untried : able.filter((node) => retryAt(node) <= now),
      image,
      (nodeId) =>
        catalog.holdersOf(image.id).has(nodeId) || (wanted.service !== undefined && ranTasks().has(nodeId)),
    );
    if (target === undefined) {
      this.passAt(Math.min(...able.map(retryAt)));
      return;
    }
    this.orders.set(image.id, target.id);
    this.copy(shortage, target)
      .catch((error: unknown) => this.noteFailure(shortage, target, error))
      .finally(() => {
        this.orders.delete(image.id);
        this.changed();
      });
  }

  private async copy({ wanted, image }: Shortage, target: Node): Promise<void> {
    const { clock, catalog, order } = this.dependencies;
    const { signal } = this.ending;
    await withTimeLimit({ clock, limitMs: ORDER_LIMIT_MS, signal }, (limited) =>
      order(target.id, { name: wanted.name, pinnedId: image.id }, limited),
    );
    const late = () => new Error('it has not reported its copy');
    await withTimeLimit({ clock, limitMs: REPORT_LIMIT_MS, signal, late }, async (limited) => {
      while (!catalog.holdersOf(wanted.key).has(target.id)) {
        await clock.sleep(REPORT_POLL_MS, limited);
      }
    });
  }

  private noteFailure({ wanted, failures }: Shortage, target: Node, error: unknown): void {
    const { clock, log } = this.dependencies;
    if (this.ending.signal.aborted) {
      return;
    }
    const count = failures.get(target.id)?.count ?? 0;
    const text = beginningOf(errorMessage(error), OBSTACLE_MAX);
    const retryAt = clock.monotonic() + Math.min(LAST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** count);
    failures.set(target.id, { text, count: count + 1, retryAt });
    log.info({ image: wanted.title, node: nameOf(target), error: text }, 'a node took no copy of an image');
  }
}

/** Empty while a node is left that has not failed. */
function obstacleOf({ candidates, failures }: Shortage): string {
  const texts = candidates.map((node) => {
    const reason = takesCopies(node) ? failures.get(node.id)?.text : 'it runs an earlier release';
    return reason === undefined ? '' : `${nameOf(node)} takes no copy: ${reason}`;
  });
  return texts.includes('') ? '' : (texts[0] ?? '');
}
