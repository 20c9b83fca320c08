// Joins the two ends of each channel. The daemon of this manager opens a channel, the leader tells the node, and the
// node calls this manager. Each side is read only as fast as the other one takes messages, so a slow side slows only
// its own channel.
import type { Clock } from '../../shared/clock.ts';
import { newId } from '../../shared/ids.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ChannelAnnouncer, ChannelMessage, ChannelService } from '../../shared/protocol/channels.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { Random } from '../../shared/random.ts';
import { AbortableWaits } from '../../shared/rpc/flow.ts';
import { badChannel, channelCut, nodeSilent, noSuchChannel, tooManyChannels } from './errors.ts';

/** Each channel holds a few messages in memory. MAX_CALLS_PER_WORKER keeps one node from taking all of them. */
const MAX_CHANNELS = 1_024;
/** Below what a node joins (CHANNELS_MAX in worker/agent), so that too many are refused here, with a reason. */
const MAX_CHANNELS_PER_NODE = 128;
/** A node answers in milliseconds; one that just lost its manager connects again within seconds. */
const JOIN_WAIT_MS = 10_000;
/** A channel is cut when its node is down at two checks in a row. The server's pings would need a minute. */
const NODE_CHECK_MS = 2_000;

type Messages = AsyncIterator<ChannelMessage>;

export interface SwitchboardDependencies {
  readonly clock: Clock;
  readonly random: Random;
  /** Tells a node of its channel, through the leader. */
  readonly announcer: ChannelAnnouncer;
  /** How nodes reach this manager. */
  readonly self: () => ManagerPeer;
  readonly isDown: (nodeId: Id) => boolean;
}

/** One channel between its opener and a node. */
class Channel {
  readonly nodeId: Id;
  readonly over = new AbortController();
  private readonly fromOpener: Messages;
  private joined: ((messages: Messages) => void) | undefined;
  readonly fromNode: Promise<Messages>;
  private readonly openEnds = new Set<'client' | 'node'>(['client', 'node']);
  private allEnded: () => void = () => undefined;
  private readonly ended: Promise<void>;

  constructor(nodeId: Id, fromOpener: Messages) {
    this.nodeId = nodeId;
    this.fromOpener = fromOpener;
    this.fromNode = new Promise((resolve) => {
      this.joined = resolve;
    });
    this.ended = new Promise((resolve) => {
      this.allEnded = resolve;
    });
  }

  /**
   * Joins the node's end. A channel has only one.
   * @returns the messages of the client
   */
  join(fromNode: Messages): Messages {
    if (this.joined === undefined) {
      throw noSuchChannel();
    }
    this.joined(fromNode);
    this.joined = undefined;
    return this.fromOpener;
  }

  /**
   * Forwards the messages of one side. Ends when both sides have ended, because the end of a call closes both
   * directions.
   */
  async *relay(from: 'client' | 'node', messages: Messages): AsyncGenerator<ChannelMessage, void, undefined> {
    const waits = new AbortableWaits(this.over.signal);
    try {
      for (;;) {
        const next = await waits.wait(() => messages.next());
        if (next.done === true) {
          throw channelCut(from);
        }
        if (next.value.kind !== 'data' && next.value.kind !== 'end') {
          throw badChannel(`"${next.value.kind}" may come first only`);
        }
        yield next.value;
        if (next.value.kind === 'end') {
          break;
        }
      }
      this.openEnds.delete(from);
      if (this.openEnds.size === 0) {
        this.allEnded();
      }
      await waits.wait(() => this.ended);
    } finally {
      waits.end();
    }
  }
}

export class Switchboard implements ChannelService {
  private readonly dependencies: SwitchboardDependencies;
  private readonly channels = new Map<Id, Channel>();

  constructor(dependencies: SwitchboardDependencies) {
    this.dependencies = dependencies;
  }

  async *open(
    messages: AsyncIterable<ChannelMessage>,
    context: CallContext,
  ): AsyncGenerator<ChannelMessage, void, undefined> {
    const { announcer, random, self } = this.dependencies;
    const fromOpener = messages[Symbol.asyncIterator]();
    const first = await fromOpener.next();
    if (first.done === true || first.value.kind !== 'open') {
      throw badChannel('the first message must name the node');
    }
    const { nodeId } = first.value;
    const toNode = [...this.channels.values()].filter((channel) => channel.nodeId === nodeId).length;
    if (this.channels.size >= MAX_CHANNELS) {
      throw tooManyChannels(MAX_CHANNELS);
    }
    if (toNode >= MAX_CHANNELS_PER_NODE) {
      throw tooManyChannels(MAX_CHANNELS_PER_NODE);
    }
    const channelId = newId(random);
    const channel = new Channel(nodeId, fromOpener);
    this.channels.set(channelId, channel);
    const release = endWith(context, channel, 'client');
    try {
      await announcer.announce({ nodeId, channelId, manager: self() }, context);
      const fromNode = await this.nodeOf(channel);
      yield { kind: 'ready' };
      yield* channel.relay('node', fromNode);
    } finally {
      release();
      this.channels.delete(channelId);
      channel.over.abort(channelCut('client'));
    }
  }

  async *join(
    messages: AsyncIterable<ChannelMessage>,
    context: CallContext,
  ): AsyncGenerator<ChannelMessage, void, undefined> {
    const { peer } = context;
    const fromNode = messages[Symbol.asyncIterator]();
    const first = await fromNode.next();
    if (first.done === true || first.value.kind !== 'join') {
      throw badChannel('the first message must name the channel');
    }
    const channel = this.channels.get(first.value.channelId);
    if (channel === undefined || peer.kind !== 'node' || peer.nodeId !== channel.nodeId) {
      throw noSuchChannel();
    }
    const fromOpener = channel.join(fromNode);
    const release = endWith(context, channel, 'node');
    const endWatch = this.watchNode(channel);
    try {
      yield* channel.relay('client', fromOpener);
    } finally {
      endWatch();
      release();
      channel.over.abort(channelCut('node'));
    }
  }

  /** @returns a function that ends the watch */
  private watchNode({ nodeId, over }: Channel): () => void {
    const { clock, isDown } = this.dependencies;
    let wasDown = false;
    const check = (): void => {
      if (wasDown && isDown(nodeId)) {
        over.abort(channelCut('node'));
      } else {
        wasDown = isDown(nodeId);
        timer = clock.after(NODE_CHECK_MS, check);
      }
    };
    let timer = clock.after(NODE_CHECK_MS, check);
    return () => timer.cancel();
  }

  private async nodeOf(channel: Channel): Promise<Messages> {
    const timer = this.dependencies.clock.after(JOIN_WAIT_MS, () =>
      channel.over.abort(nodeSilent(JOIN_WAIT_MS)),
    );
    const waits = new AbortableWaits(channel.over.signal);
    try {
      return await waits.wait(() => channel.fromNode);
    } finally {
      waits.end();
      timer.cancel();
    }
  }
}

/** The end of one side's call ends the channel. */
function endWith({ signal }: CallContext, channel: Channel, who: 'client' | 'node'): () => void {
  const onAbort = (): void => channel.over.abort(channelCut(who));
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) {
    onAbort();
  }
  return () => signal.removeEventListener('abort', onAbort);
}
