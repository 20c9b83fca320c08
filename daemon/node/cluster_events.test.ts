import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { AsyncQueue } from '../../shared/async/queue.ts';
import { silentLogger } from '../../shared/log.ts';
import type { ClusterEvent } from '../../shared/protocol/control.ts';
import { EventBus } from '../../worker/events/event_bus.ts';
import { copyClusterEvents } from './cluster_events.ts';

const event = (name: string): ClusterEvent => ({
  type: 'service',
  action: 'create',
  time: 1_700_000_000_000,
  index: 1,
  actor: { id: 's1', attributes: { name } },
});

it('events of the cluster come again after the manager was away, until the connection is closed', async () => {
  const clock = new VirtualClock();
  const events = new EventBus({ clock });
  const streams = [new AsyncQueue<ClusterEvent>(9), new AsyncQueue<ClusterEvent>(9)];
  const [first, second] = streams;
  const closing = new AbortController();
  const control = { watchEvents: () => streams.shift() ?? new AsyncQueue<ClusterEvent>(9) };
  const copying = copyClusterEvents({ clock, log: silentLogger, events }, control, closing.signal);
  const names = () => events.past({ sinceMicros: 0 }).map(({ attributes }) => attributes['name']);

  first?.push(event('one'));
  await clock.advance(0);
  first?.fail(new Error('the manager ended'));
  second?.push(event('two'));
  await clock.advance(500);
  expect(names()).toEqual(['one', 'two']);
  expect(events.past({ sinceMicros: 0 })[0]).toMatchObject({ scope: 'swarm', timeMicros: 1.7e15 });

  closing.abort();
  second?.close();
  await copying;
  expect(clock.timers).toBe(0);
});
