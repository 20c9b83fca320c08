// Decides how often agents send heartbeats, and how long one may be silent. Small clusters notice a dead node within about
// three seconds. In large clusters each node sends fewer heartbeats.
import { SHORTENED_SHARE } from '../../../shared/protocol/dispatcher.ts';
import type { Random } from '../../../shared/random.ts';

/** Period of small clusters, ms. */
const SHORTEST_PERIOD_MS = 1_000;
/** Added for each node, ms, so that a leader never gets more than about 100 heartbeats a second. */
const PERIOD_PER_NODE_MS = 10;
/** Each period varies by this share, so that nodes do not send at the same time. */
const JITTER = 0.1;
/** A node is down after this many silent periods. */
export const MISSED_PERIODS = 3;

/** For every this many nodes, the leader skips one more answer. An answer costs it more than the heartbeat. */
const NODES_PER_UNANSWERED = 1_000;
/** Each skipped answer makes an agent wait one period longer for a leader that hangs. */
const MOST_UNANSWERED = 2;

/** Swarm waits as long for any node, ms: three heartbeats of 5 s. */
const SHORTEST_RESTART_GRACE_MS = 15_000;

/** Swarm's default; also used when the configured period is missing or not positive, ms. */
export const DEFAULT_CEILING_MS = 5_000;

/**
 * @param configuredMs the cluster's setting. It is an upper limit. Above the default it is the period itself, because an
 *   operator who sets it has slow or busy machines.
 */
export function heartbeatPeriodMs(nodes: number, configuredMs: number): number {
  if (configuredMs > DEFAULT_CEILING_MS) {
    return configuredMs;
  }
  return Math.min(configuredMs, Math.max(SHORTEST_PERIOD_MS, nodes * PERIOD_PER_NODE_MS));
}

/** How many heartbeats of a node get no answer between two that get one. */
export function unansweredBeats(nodes: number): number {
  return Math.min(Math.floor(nodes / NODES_PER_UNANSWERED), MOST_UNANSWERED);
}

/**
 * How long a daemon may be away while its host is alive, ms. The host is alive if its kernel closed the connection, or
 * answered a probe. The containers keep running, so the daemon has time for a restart or an upgrade.
 */
export function restartGraceMs(periodMs: number): number {
  return Math.max(SHORTEST_RESTART_GRACE_MS, MISSED_PERIODS * periodMs);
}

/** How long before a node's deadline the leader probes its host, ms. 0 where an answer would give the node no more time. */
export function probeLeadMs(periodMs: number): number {
  return MISSED_PERIODS * periodMs < SHORTEST_RESTART_GRACE_MS ? periodMs : 0;
}

/** True when the periods differ by more than their jitter. */
export function isOtherPeriod(aMs: number, bMs: number): boolean {
  return Math.min(aMs, bMs) < Math.max(aMs, bMs) * SHORTENED_SHARE;
}

export function jittered(periodMs: number, random: Random): number {
  return Math.round(periodMs * (1 + JITTER * (2 * random.next() - 1)));
}
