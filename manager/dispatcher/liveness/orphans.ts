// Orphans the tasks of nodes that have been down for a day, so that their history and names can be deleted.
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Store } from '../../store/api.ts';
import { writeOrphans } from '../node_writer.ts';

/** Swarm's 24 hours. */
const ORPHAN_AFTER_MS = 24 * 3_600_000;
const RETRY_MS = 60_000;

export class Orphans {
  private readonly store: Store;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly timers = new Map<Id, Timer>();

  constructor(dependencies: { readonly store: Store; readonly clock: Clock; readonly log: Logger }) {
    this.store = dependencies.store;
    this.clock = dependencies.clock;
    this.log = dependencies.log;
  }

  /** @param downSince epoch ms, by the store's clock. Ignored for a node that is watched already. */
  watch(nodeId: Id, downSince: number): void {
    if (!this.timers.has(nodeId)) {
      this.arm(nodeId, Math.max(0, downSince + ORPHAN_AFTER_MS - this.store.now()));
    }
  }

  /** Follows a committed change of the node. */
  follow(node: Node): void {
    if (node.status.state === 'down') {
      this.watch(node.id, this.store.now());
    } else {
      this.forget(node.id);
    }
  }

  forget(nodeId: Id): void {
    this.timers.get(nodeId)?.cancel();
    this.timers.delete(nodeId);
  }

  stop(): void {
    for (const nodeId of [...this.timers.keys()]) {
      this.forget(nodeId);
    }
  }

  private arm(nodeId: Id, delayMs: number): void {
    const timer = this.clock.after(delayMs, () => {
      writeOrphans(this.store, nodeId, () => this.timers.get(nodeId) === timer).catch((error: unknown) => {
        this.log.warn(
          { node: nodeId, error: errorMessage(error) },
          'tasks of a lost node could not be orphaned',
        );
        if (this.timers.get(nodeId) === timer) {
          this.arm(nodeId, RETRY_MS);
        }
      });
    });
    this.timers.set(nodeId, timer);
  }
}
