// Sends sessions their assignments, in slices. It knows which sessions have changes and which of them may wait, but not
// why they changed.
import type { Slice } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NetworkView } from '../../shared/model/view.ts';
import type { Store } from '../store/api.ts';
import type { Drains } from './drains.ts';
import { Marks } from './node_assignments.ts';
import type { Session } from './session.ts';
import type { Views } from './views.ts';

/**
 * Sessions that get new tasks in one round. On thousands of nodes, each task would travel in a message of its own. The
 * others keep their place and collect more tasks meanwhile. Stops, views and secrets do not wait for this.
 */
const STARTS_PER_ROUND = 64;

/**
 * Sessions that get a large message at a time. If thousands got a view together, each turn would write to all their sockets,
 * and heartbeats would wait for seconds.
 */
const LARGE_AT_ONCE = 32;
/** More than HTTP/2 sends without an answer of the node. */
const LARGE_BYTES = 64 * 1024;
/** A node that reads slowly gives its place up after this time, ms. */
const LARGE_LIMIT_MS = 1_000;

export interface AssignmentSenderDependencies {
  readonly clock: Clock;
  readonly store: Store;
  readonly views: Views;
  readonly drains: Drains;
}

export class AssignmentSender {
  private readonly dependencies: AssignmentSenderDependencies;
  /** Sessions with assignments to send. */
  private readonly dirty = new Set<Session>();
  /** Dirty sessions that must not wait, because they have a stop, a view, a secret or a config to send. */
  private readonly urgent = new Set<Session>();
  /** Sessions with a large message on its way, and when they lose their place, monotonic ms. */
  private readonly loaded = new Map<Session, number>();

  constructor(dependencies: AssignmentSenderDependencies) {
    this.dependencies = dependencies;
  }

  get hasWork(): boolean {
    return this.dirty.size > 0;
  }

  add(session: Session, mayWait: boolean): void {
    this.dirty.add(session);
    if (!mayWait) {
      this.urgent.add(session);
    }
  }

  remove(session: Session): void {
    this.dirty.delete(session);
    this.urgent.delete(session);
  }

  /** The sessions that are ready for a full set. */
  get newcomers(): ReadonlySet<Session> {
    return new Set([...this.dirty].filter(({ isReady, needsFull }) => isReady && needsFull));
  }

  /**
   * One round over the sessions that have changes.
   * @param newcomers as before the views were built. A full set for a later one could lack a view.
   * @returns true when sessions wait for the next round
   */
  async sendAll(newcomers: ReadonlySet<Session>, slice: Slice): Promise<boolean> {
    let starts = 0;
    let areLeft = false;
    this.freePlaces();
    for (const session of [...this.dirty]) {
      const mayWait = !this.urgent.has(session) && !session.needsFull;
      const before = session.sequence;
      if (!this.dirty.has(session) || !session.isReady) {
        continue;
      }
      if (
        (mayWait && starts >= STARTS_PER_ROUND) ||
        (session.needsFull && !newcomers.has(session)) ||
        (this.loaded.size >= LARGE_AT_ONCE && (session.needsFull || session.marks.views.size > 0)) ||
        this.awaitsView(session)
      ) {
        areLeft = true;
      } else if (this.send(session, slice)) {
        this.remove(session);
        starts += Number(mayWait && session.sequence > before);
        if (session.sequence > before && session.unsentBytes >= LARGE_BYTES) {
          this.loaded.set(session, this.dependencies.clock.monotonic() + LARGE_LIMIT_MS);
        }
      }
      if (slice.isOver) {
        await slice.next();
      }
    }
    return areLeft;
  }

  private freePlaces(): void {
    const now = this.dependencies.clock.monotonic();
    for (const [session, untilMs] of this.loaded) {
      if (session.unsentBytes === 0 || untilMs <= now) {
        this.loaded.delete(session);
      }
    }
  }

  /** A task that was placed between two slices must not arrive before its network. */
  private awaitsView({ nodeId, needsFull, marks }: Session): boolean {
    const { store, views } = this.dependencies;
    if (!views.isDirty) {
      return false;
    }
    const tasks = needsFull
      ? store.view.tasksByNode(nodeId)
      : [...marks.tasks].flatMap((id) => store.view.get('task', id) ?? []);
    return tasks.some((task) => views.isAwaitedBy(task));
  }

  private send(session: Session, slice: Slice): boolean {
    const { store, views, drains } = this.dependencies;
    const { nodeId, needsFull, takesRevisions } = session;
    const sources = {
      view: store.view,
      viewFor: (networkId: Id) => views.viewFor(nodeId, networkId),
      revisionOf: (known: NetworkView) => (takesRevisions ? views.revisionOf(known) : undefined),
    };
    const isSent = session.flush(sources, () => this.allOf(nodeId), slice);
    if (isSent && needsFull) {
      const taskIds = drains.drainedOn(nodeId);
      if (taskIds.length > 0) {
        session.queue.push({ kind: 'drained', taskIds });
      }
    }
    return isSent;
  }

  private allOf(nodeId: Id): Marks {
    const { store, views } = this.dependencies;
    const all = new Marks();
    for (const { id } of store.view.tasksByNode(nodeId)) {
      all.tasks.add(id);
    }
    for (const networkId of views.networksOf(nodeId)) {
      all.views.add(networkId);
    }
    return all;
  }
}
