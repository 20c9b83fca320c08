// The calls on the list of findings. Workers make none.
import type { FindingService } from '../../protocol/findings.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { examineRequest, findingList } from '../calls/findings.ts';
import { unaryMethods } from './build.ts';

/** Long enough for an election. */
const LIST_TIMEOUT_MS = 15_000;
/** Long enough for a round of all nodes, and shorter than the patience of the command. */
const EXAMINE_TIMEOUT_MS = 100_000;

const calls = (timeoutMs: number) => unaryMethods('Findings', ['manager', 'local'], timeoutMs);

export const findingMethods: MethodTable<FindingService> = {
  list: calls(LIST_TIMEOUT_MS).readWithoutRequest('List', findingList),
  examine: calls(EXAMINE_TIMEOUT_MS).read('Examine', examineRequest, findingList),
};
