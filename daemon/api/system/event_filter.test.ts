import { expect, it } from 'vitest';
import type { DatedEvent } from '../../../worker/events/api.ts';
import { eventFilter } from './event_filter.ts';

const SERVICE: DatedEvent = {
  type: 'service',
  action: 'update',
  id: 'k3x9w2m5q8r1t4y7u0p6a2s5d',
  attributes: { name: 'shop_web' },
  scope: 'swarm',
  timeMicros: 0,
};
const CONTAINER: DatedEvent = {
  type: 'container',
  action: 'exec_start: ls -l',
  id: 'c0ffee'.padEnd(64, '0'),
  attributes: { name: 'web', image: 'localhost:5000/shop:1', tier: 'front' },
  scope: 'local',
  timeMicros: 0,
};
const PULL: DatedEvent = {
  type: 'image',
  action: 'pull',
  id: 'busybox:1.36',
  attributes: { name: 'busybox' },
  scope: 'local',
  timeMicros: 0,
};

it.each([
  ['the id as `docker service ls -q` prints it', SERVICE, { service: ['k3x9w2m5q8r1'] }, true],
  ['the name', SERVICE, { service: ['shop_web'] }, true],
  ['the beginning of the name', SERVICE, { service: ['shop'] }, true],
  ['another name', SERVICE, { service: ['web'] }, false],
  ['one of several', SERVICE, { service: ['web', 'shop_web'] }, true],
  ['another kind of that name', SERVICE, { network: ['shop_web'] }, false],
  ['one of two kinds', SERVICE, { type: ['container', 'service'], scope: ['local', 'swarm'] }, true],
  ['another kind', SERVICE, { type: ['node'] }, false],
  ['its action', SERVICE, { type: ['service'], event: ['update'] }, true],
  ['another action', SERVICE, { type: ['service'], event: ['remove'] }, false],
  ['its scope', CONTAINER, { scope: ['swarm'] }, false],
  ['an action without its command', CONTAINER, { event: ['exec_start'] }, true],
  ['the beginning of an action', CONTAINER, { event: ['exec'] }, false],
  ['a label', CONTAINER, { label: ['tier'] }, true],
  ['a label and its value, and another label', CONTAINER, { label: ['tier=front', 'zone'] }, false],
  ['the image of a container', CONTAINER, { image: ['localhost:5000/shop:1'] }, true],
  ['the image without its tag', CONTAINER, { image: ['localhost:5000/shop'] }, true],
  ['another image', CONTAINER, { image: ['localhost'] }, false],
  ['the reference of a pull', PULL, { image: ['busybox:1.36'] }, true],
  ['the name of a pulled image', PULL, { image: ['busybox'] }, true],
  ['a container', PULL, { container: ['busybox'] }, false],
] as const)('by %s', (_name, event, filters, expected) => {
  expect(eventFilter(filters)(event)).toBe(expected);
});

it('an unknown filter is refused', () => {
  expect(() => eventFilter({ colour: ['red'] })).toThrow(
    "invalid filter 'colour': use one of config, container",
  );
});
