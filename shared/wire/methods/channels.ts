// Calls of channels: a daemon opens one at its own manager, a node joins it there, the leader tells the node.
import type { ChannelAnnouncer, ChannelService } from '../../protocol/channels.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { channelAnnouncement, channelMessage } from '../calls/channels.ts';
import { emptyResponse } from '../calls/empty.ts';
import { streamMethods, unaryMethods } from './build.ts';

/** The leader answers from memory; longer means that it is stuck. */
const ANNOUNCE_TIMEOUT_MS = 5_000;

export const channelMethods: MethodTable<ChannelService> = {
  open: streamMethods('Channels', ['manager', 'local']).bidi('Open', channelMessage, channelMessage),
  join: streamMethods('Channels', ['worker', 'manager']).bidi('Join', channelMessage, channelMessage),
};

export const channelAnnouncerMethods: MethodTable<ChannelAnnouncer> = {
  announce: unaryMethods('ChannelAnnouncer', ['manager', 'local'], ANNOUNCE_TIMEOUT_MS).unary(
    'Announce',
    channelAnnouncement,
    emptyResponse,
  ),
};
