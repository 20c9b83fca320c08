// One step over all watched hosts. It compares them, because silence of many is a fault of the network, and it decides
// which ones are probed next. Pure.
import { type Contact, type Path, STEP_MS } from './path.ts';

/** More hosts rarely die in the same second. All are then left to heartbeats, which also limits the probes. */
const MAX_MISSING_HOSTS = 3;
/** Probes in one step, besides those of missing hosts. They hold the event loop for a few milliseconds. */
const MAX_PROBES_PER_STEP = 16;
/** New hosts are noticed within this time, ms. */
const LONGEST_REST_MS = 500;

export interface Surveyed {
  readonly path: Path;
  readonly contact: Contact;
}

/** Counts the probes that were missed since the last step. */
export function countMisses(hosts: readonly Surveyed[], now: number): void {
  const missing = hosts.filter(({ path }) => path.isMissing).length;
  for (const { path, contact } of hosts) {
    if (missing > MAX_MISSING_HOSTS) {
      path.disprove(now);
    } else {
      path.step(now, contact, path.isMissing && witnesses(hosts, path.silentSince) >= missing);
    }
  }
}

function witnesses(hosts: readonly Surveyed[], since: number): number {
  return hosts.filter(({ path, contact }) => path.witnesses(since, contact)).length;
}

/** The hosts to probe now, and the time until the next step, ms. */
export function planProbes<Host extends Surveyed>(
  hosts: readonly Host[],
  now: number,
): { readonly due: readonly Host[]; readonly restMs: number } {
  const waitMs = ({ path, contact }: Host) => path.dueAt(now, contact) - now;
  // Timers may fire a little early, and probes that are almost due share a step.
  const routine = hosts.filter((host) => !host.path.isOpen && waitMs(host) < STEP_MS / 4);
  return {
    due: [...hosts.filter(({ path }) => path.isOpen), ...routine.slice(0, MAX_PROBES_PER_STEP)],
    restMs: Math.max(STEP_MS, Math.min(LONGEST_REST_MS, ...hosts.map(waitMs))),
  };
}
