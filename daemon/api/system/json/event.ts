// Events in the Engine API's JSON: GET /events.
import type { DatedEvent } from '../../../../worker/events/api.ts';

export function writeEvent(event: DatedEvent): Record<string, unknown> {
  const { type, action, id, attributes, scope, timeMicros } = event;
  return {
    ...forOldClients(event),
    Type: type,
    Action: action,
    Actor: { ID: id, Attributes: attributes },
    scope,
    time: Math.floor(timeMicros / 1e6),
    timeNano: timeMicros * 1000,
  };
}

/** The fields that events had before API 1.22. Docker still sends them, and old tools read nothing else. */
function forOldClients({ type, action, id, attributes }: DatedEvent): Record<string, unknown> {
  switch (type) {
    case 'container':
      return { status: action, id, from: attributes['image'] ?? '' };
    case 'image':
      return { status: action, id };
    default:
      return {};
  }
}
