// Adds to the list of the cluster's data what a person can do about each copy. The doctor, `node rm` and `node drain` print it. Pure.
import { mapped, type Sliced } from '../../../shared/async/slices.ts';
import type { DataCopy, DataList, Way } from '../../../shared/protocol/data.ts';
import { homeWays, removalWay } from './advice.ts';
import type { AdviceSources } from './advice_case.ts';
import { cargoOf, isHome } from '../move_plan/move_plan.ts';
import type { CopyRecord } from '../homes/records.ts';
import { isSuperseded, outlivesNode, recordOf } from '../homes/spares.ts';

/** So that the list fits into one message. */
const MAX_ADVISED = 500;

export function* withAdvice(sources: AdviceSources, list: DataList): Sliced<DataList> {
  let advised = 0;
  const advise = (copy: DataCopy): DataCopy => {
    const record = recordOf(sources.view, copy.name, copy);
    if (record === undefined || copy.state === 'mirror') {
      return copy;
    }
    const ways = advised < MAX_ADVISED ? waysFor(sources, record, copy) : [];
    advised += Math.min(1, ways.length);
    return {
      ...copy,
      ...(ways.length > 0 && { ways }),
      ...(outlivesNode(sources, record) && { outlivesNode: true }),
    };
  };
  return { ...list, copies: yield* mapped(list.copies, advise) };
}

function waysFor(
  sources: AdviceSources,
  record: CopyRecord,
  { name, state, absence }: DataCopy,
): readonly Way[] {
  const { view } = sources;
  const { copy } = record;
  if (state === 'left') {
    return absence === 'removed' || isSuperseded(view, record) ? [removalWay(view, name, copy)] : [];
  }
  if (state !== 'home' || (absence === '' && copy.trouble === undefined)) {
    return [];
  }
  const group = cargoOf(view, [name], copy.nodeId).names.filter((one) => isHome(view, one, copy.nodeId));
  return homeWays(sources, copy, group);
}
