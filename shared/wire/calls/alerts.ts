// Codecs of the calls on alerts.
import type { AlertStatus, MuteRequest, Outage } from '../../protocol/alerts.ts';
import { integer } from '../fields.ts';
import { messages } from '../messages.ts';
import {
  channelKinds,
  decodeChannelSpec,
  decodeMute,
  decodeReport,
  decodeSubject,
  encodeChannelSpec,
} from '../objects/alert.ts';
import { bytesCodec } from '../schema.ts';

export const channelSpec = bytesCodec(
  messages.message('AlertChannelSpec'),
  encodeChannelSpec,
  decodeChannelSpec,
);

export const alertStatus = bytesCodec(
  messages.message('AlertStatus'),
  ({ channels, alerts, mutes }: AlertStatus) => ({
    channels: channels.map((channel) => ({ ...channel, type: channelKinds.encode(channel.type) })),
    alerts,
    mutes,
  }),
  (wire): AlertStatus => ({
    channels: wire.channels.map(({ name, type, waiting, error, failingSince }) => ({
      name,
      type: channelKinds.decode(type, 'AlertChannelView.type'),
      waiting,
      error,
      failingSince: integer(failingSince, 'AlertChannelView.failing_since'),
    })),
    alerts: wire.alerts.map(decodeReport),
    mutes: wire.mutes.map(decodeMute),
  }),
);

export const muteRequest = bytesCodec(
  messages.message('AlertMuteRequest'),
  (request: MuteRequest) => request,
  ({ subject, forMs }): MuteRequest => ({
    subject: decodeSubject(subject),
    forMs: integer(forMs, 'AlertMuteRequest.for_ms'),
  }),
);

export const outageReport = bytesCodec(
  messages.message('AlertOutage'),
  (outage: Outage) => outage,
  ({ hostname, since, until, told }): Outage => ({
    hostname,
    since: integer(since, 'AlertOutage.since'),
    until: integer(until, 'AlertOutage.until'),
    told,
  }),
);
