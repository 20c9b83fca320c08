// GET /events: what happens on this node, and on a manager what happens in the cluster. One JSON object a line.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { DatedEvent } from '../../../worker/events/api.ts';
import type { EventBus, EventSpan } from '../../../worker/events/event_bus.ts';
import { limitedCallerOf } from '../access/caller.ts';
import { shownEvent } from '../access/shown/node.ts';
import { isOlderApi } from '../version.ts';
import { eventFilter } from './event_filter.ts';
import { writeEvent } from './json/event.ts';
import { limited } from '../limited.ts';
import { callContext, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';

/** RFC 7464: a record separator begins each line. */
const SEQUENCE = 'application/json-seq';
const TYPES = ['application/jsonl', 'application/x-ndjson', SEQUENCE];

export interface EventBackend {
  readonly events: EventBus;
}

export function eventRoutes(app: FastifyInstance, { events }: EventBackend, { log }: RouteTools): void {
  app.get('/events', (request, reply) => {
    const query = new Query(request);
    const passes = eventFilter(query.filters());
    const isLimited = limitedCallerOf(request.raw) !== undefined;
    // The filter sees only what the client sees.
    const choose = (event: DatedEvent) => [isLimited ? shownEvent(event) : event].find(passes);
    const span = readSpan(query);
    const type = contentType(request);
    const leftMs = (span.untilMicros ?? Infinity) / 1000 - systemClock.now();
    if (leftMs <= 0) {
      return sendStream(reply, type, lines(events.past(span), choose, type), log);
    }
    const context = callContext(reply);
    const { signal } = leftMs === Infinity ? context : limited(systemClock, context, Math.ceil(leftMs));
    return sendStream(reply, type, lines(events.read(span, signal), choose, type), log);
  });
}

function contentType(request: FastifyRequest): string {
  if (isOlderApi(request, '1.52')) {
    return 'application/json';
  }
  const accepted = (request.headers.accept ?? '').split(/[,;]/).map((one) => one.trim());
  return accepted.find((one) => TYPES.includes(one)) ?? 'application/jsonl';
}

function readSpan(query: Query): EventSpan {
  const [since, until] = [query.time('since'), query.time('until')];
  if (since !== undefined && until !== undefined && since > until) {
    throw new SkeinError(
      'invalid',
      'bad-time',
      `\`since\` time (${query.string('since')}) cannot be after \`until\` time (${query.string('until')})`,
    );
  }
  return {
    ...(since !== undefined && { sinceMicros: Math.round(since * 1000) }),
    ...(until !== undefined && { untilMicros: Math.round(until * 1000) }),
  };
}

async function* lines(
  events: Iterable<DatedEvent> | AsyncIterable<DatedEvent>,
  choose: (event: DatedEvent) => DatedEvent | undefined,
  type: string,
): AsyncGenerator<string> {
  for await (const event of events) {
    const chosen = choose(event);
    if (chosen !== undefined) {
      yield `${type === SEQUENCE ? '\x1e' : ''}${JSON.stringify(writeEvent(chosen))}\n`;
    }
  }
}
