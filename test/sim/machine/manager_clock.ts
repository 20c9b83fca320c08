// Gives some simulated managers the timing of a large cluster, in which long work is interrupted and paused.
import { pauseLongWork } from '../../../shared/async/slices.ts';
import { type HostTime, type Scope, SimClock, type World } from '../world.ts';

const LONGEST_PAUSE_MS = 1_000;
const LEAST_GAP_MS = 3_000;
const MOST_GAP_MS = 15_000;

export function managerClock(world: World, scope: Scope, time: HostTime): SimClock {
  const random = world.random(`${scope.name}.slices`);
  const isSliced = random.next() < 0.5;
  const clock = new SimClock(world, scope, time, isSliced ? 0 : undefined);
  if (isSliced && world.hasPauses) {
    let pause: Promise<void> | undefined;
    const awaitNext = (): void => {
      pause = undefined;
      clock.after(LEAST_GAP_MS + random.next() * (MOST_GAP_MS - LEAST_GAP_MS), () => {
        pause = clock.sleep(random.next() * LONGEST_PAUSE_MS).then(awaitNext);
      });
    };
    awaitNext();
    pauseLongWork(clock, () => pause);
  }
  return clock;
}
