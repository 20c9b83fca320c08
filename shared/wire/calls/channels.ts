// Codecs of channels: their announcement, and the messages that carry bytes.
import type { ChannelAnnouncement, ChannelMessage } from '../../protocol/channels.ts';
import type { ManagerPeer } from '../../protocol/dispatcher.ts';
import { malformed, nonEmpty, required } from '../fields.ts';
import type { ChannelAnnouncement__Output } from '../generated/skein/v1/ChannelAnnouncement.ts';
import type { ChannelMessage__Output } from '../generated/skein/v1/ChannelMessage.ts';
import type { ManagerPeer__Output } from '../generated/skein/v1/ManagerPeer.ts';
import { messages } from '../messages.ts';
import { bytesCodec, type Encoded } from '../schema.ts';

const NONE: Encoded<ChannelMessage__Output> = {
  open: undefined,
  join: undefined,
  ready: undefined,
  data: undefined,
  end: undefined,
};

function encodeMessage(message: ChannelMessage): Encoded<ChannelMessage__Output> {
  switch (message.kind) {
    case 'open':
      return { ...NONE, open: message.nodeId };
    case 'join':
      return { ...NONE, join: message.channelId };
    case 'ready':
      return { ...NONE, ready: {} };
    case 'data':
      return { ...NONE, data: message.data };
    case 'end':
      return { ...NONE, end: {} };
  }
}

function decodeMessage(wire: ChannelMessage__Output): ChannelMessage {
  switch (wire.variant) {
    case 'open':
      return { kind: 'open', nodeId: nonEmpty(wire.open ?? '', 'ChannelMessage.open') };
    case 'join':
      return { kind: 'join', channelId: nonEmpty(wire.join ?? '', 'ChannelMessage.join') };
    case 'ready':
      return { kind: 'ready' };
    case 'data':
      // Not copied, because the data is nearly all of the message that it keeps in memory.
      return { kind: 'data', data: required(wire.data, 'ChannelMessage.data') };
    case 'end':
      return { kind: 'end' };
    default:
      throw malformed('ChannelMessage.variant', 'is missing');
  }
}

export function encodeManager({ nodeId, address }: ManagerPeer): Encoded<ManagerPeer__Output> {
  return { nodeId, address };
}

export function decodeManager(wire: ManagerPeer__Output): ManagerPeer {
  return {
    nodeId: nonEmpty(wire.nodeId, 'ManagerPeer.node_id'),
    address: nonEmpty(wire.address, 'ManagerPeer.address'),
  };
}

function encodeAnnouncement(announcement: ChannelAnnouncement): Encoded<ChannelAnnouncement__Output> {
  const { nodeId, channelId, manager } = announcement;
  return { nodeId, channelId, manager: encodeManager(manager) };
}

function decodeAnnouncement(wire: ChannelAnnouncement__Output): ChannelAnnouncement {
  return {
    nodeId: nonEmpty(wire.nodeId, 'ChannelAnnouncement.node_id'),
    channelId: nonEmpty(wire.channelId, 'ChannelAnnouncement.channel_id'),
    manager: decodeManager(required(wire.manager, 'ChannelAnnouncement.manager')),
  };
}

export const channelMessage = bytesCodec(messages.message('ChannelMessage'), encodeMessage, decodeMessage);
export const channelAnnouncement = bytesCodec(
  messages.message('ChannelAnnouncement'),
  encodeAnnouncement,
  decodeAnnouncement,
);
