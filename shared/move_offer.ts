// Checks how the source of a move describes its volumes. The leader and the target both do that.
import { SkeinError } from './errors.ts';
import { same } from './model/same.ts';
import { planOf } from './model/volumes/volume_options.ts';
import type { Offer } from './protocol/move_steps.ts';

/** Refuses other volumes than these, and options that would make the target mount something. */
export function checkedOffer(offer: Offer, names: readonly string[]): Offer {
  const { volumes } = offer;
  const offered = volumes.map(({ name }) => name);
  if (!same(offered, names)) {
    throw new SkeinError('invalid', 'bad-offer', 'the source offers other volumes than those of the move');
  }
  const mounted = volumes.find((volume) => planOf(volume).fileSystem !== undefined);
  if (mounted !== undefined) {
    const message = `volume ${mounted.name} has a file system of its own, which skein does not move`;
    throw new SkeinError('invalid', 'bad-offer', message);
  }
  return { ...offer, shipped: names.filter((name) => offer.shipped.includes(name)) };
}
