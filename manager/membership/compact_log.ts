// Switches a large cluster to the compact log (`manager/store/commit/siblings.ts`), once every manager can read it. There is no way back,
// so a node of a release before 1.0.0 cannot become a manager afterwards. Small clusters would gain little, and never switch.
import type { Startable } from '../../shared/lifecycle.ts';
import { upgradeProblem } from '../../shared/model/features.ts';
import type { Store, WriteTransaction } from '../store/api.ts';
import { hasCompactLog } from '../store/commit/siblings.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { WatchLoop, type WatchLoopDependencies } from '../store/loops/watch_loop.ts';

/** So many whole tasks with ordinary specs make a snapshot of a few megabytes. */
const LEAST_TASKS = 1_000;
/** Each try reads all nodes. */
const GAP_MS = 5_000;

export interface CompactLogDependencies extends WatchLoopDependencies {
  readonly store: Store;
}

export class CompactLogSwitch implements Startable {
  private readonly dependencies: CompactLogDependencies;
  private readonly leastTasks: number;
  private readonly loop: WatchLoop;
  private areNodesChanged = false;

  constructor(
    dependencies: CompactLogDependencies,
    options: { readonly leastTasks?: number | undefined } = {},
  ) {
    this.dependencies = dependencies;
    this.leastTasks = options.leastTasks ?? LEAST_TASKS;
    this.loop = new WatchLoop(
      dependencies,
      {
        noteAll: () => {
          this.areNodesChanged = true;
        },
        noteChange: ({ table }) => {
          this.areNodesChanged ||= table === 'node';
        },
        hasWork: () => this.areNodesChanged && this.isWanted(),
        pass: () => this.pass(),
      },
      { gapMs: 0, retryMs: GAP_MS },
    );
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  private isWanted(): boolean {
    const { view } = this.dependencies.store;
    return view.count('task') >= this.leastTasks && !hasCompactLog(view);
  }

  private async pass(): Promise<void> {
    const { store, log } = this.dependencies;
    if (!this.isWanted()) {
      return;
    }
    this.areNodesChanged = false;
    this.loop.rest(GAP_MS);
    if (await store.update(switchIfKnown)) {
      log.info({}, 'the log is compact from now on: managers need this release or a later one');
    }
  }
}

function switchIfKnown(tx: WriteTransaction): boolean {
  const cluster = clusterOf(tx);
  if (
    cluster === undefined ||
    upgradeProblem(tx.managers(), 'compact-log', 'the compact log') !== undefined
  ) {
    return false;
  }
  tx.update('cluster', { ...cluster, hasCompactLog: true });
  return true;
}
