import fc from 'fast-check';
import { expect, it } from 'vitest';
import { type SlotFacts, SlotTable } from './slot_table.ts';

const QUIET = {
  ...{ nodeId: undefined, isOutdated: false, isUpdating: false, isMoving: false, isServing: true },
  ...{ wakeAtMs: undefined, wait: undefined },
};

it('a table of slots answers as a walk over all slots does', () => {
  const write = fc.tuple(
    fc.integer({ min: 1, max: 130 }),
    fc.option(fc.boolean(), { nil: undefined }),
    fc.option(fc.nat(50), { nil: undefined }),
  );
  fc.assert(
    fc.property(fc.array(write, { maxLength: 400, size: 'max' }), fc.nat(140), (writes, limit) => {
      const table = new SlotTable();
      const all: (SlotFacts | undefined)[] = [];
      for (const [slot, isDue, doneAtMs] of writes) {
        all[slot] = isDue === undefined ? undefined : { ...QUIET, slot, isDue, doneAtMs };
        table.set(slot, all[slot]);
        const latestMs = all.reduce((latest, one) => Math.max(latest, one?.doneAtMs ?? -1), -1);
        expect(table.lastDone()?.doneAtMs ?? -1).toBe(latestMs);
      }
      const due = all.filter((one) => one?.isDue);
      const free = Array.from({ length: 300 }, (_, at) => at + 1).filter((slot) => all[slot] === undefined);
      expect(table.count('due')).toBe(due.length);
      expect(table.find('due', limit)).toEqual(due.slice(0, limit));
      expect(table.find('occupied')).toEqual(all.filter((one) => one !== undefined));
      expect(table.free(limit)).toEqual(free.slice(0, limit));
    }),
    { seed: 1 },
  );
});
