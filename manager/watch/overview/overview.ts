// Streams the cluster in short from this manager's own copy of the store. The stream asks no leader, so a page goes on through an
// election, and it works whichever release leads.
import { isDeepStrictEqual } from 'node:util';
import { type DomainList, NO_DOMAINS } from '../../../shared/api/domain_list.ts';
import { inSlices, mapped, ownTurn, type Sliced } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isContainerTask } from '../../../shared/model/task.ts';
import type { OverviewLine } from '../../../shared/api/overview.ts';
import type { OverviewPart, OverviewService } from '../../../shared/protocol/overview.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { eventsLost } from '../../control/errors.ts';
import type { Store, Tables } from '../../store/api.ts';
import { listDomains } from './domains.ts';
import { summarizeNetwork, summarizeNode, summarizeService, summarizeTask } from './summaries.ts';
import { Timeline } from './timeline.ts';
import { type ShownTable, Unsent } from './unsent.ts';

/** Keeps one turn of the event loop at a few milliseconds. */
const MAX_OBJECTS_PER_LINE = 500;
/** The changes of this time go into one line. */
const GATHER_MS = 100;
/** A follower gets no event when it loses its leader, so it looks this often. */
const LEADER_CHECK_MS = 2_000;
/** The domains depend on five tables and on the time, so they are listed anew, but not more often than this. */
const DOMAINS_MS = 1_000;
/** A reader must watch again when its backlog is this much larger than the number of tasks at its start. */
const MAX_BACKLOG = 100_000;

export interface OverviewDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly hasLeader: () => boolean;
  /** Resolves when this manager's copy has all that is committed. */
  readonly readBarrier: (signal: AbortSignal) => Promise<unknown>;
}

export class Overview implements Omit<OverviewService, 'readHistory'> {
  readonly timeline = new Timeline();
  private readonly dependencies: OverviewDependencies;

  constructor(dependencies: OverviewDependencies) {
    this.dependencies = dependencies;
    const { store } = dependencies;
    store.watch((event) => {
      if (event.kind === 'commit') {
        this.timeline.record(store.view, event.commit);
      }
    });
  }

  async listDomains({ signal }: CallContext): Promise<DomainList> {
    const { store, clock, readBarrier } = this.dependencies;
    await readBarrier(signal);
    return inSlices(clock, listDomains(store.view, store.timeOfDay()), signal);
  }

  async *watch({ signal }: CallContext): AsyncGenerator<OverviewPart> {
    const { store, clock, hasLeader } = this.dependencies;
    // All open pages connect together when a manager is back.
    await ownTurn(clock);
    const unsent = new Unsent(store);
    const limit = store.view.count('task') + MAX_BACKLOG;
    let isLost = false;
    let idle: AbortController | undefined;
    const wake = () => idle?.abort();
    const unwatch = store.watch((event) => {
      if (event.kind === 'commit' && unsent.backlog < limit) {
        unsent.add(event.commit);
      } else {
        isLost = true;
      }
      wake();
    });
    signal.addEventListener('abort', wake);
    let serial = 0;
    let hadLeader: boolean | undefined;
    const changedDomains = this.followDomains();
    try {
      while (!signal.aborted) {
        const Domains = await changedDomains();
        if (isLost) {
          throw eventsLost();
        }
        const hasNews = !unsent.isEmpty || serial < this.timeline.latest;
        if (!hasNews && hadLeader === hasLeader() && Domains === undefined) {
          idle = new AbortController();
          await clock.sleep(LEADER_CHECK_MS, idle.signal).catch(() => undefined);
          continue;
        }
        const line = await inSlices(clock, this.nextLine(unsent));
        const Moments = this.timeline.after(serial, line.Time);
        serial = this.timeline.latest;
        hadLeader = line.HasLeader;
        yield { json: JSON.stringify({ ...line, Moments, Domains }) };
        await (line.More ? ownTurn(clock) : clock.sleep(GATHER_MS, signal).catch(() => undefined));
      }
    } finally {
      unwatch();
      signal.removeEventListener('abort', wake);
    }
  }

  /** @returns a function that gives the list, if it differs from the last one that it gave */
  private followDomains(): () => Promise<DomainList | undefined> {
    const { store, clock } = this.dependencies;
    let last = NO_DOMAINS;
    let dueAt = 0;
    return async () => {
      if (clock.monotonic() < dueAt) {
        return undefined;
      }
      const before = last;
      last = await inSlices(clock, listDomains(store.view, store.timeOfDay()));
      dueAt = clock.monotonic() + DOMAINS_MS;
      return isDeepStrictEqual(before, last) ? undefined : last;
    };
  }

  private *nextLine(unsent: Unsent): Sliced<Omit<OverviewLine, 'Moments'>> {
    const { store, hasLeader } = this.dependencies;
    const { view } = store;
    const ids = unsent.take(MAX_OBJECTS_PER_LINE);
    const More = !unsent.isEmpty;
    const removed: Id[] = [];
    const present = <T extends ShownTable>(table: T): Tables[T][] => {
      removed.push(...ids[table].filter((id) => view.get(table, id) === undefined));
      return ids[table].map((id) => view.get(table, id)).filter((object) => object !== undefined);
    };
    // A global service reads all nodes. What changes meanwhile comes again in a later line.
    const Services = yield* mapped(present('service'), (service) => summarizeService(view, service));
    const now = store.now();
    return {
      Time: now,
      HasLeader: hasLeader(),
      More,
      Nodes: present('node').map((node) => summarizeNode(node, this.timeline.downSince(node.id))),
      Services,
      Tasks: present('task')
        .filter(isContainerTask)
        .map((task) => summarizeTask(view, task, store.timeOfDay())),
      Networks: present('network').map(summarizeNetwork),
      Removed: removed,
    };
  }
}
