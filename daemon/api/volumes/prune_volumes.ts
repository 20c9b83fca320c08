// Prunes the volumes of this node. A stopped service holds no volume, and a reader writes none, so the leader is asked
// about each one before it goes.
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { ANONYMOUS_LABEL, type LocalVolume, type PrunedVolumes } from '../../../worker/volume/api.ts';
import type { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import type { NodeBackend } from '../backend.ts';

/** Long enough for an election. */
const ANSWER_MS = 10_000;

interface Pruned extends PrunedVolumes {
  /** Named volumes that stay, because no leader could say whether a service names them. */
  readonly unchecked: readonly string[];
}

export async function pruneUnneeded(
  { node, volumes }: { readonly node: Pick<NodeBackend, 'isMounted'>; readonly volumes: LocalVolumes },
  isChosen: (volume: LocalVolume) => boolean,
  signal: AbortSignal,
): Promise<Pruned> {
  const unchecked: string[] = [];
  let hasLeader = true;
  const ask = (name: string) =>
    withTimeLimit({ clock: systemClock, limitMs: ANSWER_MS, signal }, (limited) =>
      node.isMounted(name, limited),
    ).catch(() => undefined);
  const isNeeded = async ({ name, labels }: LocalVolume): Promise<boolean> => {
    const isMounted = hasLeader ? await ask(name) : undefined;
    if (isMounted !== undefined) {
      return isMounted;
    }
    hasLeader = false;
    // A full disk may be why no leader answers, so volumes without a name still go.
    if (ANONYMOUS_LABEL in labels) {
      return false;
    }
    unchecked.push(name);
    return true;
  };
  const pruned = await volumes.prune(isChosen, signal, isNeeded);
  return { ...pruned, kept: pruned.kept.filter((name) => !unchecked.includes(name)), unchecked };
}
