// The daemon asks its own manager for the cluster in short. No other node takes part.
import type { DomainList } from '../api/domain_list.ts';
import type { HistoryQuery, HistoryRange } from '../api/history.ts';
import type { CallContext } from './peer.ts';

export interface OverviewPart {
  /** An `OverviewLine`. It travels as JSON because the daemon only copies it to a client. */
  readonly json: string;
}

export interface OverviewService {
  /** Everything, and then what changes. Fails when a snapshot replaces the manager's state. Then watch again. */
  watch(context: CallContext): AsyncIterable<OverviewPart>;
  /** It has every change that was committed before the call. */
  listDomains(context: CallContext): Promise<DomainList>;
  /** From this manager's own files. */
  readHistory(query: HistoryQuery, context: CallContext): Promise<HistoryRange>;
}
