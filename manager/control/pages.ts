// Reads a page of a list in slices. The event loop gets turns in between, and the page still shows one moment's state.
import type { Clock } from '../../shared/clock.ts';
import type { Page } from '../../shared/protocol/control.ts';

/** A slice fits a message even if each object has 100 KB. */
const SLICE_OBJECTS = 128;
/** Objects that are tested, and perhaps encoded, in one turn. Tasks take some 10 ms. */
const OBJECTS_PER_TURN = 2_048;

/** No slice is empty. @param objects from `Scanner.scan` */
export async function* slicesOf<V>(
  objects: Iterable<V>,
  matches: (object: V) => boolean,
  { limit = Number.POSITIVE_INFINITY }: Page,
  clock: Clock,
): AsyncGenerator<readonly V[]> {
  let slice: V[] = [];
  let [tested, found] = [0, 0];
  for (const object of objects) {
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
    tested += 1;
    if (tested % OBJECTS_PER_TURN === 0) {
      await clock.sleep(0);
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
