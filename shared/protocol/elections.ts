// How nodes learn of a new leader. A dead leader cannot tell them, so they listen to another manager.
import type { CallContext } from './peer.ts';

/**
 * Hosts are probed and elections are followed up to this heartbeat period, ms. A longer one means more than 100 nodes,
 * or an operator who asked for patience. A needless election costs more there than a quick one saves.
 */
export const QUICK_FAILOVER_PERIOD_MS = 1_000;

export interface ElectedLeader {
  /** `host:port` */
  readonly address: string;
}

export interface ElectionService {
  /** Names each leader that follows the one which the asked manager knows now. Never forwarded. */
  watch(context: CallContext): AsyncIterable<ElectedLeader>;
}
