// Keeps channels to other nodes open between requests. `docker exec` makes four requests, and a new channel needs a
// round through the leader. Knows nothing of what the requests mean.
import type { Duplex } from 'node:stream';
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';

/** Longer than the pauses of a script, and much shorter than the time for which the node keeps an idle connection. */
const IDLE_MS = 10_000;
/** Idle channels count against the manager's limits, for one node and for all. */
const IDLE_MAX = 16;
/** An idle channel has nothing to say. After any of these it is of no use. */
const LOSSES = ['data', 'end', 'error', 'close'] as const;

export interface ChannelPoolDependencies {
  readonly clock: Clock;
  readonly open: (nodeId: Id) => Duplex;
}

export class ChannelPool {
  private readonly dependencies: ChannelPoolDependencies;
  private readonly idle = new Map<Duplex, { readonly nodeId: Id; readonly release: () => void }>();

  constructor(dependencies: ChannelPoolDependencies) {
    this.dependencies = dependencies;
  }

  /** An idle channel to the node, or a new one. */
  take(nodeId: Id): Duplex {
    for (const [channel, kept] of this.idle) {
      if (kept.nodeId === nodeId && !channel.destroyed) {
        kept.release();
        return channel;
      }
    }
    return this.dependencies.open(nodeId);
  }

  /** Takes back a channel whose request and answer are complete. */
  give(nodeId: Id, channel: Duplex): void {
    if (this.idle.size >= IDLE_MAX || !channel.readable || !channel.writable) {
      channel.destroy();
      return;
    }
    const drop = (): void => {
      release();
      channel.destroy();
    };
    const timer = this.dependencies.clock.after(IDLE_MS, drop);
    const release = (): void => {
      timer.cancel();
      this.idle.delete(channel);
      for (const event of LOSSES) {
        channel.off(event, drop);
      }
    };
    for (const event of LOSSES) {
      channel.on(event, drop);
    }
    this.idle.set(channel, { nodeId, release });
  }

  stop(): void {
    for (const channel of this.idle.keys()) {
      channel.destroy();
    }
  }
}
