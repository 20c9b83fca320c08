import { expect, it, vi } from 'vitest';
import { seededRandom } from '../../shared/random.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { VolumePlaces } from '../store/volume_places.ts';
import { Advisor } from './advisor.ts';
import { NodeResources } from './node_resources.ts';

it('among many tasks, a question waits for the bookings of the scheduler', async () => {
  const clock = new VirtualClock(0);
  const random = seededRandom(1);
  const { view } = memoryStore({ clock });
  const advisor = new Advisor({ clock, random, volumes: new VolumePlaces() });
  const { signal } = new AbortController();
  await advisor.ready(view, signal);

  vi.spyOn(view, 'count').mockReturnValue(150_000);
  const answered = vi.fn();
  void advisor.ready(view, signal).then(answered);
  await clock.advance(1_000);
  expect(answered).not.toHaveBeenCalled();
  advisor.follow(new NodeResources(random));
  await clock.advance(100);
  expect(answered).toHaveBeenCalled();
});
