import { constants } from 'node:perf_hooks';
import { expect, it } from 'vitest';
import { nextRoom } from './heap_room.ts';

it('gives the heap less room after a hurried collection, and all of it again after calm ones', () => {
  const rooms = { usualBytes: 80, hurriedBytes: 48 };
  const hurried = constants.NODE_PERFORMANCE_GC_FLAGS_ALL_EXTERNAL_MEMORY;
  const calm = constants.NODE_PERFORMANCE_GC_FLAGS_SCHEDULE_IDLE;
  expect(nextRoom(80, hurried | calm, rooms)).toBe(48);
  expect([48, 78, 80].map((room) => nextRoom(room, calm, rooms))).toEqual([52, 80, 80]);
});
