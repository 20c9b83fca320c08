// The events of this node and of its cluster: the latest are remembered, and every reader gets all new ones. Readers cannot
// hold up a part that emits.
import { AsyncQueue } from '../../shared/async/queue.ts';
import type { Clock } from '../../shared/clock.ts';
import type { DatedEvent, NodeEvent } from './api.ts';

/** Docker remembers 256. A node with a failing service emits so many within a minute, so skein has more: about 1 MB. */
export const REMEMBERED_EVENTS = 1_000;
/** Events that may wait for a slow reader. With more, its stream fails, and the client must ask again. */
const MAX_WAITING_EVENTS = 10_000;

/** Both ends are included. */
export interface EventSpan {
  /** Epoch µs. Absent, like `until`: no events of the past. */
  readonly sinceMicros?: number;
  readonly untilMicros?: number;
}

export class EventBus {
  private readonly clock: Clock;
  /** Oldest first, in the order in which they came. */
  private remembered: DatedEvent[] = [];
  private readonly readers = new Set<AsyncQueue<DatedEvent>>();
  private lastMicros = 0;

  constructor({ clock }: { readonly clock: Clock }) {
    this.clock = clock;
  }

  /** How many clients read events now. */
  get readerCount(): number {
    return this.readers.size;
  }

  /** Events that wait for slow readers. */
  get backlog(): number {
    return [...this.readers].reduce((sum, { size }) => sum + size, 0);
  }

  /** Emits an event of this node. */
  readonly emit = (event: NodeEvent): void => {
    // Clients ask for events since the last one that they saw. So each has a time of its own.
    this.lastMicros = Math.max(Math.round(this.clock.now() * 1000), this.lastMicros + 1);
    this.publish({ ...event, scope: 'local', timeMicros: this.lastMicros });
  };

  /** For events that have a time already, because the managers gave them one. */
  publish(event: DatedEvent): void {
    this.remembered.push(event);
    if (this.remembered.length >= 2 * REMEMBERED_EVENTS) {
      this.remembered = this.remembered.slice(-REMEMBERED_EVENTS);
    }
    for (const reader of this.readers) {
      reader.push(event);
    }
  }

  /** The remembered events of a span. None without a span. */
  past({ sinceMicros, untilMicros }: EventSpan): readonly DatedEvent[] {
    if (sinceMicros === undefined && untilMicros === undefined) {
      return [];
    }
    return this.remembered
      .slice(-REMEMBERED_EVENTS)
      .filter(
        ({ timeMicros }) => timeMicros >= (sinceMicros ?? 0) && timeMicros <= (untilMicros ?? Infinity),
      );
  }

  /**
   * Starts to read at once, not at the first iteration: first the past events of the span, then all new ones until the signal
   * is aborted. The iteration fails with `queue-overflow` if its reader is too slow.
   */
  read(span: EventSpan, signal: AbortSignal): AsyncIterable<DatedEvent> {
    const past = this.past(span);
    const queue = new AsyncQueue<DatedEvent>(MAX_WAITING_EVENTS);
    this.readers.add(queue);
    const end = (): void => {
      this.readers.delete(queue);
      queue.close();
    };
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) {
      end();
    }
    return readAll(past, queue, () => {
      signal.removeEventListener('abort', end);
      end();
    });
  }
}

async function* readAll(
  past: readonly DatedEvent[],
  queue: AsyncQueue<DatedEvent>,
  end: () => void,
): AsyncGenerator<DatedEvent, void, undefined> {
  try {
    yield* past;
    yield* queue;
  } finally {
    end();
  }
}
