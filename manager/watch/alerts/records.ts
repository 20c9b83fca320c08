// Reads and writes the table of alerts. A message stays until every channel has taken it.
import {
  type Alerting,
  type AlertingDetails,
  type AlertMessage,
  type Channel,
  NEW_WATCH,
  type Notice,
  type Watch,
} from '../../../shared/model/alert.ts';
import type { ChannelView } from '../../../shared/protocol/alerts.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';

const WATCH_ID = 'watch';
/** For a channel that stays down. Its next message says how many it has missed. */
const MAX_WAITING_MESSAGES = 200;
/** With leading zeros, the order of ids is that of the messages. */
const SERIAL_DIGITS = 12;

const channelId = (name: string) => `channel-${name}`;
const messageId = (serial: number) => `message-${String(serial).padStart(SERIAL_DIGITS, '0')}`;

export function hasChannels(view: ReadView): boolean {
  return view.count('alerting') > 0;
}

export function channelsOf(view: ReadView): readonly Channel[] {
  return [...view.all('alerting')].filter((one) => one.kind === 'channel').map(({ channel }) => channel);
}

export function channelOf(view: ReadView, name: string): Channel | undefined {
  const record = view.get('alerting', channelId(name));
  return record?.kind === 'channel' ? record.channel : undefined;
}

export function watchOf(view: ReadView): Watch {
  const record = view.get('alerting', WATCH_ID);
  return record?.kind === 'watch' ? record.watch : NEW_WATCH;
}

function messagesOf(view: ReadView): readonly AlertMessage[] {
  return [...view.all('alerting')].filter((one) => one.kind === 'message').map(({ message }) => message);
}

/** Oldest first. */
export function waitingFor(view: ReadView, { type, delivered }: Channel): readonly AlertMessage[] {
  return type === 'heartbeat' ? [] : messagesOf(view).filter(({ serial }) => serial > delivered);
}

export function channelViews(view: ReadView): readonly ChannelView[] {
  return channelsOf(view).map((channel) => ({
    name: channel.name,
    type: channel.type,
    waiting: waitingFor(view, channel).length,
    error: channel.error,
    failingSince: channel.failingSince,
  }));
}

export function putChannel(tx: WriteTransaction, channel: Channel): void {
  put(tx, channelId(channel.name), { kind: 'channel', channel });
  dropDelivered(tx);
}

/** With the last channel, all records go. */
export function dropChannel(tx: WriteTransaction, name: string): void {
  tx.remove('alerting', channelId(name));
  dropDelivered(tx);
  for (const { id } of channelsOf(tx).length === 0 ? [...tx.all('alerting')] : []) {
    tx.remove('alerting', id);
  }
}

/** The messages are in the same transaction as the record that says that they were told. */
export function putWatch(tx: WriteTransaction, watch: Watch, notices: readonly Notice[] = []): void {
  dropDelivered(tx);
  for (const [index, notice] of notices.entries()) {
    const serial = watch.lastSerial + index + 1;
    put(tx, messageId(serial), { kind: 'message', message: { ...notice, serial } });
  }
  put(tx, WATCH_ID, { kind: 'watch', watch: { ...watch, lastSerial: watch.lastSerial + notices.length } });
}

/** The cluster has sent further messages since its state was saved. The time in seconds is above all their serials. */
export function skipUsedSerials(tx: WriteTransaction): void {
  if (hasChannels(tx)) {
    const watch = watchOf(tx);
    const lastSerial = Math.max(watch.lastSerial, Math.floor(tx.now / 1_000));
    putWatch(tx, { ...watch, lastSerial });
    for (const channel of channelsOf(tx)) {
      putChannel(tx, { ...channel, delivered: lastSerial });
    }
  }
}

/** Stores how a try has ended. @param error empty if the channel has answered */
export function noteTry(tx: WriteTransaction, tried: Channel, error: string, serial = 0): void {
  const channel = channelOf(tx, tried.name);
  if (channel?.address === tried.address && (channel.error !== error || channel.delivered < serial)) {
    const failingSince = error === '' ? 0 : channel.failingSince || tx.now;
    putChannel(tx, { ...channel, delivered: Math.max(channel.delivered, serial), error, failingSince });
  }
}

function dropDelivered(tx: WriteTransaction): void {
  const takers = channelsOf(tx).filter(({ type }) => type !== 'heartbeat');
  const taken = Math.min(...takers.map(({ delivered }) => delivered));
  const last = Math.max(taken, watchOf(tx).lastSerial - MAX_WAITING_MESSAGES);
  for (const { serial } of messagesOf(tx).filter((message) => message.serial <= last)) {
    tx.remove('alerting', messageId(serial));
  }
}

function put(tx: WriteTransaction, id: string, details: AlertingDetails): void {
  const stored = tx.get('alerting', id);
  const record: Alerting = {
    id,
    meta: stored?.meta ?? { version: 0, createdAt: 0, updatedAt: 0 },
    ...details,
  };
  if (stored === undefined) {
    tx.create('alerting', record);
  } else {
    tx.update('alerting', record);
  }
}
