// Starts the control loops when this manager becomes leader, and stops them when it no longer leads. If leadership
// changes again meanwhile, only the newest change counts.
import { Slice } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Logger } from '../../shared/log.ts';

export interface LeaderLoopsDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Called each time this manager becomes leader. The loops start in this order and stop in reverse. */
  readonly createLoops: () => readonly Startable[];
}

export class LeaderLoops {
  private readonly dependencies: LeaderLoopsDependencies;
  private wanted = false;
  private leading = false;
  private loops: readonly Startable[] = [];
  private readonly changes = new WorkQueue();

  constructor(dependencies: LeaderLoopsDependencies) {
    this.dependencies = dependencies;
  }

  /** Takes what raft says about leadership. Resolves when the loops have followed. */
  set(leader: boolean): Promise<void> {
    this.wanted = leader;
    return this.changes.run(() => this.settle());
  }

  private async settle(): Promise<void> {
    if (this.wanted === this.leading) {
      return;
    }
    this.leading = this.wanted;
    const { clock, log, createLoops } = this.dependencies;
    log.info({}, this.leading ? 'this manager is the leader now' : 'this manager is no longer the leader');
    if (this.leading) {
      this.loops = createLoops();
      const slice = new Slice(clock);
      for (const loop of this.loops) {
        // Several loops read all nodes when they start.
        if (slice.isOver) {
          await slice.next();
        }
        await this.attempt(() => loop.start(), 'start');
      }
    } else {
      for (const loop of [...this.loops].reverse()) {
        await this.attempt(() => loop.stop(), 'stop');
      }
    }
  }

  /** A leader without all its loops would do only part of its work, so a failure ends the manager. */
  private async attempt(action: () => Promise<void>, what: string): Promise<void> {
    try {
      await action();
    } catch (error) {
      this.dependencies.log.error({ error: errorMessage(error) }, `a control loop did not ${what}`);
      throw error;
    }
  }
}
