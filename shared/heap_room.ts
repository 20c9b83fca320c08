// Chooses how much the heap may grow between two full collections. V8 counts buffers as growth. So it marked all objects of a
// small heap after every 13 MB of a copy, which took a third of the processor time.
import {
  constants,
  type NodeGCPerformanceDetail,
  type PerformanceEntry,
  PerformanceObserver,
} from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** It leaves room for the buffers between two of V8's cheap collections. */
const ROOM_BYTES = 128 * 1024 * 1024;
/** Limits of the growth. The upper one is V8's own maximum. The lower one gives a very large heap more than its room. */
const MOST_PERCENT = 300;
const LEAST_PERCENT = 25;
/** Keeps the setting from changing after each collection. */
const STEP_PERCENT = 5;

/** After a hurried collection, the room is whole again in so many calm ones. */
const RECOVERY_COLLECTIONS = 8;

/**
 * For the entry file of a process. V8 reads the setting at the end of each full collection.
 * @param roomBytes what the heap may gain
 * @param hurriedBytes the room after buffers have reached V8's own limit for them. V8 then marks the heap in a few long
 * turns. With less room, the next collection ends before that limit.
 */
export function sizeHeapRoom(roomBytes = ROOM_BYTES, hurriedBytes = roomBytes): void {
  let [percent, room] = [0, roomBytes];
  const adjust = (): void => {
    const wanted = growthPercent(getHeapStatistics().used_heap_size, room);
    if (wanted !== percent) {
      percent = wanted;
      setFlagsFromString(`--heap-growing-percent=${percent}`);
    }
  };
  adjust();
  new PerformanceObserver((list) => {
    for (const { flags = 0 } of fullCollections(list.getEntries())) {
      room = nextRoom(room, flags, { usualBytes: roomBytes, hurriedBytes });
    }
    adjust();
  }).observe({ type: 'gc' });
}

/** @param flags of the full collection that has just ended */
export function nextRoom(
  roomBytes: number,
  flags: number,
  { usualBytes, hurriedBytes }: Readonly<Record<'usualBytes' | 'hurriedBytes', number>>,
): number {
  const wasHurried = (flags & constants.NODE_PERFORMANCE_GC_FLAGS_ALL_EXTERNAL_MEMORY) !== 0;
  const recovered = roomBytes + (usualBytes - hurriedBytes) / RECOVERY_COLLECTIONS;
  return wasHurried ? hurriedBytes : Math.min(recovered, usualBytes);
}

export function collections(entries: readonly PerformanceEntry[]): readonly NodeGCPerformanceDetail[] {
  return entries.flatMap((entry) => ('detail' in entry ? [entry.detail as NodeGCPerformanceDetail] : []));
}

export function fullCollections(entries: readonly PerformanceEntry[]): readonly NodeGCPerformanceDetail[] {
  return collections(entries).filter(({ kind }) => kind === constants.NODE_PERFORMANCE_GC_MAJOR);
}

function growthPercent(heapBytes: number, roomBytes: number): number {
  const steps = Math.floor((100 * roomBytes) / heapBytes / STEP_PERCENT);
  return Math.min(Math.max(steps * STEP_PERCENT, LEAST_PERCENT), MOST_PERCENT);
}
