import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { emptyInstance } from '../plan/instance.ts';
import type { SlotFacts } from './slot_facts.ts';
import { SlotTable } from './slot_table.ts';

const QUIET = {
  nodeId: undefined,
  isInUpdate: false,
  provedAtMs: undefined,
  lastProvedAtMs: undefined,
  update: {
    healed: { instance: emptyInstance('1', false), alive: [], dirty: false, steps: [] },
    isLeftOver: false,
    replaced: undefined,
  },
  move: { followed: { steps: [] }, isUnderWay: false, beginning: [], holdsRebalance: false },
};

it('a table of slots answers as a walk over all slots does', async () => {
  const write = fc.tuple(
    fc.integer({ min: 1, max: 130 }),
    fc.option(fc.boolean(), { nil: undefined }),
    fc.option(fc.nat(50), { nil: undefined }),
  );
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 400, size: 'max' }), fc.nat(140), (writes, limit) => {
      const table = new SlotTable();
      const all: (SlotFacts | undefined)[] = [];
      for (const [slot, isDue, wakeAtMs] of writes) {
        all[slot] = isDue === undefined ? undefined : { ...QUIET, isDue, wakeAtMs };
        table.set(slot, all[slot]);
      }
      const where = (test: (one: SlotFacts) => boolean) =>
        all.flatMap((one, slot) => (one && test(one) ? [slot] : []));
      const timesOf = (slots: readonly number[]) =>
        slots.flatMap((slot) => all[slot]?.wakeAtMs ?? []).sort((a, b) => a - b);
      const [due, occupied] = [where((one) => one.isDue), where(() => true)];
      const free = Array.from({ length: 300 }, (_, at) => at + 1).filter((slot) => all[slot] === undefined);
      expect(table.count('due')).toBe(due.length);
      expect(table.slots('due', limit)).toEqual(due.slice(0, limit));
      expect(table.slots('occupied')).toEqual(occupied);
      expect(table.countBeside('occupied', new Set(due))).toBe(occupied.length - due.length);
      expect(table.reached('wake', 25, limit)).toEqual(
        where(({ wakeAtMs = 99 }) => wakeAtMs <= 25).slice(0, limit),
      );
      expect(table.earliest('wake', new Set(due))).toBe(timesOf(where((one) => !one.isDue))[0]);
      expect(timesOf(table.latest('wake'))).toEqual(timesOf(occupied).slice(-1));
      expect(table.free(limit)).toEqual(free.slice(0, limit));
    }),
    { seed: 1 },
  );
});

it('a node keeps its number until its last slot leaves it', () => {
  const table = new SlotTable();
  const place = (slot: number, nodeId: string) => {
    table.set(slot, { ...QUIET, isDue: false, wakeAtMs: undefined, nodeId });
    return table.nodeNumber(slot);
  };
  const first = place(1, 'a');
  expect([place(1, 'a'), place(2, 'a')]).toEqual([first, first]);
  const second = place(1, 'b');
  expect(place(2, 'a')).toBe(first);
  table.set(2, undefined);
  expect(new Set([first, second, place(3, 'a')]).size).toBe(3);
});
