// The calls on the one list of findings, which the leader answers. The leader writes the titles, so that managers of
// different releases show the same.
import type { FindingList } from '../api/findings.ts';
import type { Id } from '../model/meta.ts';
import type { CallContext } from './peer.ts';

export interface ExamineRequest {
  /** The node whose skeind asks. It runs, so no finding advises its start. */
  readonly askerId: Id;
}

export interface FindingService {
  /** Cheap. It uses what the leader has seen in the last seconds. */
  list(context: CallContext): Promise<FindingList>;
  /** Every node is asked after the call has begun, and tests its ports and networks. */
  examine(request: ExamineRequest, context: CallContext): Promise<FindingList>;
}
