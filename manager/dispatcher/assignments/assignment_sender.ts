// Sends sessions their assignments, in slices. It knows which sessions have changes and which of them may wait, but not
// why they changed.
import type { Slice, Sliced } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { HeldView } from '../../../shared/protocol/dispatcher.ts';
import type { Store } from '../../store/api.ts';
import type { EntryItems } from '../entry/entry_items.ts';
import type { StoppingTasks } from './stopping_tasks.ts';
import { Marks } from './node_assignments.ts';
import type { Session } from '../sessions/session.ts';
import type { Views } from '../views/views.ts';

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
/** New tasks may bring large secrets and configs. They get more places, so that views cannot keep them waiting. */
const LARGE_WITH_STARTS = LARGE_AT_ONCE + 16;
/** More than HTTP/2 sends without an answer of the node. */
const LARGE_BYTES = 64 * 1024;
/** A node that reads slowly gives its place up after this time, ms. */
const LARGE_LIMIT_MS = 1_000;

export interface AssignmentSenderDependencies {
  readonly clock: Clock;
  readonly store: Store;
  readonly views: Views;
  readonly entries: EntryItems;
  readonly stopping: StoppingTasks;
}

export class AssignmentSender {
  private readonly dependencies: AssignmentSenderDependencies;
  /** Sessions that have only new or changed tasks to send, in the order of their turns. */
  private readonly patient = new Set<Session>();
  /** Sessions that must not wait, because they have a full set, a stop, a view, a secret or a config to send. */
  private readonly urgent = new Set<Session>();
  /** Sessions with a large message on its way, and when they lose their place, monotonic ms. */
  private readonly loaded = new Map<Session, number>();

  constructor(dependencies: AssignmentSenderDependencies) {
    this.dependencies = dependencies;
  }

  get hasWork(): boolean {
    return this.urgent.size + this.patient.size > 0;
  }

  add(session: Session, mayWait: boolean): void {
    if (!mayWait) {
      this.patient.delete(session);
      this.urgent.add(session);
    } else if (!this.urgent.has(session)) {
      this.patient.add(session);
    }
  }

  remove(session: Session): void {
    this.patient.delete(session);
    this.urgent.delete(session);
  }

  /** The sessions that are ready for a full set. */
  get newcomers(): ReadonlySet<Session> {
    return new Set([...this.urgent].filter(({ isReady, needsFull }) => isReady && needsFull));
  }

  /**
   * One round over the sessions that have changes.
   * @param newcomers as before the views were built. A full set for a later one could lack a view.
   * @returns true when sessions wait for the next round
   */
  *sendAll(newcomers: ReadonlySet<Session>, slice: Slice): Sliced<boolean> {
    this.freePlaces();
    let areLeft = false;
    for (const session of [...this.urgent]) {
      if (this.urgent.has(session) && !this.serve(session, newcomers, slice)) {
        areLeft = true;
      }
      yield;
    }
    let starts = 0;
    // Sessions that come between two slices must not make the round endless.
    let looks = this.patient.size;
    for (const session of this.patient) {
      if (starts >= STARTS_PER_ROUND || looks === 0 || this.loaded.size >= LARGE_WITH_STARTS) {
        return true;
      }
      const before = session.sequence;
      if (!this.serve(session, newcomers, slice)) {
        areLeft = true;
      }
      looks -= 1;
      starts += Number(session.sequence > before);
      yield;
    }
    return areLeft;
  }

  /** False when the session must wait for the next round. */
  private serve(session: Session, newcomers: ReadonlySet<Session>, slice: Slice): boolean {
    if (!session.isReady || session.hasBacklog) {
      return true;
    }
    const isTooNew = session.needsFull && !newcomers.has(session);
    const mayBeLarge = session.needsFull || session.marks.views.size + session.marks.entries.size > 0;
    const lacksPlace = mayBeLarge && this.loaded.size >= LARGE_AT_ONCE;
    if (isTooNew || lacksPlace || this.awaitsView(session)) {
      return false;
    }
    const before = session.sequence;
    if (this.send(session, slice)) {
      this.remove(session);
      if (session.sequence > before && session.unsentBytes >= LARGE_BYTES) {
        this.loaded.set(session, this.dependencies.clock.monotonic() + LARGE_LIMIT_MS);
      }
    }
    return true;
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
    const { store, views, entries, stopping } = this.dependencies;
    const { nodeId, needsFull, takesRevisions } = session;
    const sources = {
      view: store.view,
      viewFor: (networkId: Id) => views.viewFor(nodeId, networkId),
      entryFor: (itemId: string) => entries.itemFor(nodeId, itemId),
      recognise: (held: HeldView) => views.recognise(held),
      revisionOf: (known: NetworkView) => (takesRevisions ? views.revisionOf(known) : undefined),
    };
    const isSent = session.flush(sources, () => this.allOf(nodeId), slice);
    if (isSent && needsFull) {
      const taskIds = stopping.drainedOn(nodeId);
      if (taskIds.length > 0) {
        session.queue.push({ kind: 'drained', taskIds });
      }
    }
    return isSent;
  }

  private allOf(nodeId: Id): Marks {
    const { store, views, entries } = this.dependencies;
    const all = new Marks();
    for (const { id } of store.view.tasksByNode(nodeId)) {
      all.tasks.add(id);
    }
    for (const networkId of views.networksOf(nodeId)) {
      all.views.add(networkId);
    }
    for (const itemId of entries.itemIdsFor(nodeId)) {
      all.entries.add(itemId);
    }
    return all;
  }
}
