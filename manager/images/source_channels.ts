// Opens the way from a node that keeps an image to this manager. A layer takes a direct channel, because the server of
// grpc-js lets only 64 KiB be under way: 6 MB/s at a round trip of 10 ms.
import type { Socket } from 'node:net';
import { addAbortSignal, type Duplex, pipeline } from 'node:stream';
import { inBatches } from '../../shared/async/batches.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { CurrentIdentity } from '../../shared/identity/identity.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ChannelService } from '../../shared/protocol/channels.ts';
import type { Random } from '../../shared/random.ts';
import { ChannelStream } from '../../shared/rpc/channels/channel_stream.ts';
import { DirectChannels } from '../../shared/rpc/channels/direct_channel.ts';
import { sourceFailed } from './errors.ts';

export interface SourceChannelsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly identity: CurrentIdentity;
  readonly channels: Pick<ChannelService, 'open'>;
}

export interface SourceRequest {
  readonly nodeId: Id;
  /** A whole request of HTTP. */
  readonly text: string;
  /** The answer may be worth a connection of its own. */
  readonly mayBeLarge: boolean;
}

export class SourceChannels {
  private readonly dependencies: SourceChannelsDependencies;
  private readonly direct: DirectChannels;

  constructor(dependencies: SourceChannelsDependencies) {
    const { clock, random, identity } = dependencies;
    this.dependencies = dependencies;
    this.direct = new DirectChannels({
      clock,
      random,
      identity: () => identity,
      open: (nodeId) => this.openOrdinary(nodeId),
    });
  }

  /** Takes a connection from the listener. False if its ticket is not from here. */
  take(ticket: Id, socket: Socket): boolean {
    const isAwaited = this.direct.awaits(ticket);
    if (isAwaited) {
      this.direct.take(ticket, socket);
    }
    return isAwaited;
  }

  /** The bytes of the node's answer. */
  async *ask({ nodeId, text, mayBeLarge }: SourceRequest, signal: AbortSignal): AsyncGenerator<Buffer> {
    const channel = mayBeLarge ? await this.openDirect(nodeId) : this.openOrdinary(nodeId);
    try {
      addAbortSignal(signal, channel).write(text);
      // The reader of the batches gets the error.
      yield* pipeline(channel, inBatches(this.dependencies.clock), () => undefined);
    } catch (error) {
      throw error instanceof SkeinError ? error : sourceFailed(errorMessage(error));
    } finally {
      channel.destroy();
    }
  }

  openDirect(nodeId: Id): Promise<Duplex> {
    return this.direct.open(nodeId).catch((error: unknown) => {
      this.dependencies.log.info(
        { node: nodeId, error: errorMessage(error) },
        'a copy gets no direct channel',
      );
      return this.openOrdinary(nodeId);
    });
  }

  openOrdinary(nodeId: Id): Duplex {
    const channel = new ChannelStream();
    // It may fail before its reader has come.
    channel.on('error', () => undefined);
    const context = { peer: { kind: 'local' }, signal: channel.signal } as const;
    const answers = this.dependencies.channels.open(channel.outgoing({ kind: 'open', nodeId }), context);
    channel.receive(answers[Symbol.asyncIterator]());
    return channel;
  }
}
