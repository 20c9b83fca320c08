// Knows the grants behind each open connection of the API, and cuts it when one of them is removed or ends.
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Grant } from '../../shared/model/access.ts';

/** An admin who removes their own grant still gets the answer. New requests are refused at once. */
const LAST_ANSWER_MS = 200;
/** Timers do not notice when the machine's clock is set. */
const LONGEST_WAIT_MS = 10_000;

export interface GrantConnectionsDependencies {
  readonly clock: Clock;
  readonly isLiving: (grant: Grant) => boolean;
}

export class GrantConnections {
  private readonly dependencies: GrantConnectionsDependencies;
  private readonly open = new Map<Duplex, readonly Grant[]>();
  private next: { readonly at: number; readonly timer: Timer } | undefined;

  constructor(dependencies: GrantConnectionsDependencies) {
    this.dependencies = dependencies;
  }

  /** @param grants those of the connection's newest request. They replace the earlier ones */
  note(connection: Duplex, grants: readonly Grant[]): void {
    const isNew = !this.open.has(connection);
    if (connection.destroyed || (isNew && grants.length === 0)) {
      return;
    }
    if (isNew) {
      connection.once('close', () => this.forget(connection));
    }
    this.open.set(connection, grants);
    this.reviewAtEnd(grants);
  }

  /** Call it when the grants have changed. */
  review(): void {
    if (this.open.size > 0) {
      this.cutAt(this.dependencies.clock.now() + LAST_ANSWER_MS);
    }
  }

  private forget(connection: Duplex): void {
    this.open.delete(connection);
    if (this.open.size === 0) {
      this.next?.timer.cancel();
      this.next = undefined;
    }
  }

  private reviewAtEnd(grants: readonly Grant[]): void {
    for (const { spec } of grants) {
      if (spec.endsAt !== 0) {
        this.cutAt(spec.endsAt);
      }
    }
  }

  private cutAt(at: number): void {
    if (this.next !== undefined && this.next.at <= at) {
      return;
    }
    const { clock } = this.dependencies;
    this.next?.timer.cancel();
    const delayMs = Math.min(Math.max(0, at - clock.now()), LONGEST_WAIT_MS);
    this.next = { at, timer: clock.after(delayMs, () => this.cut()) };
  }

  private cut(): void {
    this.next = undefined;
    for (const [connection, grants] of this.open) {
      if (grants.every(this.dependencies.isLiving)) {
        this.reviewAtEnd(grants);
      } else {
        connection.destroy();
      }
    }
  }
}
