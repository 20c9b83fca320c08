// Looks after the overlays while no leader does. It brings back the views that the last daemon kept, and takes dead replicas
// out of the balancing and out of names. It makes no network and removes none. The module loads only when it is needed.
import { ownTurn } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import { isNamespace } from '../../kernel/namespace.ts';
import type { OverlayIdentity } from '../api.ts';
import type { NodeNetworks } from '../node_networks.ts';
import type { KeptViews } from './kept_views.ts';
import { Prober } from './prober.ts';
import { keptNetworkIds, type LastView, recallIdentity, recallView } from './recall.ts';
import { MISSES_OF_THE_DEAD, RollCall, withDraining } from './roll_call.ts';

/** A line of the log names so many skipped tasks. */
const LOGGED_TASKS_MAX = 20;

export interface CaretakerDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly kept: Pick<KeptViews, 'directory' | 'views'>;
  readonly networks: Pick<NodeNetworks, 'get' | 'use' | 'pathOf'>;
  readonly identity: () => OverlayIdentity | undefined;
  readonly setIdentity: (identity: OverlayIdentity) => void;
  /** Name servers may wait for a view. */
  readonly onRecalled: () => void;
}

/** Runs until it is aborted, and changes nothing after that. Rejects with the signal's reason. */
export async function takeCare(dependencies: CaretakerDependencies, signal: AbortSignal): Promise<void> {
  const { clock, log, kept, networks } = dependencies;
  const lastViews = await findViews(dependencies, signal);
  const identity = dependencies.identity() ?? recallIdentity(log, kept.directory);
  if (identity === undefined || lastViews.length === 0) {
    return;
  }
  if (dependencies.identity() === undefined) {
    dependencies.setIdentity(identity);
  }
  const views = lastViews.map(({ view }) => view);
  const roll = new RollCall(views, identity);
  const prober = new Prober({ clock, log, pathOf: (networkId) => networks.pathOf(networkId) }, identity);
  const shown = new Map<Id, readonly Id[]>();
  try {
    for (let rounds = 1; ; rounds += 1) {
      await roll.round((questions) => prober.ask(questions, signal));
      signal.throwIfAborted();
      // The kernel may still skip the dead that the last daemon found. It stays as it is until this one knows them too.
      for (const last of rounds < MISSES_OF_THE_DEAD ? [] : lastViews) {
        follow(dependencies, last, roll, shown);
      }
    }
  } finally {
    await prober.close();
  }
}

/** The views that a leader has sent, and those in files. Names resolve by them from now on. */
async function findViews(dependencies: CaretakerDependencies, signal: AbortSignal): Promise<LastView[]> {
  const { clock, log, kept, networks } = dependencies;
  const found = Array.from(kept.views.values(), (view): LastView => ({ view, isCurrent: true }));
  for (const networkId of keptNetworkIds(kept.directory).filter((id) => !kept.views.has(id))) {
    await ownTurn(clock);
    signal.throwIfAborted();
    const namespace = networks.pathOf(networkId);
    const last = isNamespace(namespace)
      ? recallView(log, kept.directory, { networkId, namespace })
      : undefined;
    if (last !== undefined) {
      found.push(last);
      networks.use(networkId).showView(last.view);
      dependencies.onRecalled();
      log.info({ network: last.view.name, isCurrent: last.isCurrent }, 'no leader: using the last view');
    }
  }
  signal.throwIfAborted();
  return found;
}

/** @param shown the skipped tasks of each network, as of the last call */
function follow(
  { log, networks }: CaretakerDependencies,
  { view, isCurrent }: LastView,
  roll: RollCall,
  shown: Map<Id, readonly Id[]>,
): void {
  const network = networks.get(view.networkId);
  const before = shown.get(view.networkId);
  const skipped = roll.skipped(view, (taskId) => network?.hasTask(taskId) === true);
  if (same(skipped, before)) {
    return;
  }
  shown.set(view.networkId, skipped);
  if (isCurrent) {
    network?.setView(withDraining(view, skipped));
  } else {
    network?.showView(withDraining(view, skipped));
  }
  if (skipped.length > 0 || before !== undefined) {
    const fields = { network: view.name, count: skipped.length, tasks: skipped.slice(0, LOGGED_TASKS_MAX) };
    log.info(fields, 'no leader: skipping the replicas that do not answer');
  }
}
