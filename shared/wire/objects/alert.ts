// Codec of the stored records of alerts.
import type {
  AlertEvent,
  Alerting,
  AlertingDetails,
  AlertReport,
  ChannelKind,
  ChannelSpec,
  Mute,
  Subject,
  Watch,
} from '../../model/alert.ts';
import { enumCodec, integer, malformed, nonEmpty, required } from '../fields.ts';
import type { AlertChannelKind__Output } from '../generated/skein/v1/AlertChannelKind.ts';
import type { AlertChannelSpec__Output } from '../generated/skein/v1/AlertChannelSpec.ts';
import type { AlertEvent__Output } from '../generated/skein/v1/AlertEvent.ts';
import type { Alerting__Output } from '../generated/skein/v1/Alerting.ts';
import type { AlertMute__Output } from '../generated/skein/v1/AlertMute.ts';
import type { AlertReport__Output } from '../generated/skein/v1/AlertReport.ts';
import type { AlertSubject__Output } from '../generated/skein/v1/AlertSubject.ts';
import type { AlertWatch__Output } from '../generated/skein/v1/AlertWatch.ts';
import type { Encoded } from '../schema.ts';
import { decodeMeta, encodeMeta } from './meta.ts';

export const channelKinds = enumCodec<AlertChannelKind__Output, ChannelKind>()({
  ALERT_CHANNEL_KIND_UNSPECIFIED: undefined,
  ALERT_CHANNEL_KIND_NTFY: 'ntfy',
  ALERT_CHANNEL_KIND_MAIL: 'mail',
  ALERT_CHANNEL_KIND_WEBHOOK: 'webhook',
  ALERT_CHANNEL_KIND_SLACK: 'slack',
  ALERT_CHANNEL_KIND_DISCORD: 'discord',
  ALERT_CHANNEL_KIND_HEARTBEAT: 'heartbeat',
});

const alertEvents = enumCodec<AlertEvent__Output, AlertEvent>()({
  ALERT_EVENT_UNSPECIFIED: undefined,
  ALERT_EVENT_BEGIN: 'begin',
  ALERT_EVENT_WORSE: 'worse',
  ALERT_EVENT_REMINDER: 'reminder',
  ALERT_EVENT_END: 'end',
  ALERT_EVENT_TEST: 'test',
});

export function encodeAlerting(record: Alerting): Encoded<Alerting__Output> {
  const channel = record.kind === 'channel' ? record.channel : undefined;
  const message = record.kind === 'message' ? record.message : undefined;
  return {
    id: record.id,
    meta: encodeMeta(record.meta),
    channel: channel && {
      spec: encodeChannelSpec(channel),
      delivered: channel.delivered,
      error: channel.error,
      failingSince: channel.failingSince,
      missed: channel.missed ?? 0,
      unheard: channel.unheard ?? [],
    },
    message: message && { ...message, event: alertEvents.encode(message.event) },
    watch: record.kind === 'watch' ? record.watch : undefined,
  };
}

export function decodeAlerting(wire: Alerting__Output): Alerting {
  return {
    id: nonEmpty(wire.id, 'Alerting.id'),
    meta: decodeMeta(wire.meta, 'Alerting'),
    ...decodeDetails(wire),
  };
}

function decodeDetails(wire: Alerting__Output): AlertingDetails {
  switch (wire.variant) {
    case 'channel': {
      const { spec, delivered, error, failingSince, missed, unheard } = required(
        wire.channel,
        'Alerting.channel',
      );
      const channel = {
        ...decodeChannelSpec(required(spec, 'AlertChannel.spec')),
        delivered: integer(delivered, 'AlertChannel.delivered'),
        error,
        failingSince: integer(failingSince, 'AlertChannel.failing_since'),
        ...(missed > 0 && { missed }),
        ...(unheard.length > 0 && { unheard: unheard.map((one) => integer(one, 'AlertChannel.unheard')) }),
      };
      return { kind: 'channel', channel };
    }
    case 'message': {
      const { serial, event, at, report } = required(wire.message, 'Alerting.message');
      const message = {
        serial: integer(serial, 'AlertMessage.serial'),
        event: alertEvents.decode(event, 'AlertMessage.event'),
        at: integer(at, 'AlertMessage.at'),
        report: decodeReport(required(report, 'AlertMessage.report')),
      };
      return { kind: 'message', message };
    }
    case 'watch':
      return { kind: 'watch', watch: decodeWatch(required(wire.watch, 'Alerting.watch')) };
    default:
      throw malformed('Alerting.variant', 'is missing');
  }
}

export function encodeChannelSpec(spec: ChannelSpec): Encoded<AlertChannelSpec__Output> {
  const { name, type, address, rootPem } = spec;
  return { name, type: channelKinds.encode(type), address, rootPem };
}

export function decodeChannelSpec({ name, type, address, rootPem }: AlertChannelSpec__Output): ChannelSpec {
  return { name, type: channelKinds.decode(type, 'AlertChannelSpec.type'), address, rootPem };
}

export function decodeSubject(wire: AlertSubject__Output | null): Subject {
  const { kind, name } = required(wire, 'AlertSubject');
  return { kind, name };
}

export function decodeMute({ subject, until }: AlertMute__Output): Mute {
  return { subject: decodeSubject(subject), until: integer(until, 'AlertMute.until') };
}

export function decodeReport(wire: AlertReport__Output): AlertReport {
  return {
    number: integer(wire.number, 'AlertReport.number'),
    title: wire.title,
    subject: decodeSubject(wire.subject),
    isCritical: wire.isCritical,
    since: integer(wire.since, 'AlertReport.since'),
    findings: wire.findings.map(({ isCritical, check, node, problem, commands }) => ({
      isCritical,
      check,
      node,
      problem,
      commands,
    })),
    omitted: wire.omitted,
    services: wire.services,
  };
}

function decodeWatch(wire: AlertWatch__Output): Watch {
  return {
    suspects: wire.suspects.map(({ id, witnesses, since, dueAt }) => ({
      id,
      witnesses,
      since: integer(since, 'AlertSuspect.since'),
      dueAt: integer(dueAt, 'AlertSuspect.due_at'),
    })),
    alerts: wire.alerts.map(({ report, faults, toldAt, clearSince, relapses }) => ({
      report: decodeReport(required(report, 'Alert.report')),
      faults: faults.map(({ id, witnesses }) => ({ id, witnesses })),
      toldAt: integer(toldAt, 'Alert.told_at'),
      clearSince: integer(clearSince, 'Alert.clear_since'),
      relapses,
    })),
    ended: wire.ended.map(({ id, endedAt, relapses }) => ({
      id,
      endedAt: integer(endedAt, 'AlertEndedFault.ended_at'),
      relapses,
    })),
    mutes: wire.mutes.map(decodeMute),
    lastNumber: integer(wire.lastNumber, 'AlertWatch.last_number'),
    lastSerial: integer(wire.lastSerial, 'AlertWatch.last_serial'),
    outageEndedAt: integer(wire.outageEndedAt, 'AlertWatch.outage_ended_at'),
  };
}
