// Channels: streams of bytes between a manager and any node. A manager's daemon opens one, the leader tells the node,
// and the node calls the manager that waits. Workers need no open port, and no byte crosses the leader.
import type { Id } from '../model/meta.ts';
import type { ManagerPeer } from './dispatcher.ts';
import type { CallContext } from './peer.ts';

/** Largest piece of data in one message of a channel: large enough for speed, small enough to share a connection. */
export const MAX_CHANNEL_DATA_BYTES = 256 * 1024;

export type ChannelMessage =
  /** The first message of `open`. */
  | { readonly kind: 'open'; readonly nodeId: Id }
  /** The first message of `join`. */
  | { readonly kind: 'join'; readonly channelId: Id }
  /** To the opener: the node has joined. */
  | { readonly kind: 'ready' }
  | { readonly kind: 'data'; readonly data: Uint8Array }
  /** This side sends no more data. */
  | { readonly kind: 'end' };

/** Served by every manager. */
export interface ChannelService {
  /** For the manager's own daemon, and other managers. */
  open(messages: AsyncIterable<ChannelMessage>, context: CallContext): AsyncIterable<ChannelMessage>;
  /** For agents. */
  join(messages: AsyncIterable<ChannelMessage>, context: CallContext): AsyncIterable<ChannelMessage>;
}

export interface ChannelAnnouncement {
  readonly nodeId: Id;
  readonly channelId: Id;
  /** The manager that waits for the node. */
  readonly manager: ManagerPeer;
}

/** Served by the leader, because it has the sessions of all nodes. */
export interface ChannelAnnouncer {
  /** @throws SkeinError `node-unreachable`, `node-too-old` */
  announce(announcement: ChannelAnnouncement, context: CallContext): Promise<void>;
}
