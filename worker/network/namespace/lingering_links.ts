// The link of a task disappears with the task's namespace, which costs skeind nothing. But any socket or process can keep
// a namespace alive. So a link that is still there a moment later is deleted.
import { ownTurn } from '../../../shared/async/slices.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';

/** The kernel gets this long to do it, because deleting a link blocks skeind. */
const PATIENCE_MS = 3_000;

export interface LingeringLinksDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly remove: (link: string) => void;
}

export class LingeringLinks {
  private readonly dependencies: LingeringLinksDependencies;
  private readonly timers = new Map<string, Timer>();

  constructor(dependencies: LingeringLinksDependencies) {
    this.dependencies = dependencies;
  }

  expectEnd(link: string): void {
    this.timers.get(link)?.cancel();
    const timer = this.dependencies.clock.after(PATIENCE_MS, () => void this.remove(link));
    this.timers.set(link, timer);
  }

  stop(): void {
    for (const timer of this.timers.values()) {
      timer.cancel();
    }
    this.timers.clear();
  }

  private async remove(link: string): Promise<void> {
    const { clock, log, remove } = this.dependencies;
    this.timers.delete(link);
    await ownTurn(clock);
    try {
      remove(link);
    } catch (error) {
      log.warn({ link, reason: errorMessage(error) }, 'the link of an ended task could not be deleted');
    }
  }
}
