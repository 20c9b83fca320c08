// Notices that somebody changed the host's firewall, so that a reload is repaired at once. It asks the kernel for a
// counter, because libuv cannot wait on netlink sockets. Knows no rules.
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';

/** Less than the second after which TCP repeats its first packet. */
export const WATCH_INTERVAL_MS = 450;
/** `poll` may start programs, so it runs only at every fifth look. */
const LOOKS_PER_POLL = 5;

export interface FirewallWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Changes when others write to nftables. Undefined while that cannot be told. */
  readonly stamp: () => number | undefined;
  readonly repair: () => Promise<void>;
  /** Looks at what has no such counter. */
  readonly poll: () => Promise<void>;
}

export class FirewallWatch {
  private readonly dependencies: FirewallWatchDependencies;
  private timer: Timer | undefined;
  private looking: Promise<void> | undefined;
  private seen: number | undefined;
  private looks = 0;
  private isStopped = false;

  constructor(dependencies: FirewallWatchDependencies) {
    this.dependencies = dependencies;
  }

  start(): void {
    if (!this.isStopped) {
      this.timer = this.dependencies.clock.after(WATCH_INTERVAL_MS, () => {
        this.looking = this.look().then(() => this.start());
      });
    }
  }

  /** Settles when no repair runs any more. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await this.looking;
  }

  private async look(): Promise<void> {
    const { log, stamp, repair, poll } = this.dependencies;
    try {
      const now = stamp() ?? this.seen;
      if (now !== this.seen) {
        this.seen = now;
        await repair();
      }
      this.looks += 1;
      if (this.looks % LOOKS_PER_POLL === 0) {
        await poll();
      }
    } catch (error) {
      // The regular comparison meets the same failure, and reports it.
      log.debug({ reason: errorMessage(error) }, "the host's firewall could not be checked");
    }
  }
}
