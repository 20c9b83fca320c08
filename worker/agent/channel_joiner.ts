// The node's end of channels. When a manager waits for this node, the joiner calls that manager and hands the stream
// of bytes to `accept`. The agent's session uses another connection, so a large copy does not delay heartbeats.
import type { Duplex } from 'node:stream';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ChannelService } from '../../shared/protocol/channels.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import { ChannelStream } from '../../shared/rpc/channels/channel_stream.ts';
import { type joinDirectly, ticketIn } from '../../shared/rpc/channels/direct_channel.ts';

/** Below MAX_CALLS_PER_WORKER, because the session and the logs need calls too. */
const CHANNELS_MAX = 200;

export interface ChannelJoinerDependencies {
  readonly log: Logger;
  /** Makes a client that has a connection of its own. */
  readonly dial: (address: string) => ChannelService;
  /** Makes the connection of a direct channel. */
  readonly dialDirectly: (invitation: Parameters<typeof joinDirectly>[1]) => Promise<Duplex>;
  /** Serves the bytes that come from a client of that manager. */
  readonly accept: (stream: Duplex, manager: ManagerPeer) => void;
}

export class ChannelJoiner {
  private readonly dependencies: ChannelJoinerDependencies;
  private readonly open = new Set<ChannelStream>();

  constructor(dependencies: ChannelJoinerDependencies) {
    this.dependencies = dependencies;
  }

  join({ channelId, manager }: { readonly channelId: Id; readonly manager: ManagerPeer }): void {
    const { log, dial } = this.dependencies;
    if (this.open.size >= CHANNELS_MAX) {
      log.warn(
        { manager: manager.nodeId, limit: CHANNELS_MAX },
        'too many channels are open; refusing another one',
      );
      return;
    }
    const stream = new ChannelStream();
    this.open.add(stream);
    stream.once('close', () => this.open.delete(stream));
    stream.on('error', (error: unknown) =>
      log.debug({ manager: manager.nodeId, error: errorMessage(error) }, 'a channel was cut'),
    );
    const messages = dial(manager.address).join(stream.outgoing({ kind: 'join', channelId }), {
      peer: { kind: 'local' },
      signal: stream.signal,
    });
    stream.receive(messages[Symbol.asyncIterator]());
    stream.once('data', (first: Buffer) => this.serve(stream, first, manager));
  }

  /** The first bytes are a request for the API, or they ask for a direct channel. */
  private serve(channel: ChannelStream, first: Buffer, manager: ManagerPeer): void {
    const { dialDirectly, accept } = this.dependencies;
    const ticket = ticketIn(first);
    if (ticket === undefined) {
      channel.pause().unshift(first);
      accept(channel, manager);
      channel.resume();
    } else {
      dialDirectly({ channel, manager, ticket }).then(
        (direct) => accept(direct, manager),
        (error: unknown) => channel.destroy(new Error(`no direct channel: ${errorMessage(error)}`)),
      );
    }
  }

  /** Cuts all channels, because the node leaves or the daemon stops. */
  stop(): void {
    for (const stream of this.open) {
      stream.destroy();
    }
  }
}
