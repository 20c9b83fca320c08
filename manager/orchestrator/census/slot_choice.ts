// Chooses the slots that the next plan must see, from their facts. A slot that is left out is counted, or would add no step
// to the plan and hold none back. Pure.
import type { Service, UpdateConfig } from '../../../shared/model/service.ts';
import { DEFAULT_UPDATE, updateConfig } from '../../../shared/model/update_config.ts';
import { MAX_CHANGES_PER_TRANSACTION } from '../../store/api.ts';
import { earlier } from '../plan/plan.ts';
import { rank, replicasOf } from '../plan/replicated.ts';
import type { Part } from '../plan/service_snapshot.ts';
import type { SlotMark, SlotTable } from './slot_table.ts';

/** The steps of more slots would not fit into the plan's transaction. */
const SLICE = MAX_CHANGES_PER_TRANSACTION;
/** Surplus slots from one ranking. A ranking looks at every slot, and its steps may take several transactions. */
const RANKED_SLICE = 5 * SLICE;

/** As many slots as one plan can change. */
export function firstSlice<Slot>(slots: Iterable<Slot> = [], most = SLICE): Slot[] {
  const first: Slot[] = [];
  for (const slot of slots) {
    if (first.push(slot) === most) {
      break;
    }
  }
  return first;
}

export interface Choice extends Part {
  /** The occupied slots to plan. */
  readonly slots: readonly number[];
  readonly wakeAtMs: number | undefined;
}

export function choosePart(service: Service, table: SlotTable, now: number): Choice {
  const proof = table.count('outdated') > 0 ? 'proved' : 'lastProved';
  const news = new Set([...table.slots('due', SLICE), ...table.reached(proof, now, SLICE)]);
  const chosen = new Set([
    ...news,
    ...forUpdate(table, updateConfig(service), news),
    ...forMoves(table, service.spec.update ?? DEFAULT_UPDATE),
  ]);
  const unseen = (mark: SlotMark): number => table.countBeside(mark, chosen);
  return {
    slots: [...chosen],
    missing: table.free(Math.min(replicasOf(service) - table.count('occupied'), SLICE)),
    unseen: { count: unseen, areDue: unseen('due') > 0, busyUntilMs: table.earliest('busy', chosen) },
    unseenMoves: unseen,
    wakeAtMs: earlier(table.earliest('wake', chosen), table.earliest(proof, chosen)),
  };
}

/** @param news only these slots may give up their place in the update */
function forUpdate(
  table: SlotTable,
  { parallelism }: UpdateConfig,
  news: ReadonlySet<number>,
): readonly number[] {
  const places = parallelism === 0 ? SLICE : parallelism - table.countBeside('busy', news);
  const next = Math.max(1, Math.min(places, SLICE));
  return [
    ...table.slots('outdated', 1),
    ...table.slots('calmAndIdle', next),
    ...table.slots('calm', next),
    ...table.slots('leftOver', SLICE),
    ...table.slots('blocked', SLICE),
    // The status names the first of these.
    ...table.slots('unplaced', 1),
    // An update ends when this slot has been watched long enough.
    ...table.latest('monitored'),
  ];
}

function forMoves(table: SlotTable, { parallelism }: UpdateConfig): readonly number[] {
  return [
    // An update cancels these.
    ...table.slots('moving', table.count('outdated') > 0 ? SLICE : 0),
    // One more shows the plan that others wait.
    ...table.slots('movesNext', Math.min(parallelism || SLICE, SLICE) + 1),
  ];
}

/** The next slots to give up. The worst go first, which leaves the rank of the others as it is. */
export function surplusSlots(service: Service | undefined, table: SlotTable): number[] {
  const replicas = replicasOf(service);
  if (table.count('occupied') <= replicas) {
    return [];
  }
  const surplus =
    replicas === 0
      ? table.slots('occupied', SLICE)
      : rank(table.slots('occupied'), (slot) => table.nodeNumber(slot)).slice(replicas);
  return surplus.slice(-RANKED_SLICE);
}
