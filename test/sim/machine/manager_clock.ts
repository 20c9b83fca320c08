// Gives some simulated managers the timing of a large cluster, in which long work is interrupted.
import { type HostTime, type Scope, SimClock, type World } from '../world.ts';

export function managerClock(world: World, scope: Scope, time: HostTime): SimClock {
  const random = world.random(`${scope.name}.slices`);
  const isSliced = random.next() < 0.5;
  return new SimClock(world, scope, time, isSliced ? 0 : undefined);
}
