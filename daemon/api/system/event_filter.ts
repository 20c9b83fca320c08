// Selects the events of `GET /events?filters=`, by Docker's rules.
import type { Filters } from '../../../shared/protocol/control.ts';
import type { DatedEvent } from '../../../worker/events/api.ts';
import { hasLabel, requireKnown } from '../filter_values.ts';

/** Filters that choose objects of one kind. No event here is of a plugin. */
const OBJECTS = ['config', 'container', 'daemon', 'network', 'node', 'plugin', 'secret', 'service', 'volume'];

/**
 * Values of one filter are alternatives, but for labels, which must all be there. @throws SkeinError `bad-filter`
 */
export function eventFilter(filters: Filters): (event: DatedEvent) => boolean {
  requireKnown(Object.keys(filters), ['event', 'image', 'label', 'scope', 'type', ...OBJECTS].sort());
  const all = Object.entries(filters);
  return (event) =>
    all.every(([name, values]) => {
      const passesOne = (value: string): boolean => passes(event, name, value);
      return name === 'label' ? values.every(passesOne) : values.some(passesOne);
    });
}

function passes(event: DatedEvent, name: string, value: string): boolean {
  const { type, action, id, attributes } = event;
  switch (name) {
    case 'type':
      return value === type;
    case 'event':
      // `exec_start` finds `exec_start: ls -l`.
      return value === action || action.startsWith(`${value}: `);
    case 'scope':
      return value === event.scope;
    case 'label':
      return hasLabel(attributes, value);
    case 'image':
      return isOfImage(event, value);
    default:
      // By the beginning of an id or name: `docker service ls -q` prints twelve characters.
      return name === type && [id, attributes['name'] ?? ''].some((text) => text.startsWith(value));
  }
}

/** Also events of the containers that were made from the image. The tag may be left out. */
function isOfImage({ type, id, attributes }: DatedEvent, value: string): boolean {
  const name = attributes[type === 'image' ? 'name' : 'image'] ?? '';
  const texts = type === 'image' ? [id, name] : [name];
  return texts.some((text) => text === value || withoutTag(text) === value);
}

function withoutTag(reference: string): string {
  return reference.startsWith('sha256:') ? reference : reference.replace(/@.*$/, '').replace(/:[^:/]*$/, '');
}
