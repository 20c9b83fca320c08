// Sends the messages of the core. Ordinary messages go to the transport. Snapshots go with their data, and
// the core learns whether each one arrived.
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { RaftCore } from './core/raft.ts';
import type { Message, MessageOf, RaftId } from './core/types.ts';
import { SpareAppends, spareVoters } from './spare_appends.ts';
import type { RaftStorage } from './storage/storage.ts';
import type { Transport } from './transport/api.ts';

export interface OutgoingDependencies {
  readonly clock: Clock;
  readonly core: () => RaftCore;
  /** Works with the core, unless the member has stopped. */
  readonly inform: (work: (core: RaftCore) => void) => void;
  readonly log: Logger;
  readonly storage: RaftStorage;
  readonly transport: Transport;
}

export class Outgoing {
  private readonly dependencies: OutgoingDependencies;
  private readonly appends: SpareAppends;
  /** The index of the snapshot that is on its way to each member. */
  private readonly sending = new Map<RaftId, number>();

  constructor(dependencies: OutgoingDependencies, options: { readonly holdMs: number }) {
    this.dependencies = dependencies;
    const { clock, core, transport } = dependencies;
    const spare = (leader: RaftId) => spareVoters(core().members(), leader, core().progress());
    this.appends = new SpareAppends({ clock, spare, send: (messages) => transport.send(messages) }, options);
  }

  stop(): void {
    this.appends.stop();
  }

  send(messages: readonly Message[]): void {
    if (messages.length === 0) {
      return;
    }
    const snapshots = messages.filter((message) => message.kind === 'snapshot');
    this.appends.send(
      snapshots.length === 0 ? messages : messages.filter((message) => message.kind !== 'snapshot'),
    );
    for (const message of snapshots) {
      void this.sendSnapshot(message);
    }
  }

  /**
   * The lowest index of the snapshots that are on their way; infinite for none. Their receivers will need the
   * entries after it.
   */
  lowestSnapshot(): number {
    return Math.min(...this.sending.values());
  }

  private async sendSnapshot(message: MessageOf<'snapshot'>): Promise<void> {
    const { log, storage, transport } = this.dependencies;
    const { to, snapshot } = message;
    this.sending.set(to, snapshot.index);
    let delivered = false;
    try {
      await transport.sendSnapshot(message, storage.snapshots.read(snapshot));
      delivered = true;
      log.info({ to, index: snapshot.index }, 'snapshot sent, because the manager is behind the log');
    } catch (error) {
      log.warn({ to, index: snapshot.index, error: errorMessage(error) }, 'snapshot not delivered');
    }
    this.sending.delete(to);
    this.dependencies.inform((core) => core.reportSnapshot(to, delivered));
  }
}
