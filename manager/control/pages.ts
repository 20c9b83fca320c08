// Reads a page of a list in slices. The event loop gets turns in between, and the page still shows one moment's state.
import { ownTurn, Slice } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Page } from '../../shared/protocol/control.ts';

/** So few objects stay in the processor's caches until they are encoded. Slices of large tasks are split again. */
const SLICE_OBJECTS = 64;
/** A list that reads more takes turns with other long work, because the lists of many clients may begin together. */
const FEW_OBJECTS = 128;

/** No slice is empty. @param objects from `Store.scan` */
export async function* slicesOf<V>(
  objects: Iterable<V>,
  matches: (object: V) => boolean,
  { limit = Number.POSITIVE_INFINITY }: Page,
  clock: Clock,
): AsyncGenerator<readonly V[]> {
  let slice: V[] = [];
  let found = 0;
  let read = 0;
  let time = new Slice(clock);
  for (const object of objects) {
    read += 1;
    if (read === FEW_OBJECTS + 1) {
      await ownTurn(clock);
      time = new Slice(clock);
    }
    if (matches(object)) {
      slice.push(object);
      found += 1;
    }
    if (found >= limit) {
      break;
    }
    if (slice.length === SLICE_OBJECTS) {
      yield slice;
      slice = [];
    }
    if (time.isOver) {
      await time.next();
    }
  }
  if (slice.length > 0) {
    yield slice;
  }
}

export async function joined<V>(slices: AsyncIterable<readonly V[]>): Promise<readonly V[]> {
  const all: V[] = [];
  for await (const slice of slices) {
    all.push(...slice);
  }
  return all;
}
