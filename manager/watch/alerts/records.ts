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
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { ChannelView } from '../../../shared/protocol/alerts.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';

const WATCH_ID = 'watch';
/** For a channel that stays down. Its next message says how many it has missed. */
const MAX_WAITING_MESSAGES = 200;
/** With leading zeros, the order of ids is that of the messages. */
const SERIAL_DIGITS = 12;

/** Above the number of alerts that can be open. */
const MAX_UNHEARD = 200;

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

export function putChannel(tx: WriteTransaction, { missed = 0, unheard = [], ...rest }: Channel): void {
  const managersKnowGaps = managerUpgradeProblem(tx.managers(), 'findings', '') === undefined;
  const channel = {
    ...rest,
    ...(managersKnowGaps && missed > 0 && { missed }),
    ...(managersKnowGaps && unheard.length > 0 && { unheard: unheard.slice(-MAX_UNHEARD) }),
  };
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
    const lastSerial = Math.max(watch.lastSerial, Math.floor(tx.timeOfDay / 1_000));
    putWatch(tx, { ...watch, lastSerial });
    for (const channel of channelsOf(tx)) {
      putChannel(tx, { ...channel, delivered: lastSerial });
    }
  }
}

/** Stores how a try has ended. @param error empty if the channel has answered */
export function noteTry(tx: WriteTransaction, tried: Channel, error: string): void {
  const channel = channelOf(tx, tried.name);
  if (channel?.address === tried.address && channel.error !== error) {
    const failingSince = error === '' ? 0 : channel.failingSince || tx.timeOfDay;
    putChannel(tx, { ...channel, error, failingSince });
  }
}

/** `needless`: it was not sent, and the channel has lost nothing by that. */
export type Fate = 'taken' | 'refused' | 'needless';

/** Moves the channel past a message. */
export function noteFate(tx: WriteTransaction, tried: Channel, message: AlertMessage, fate: Fate): void {
  const channel = channelOf(tx, tried.name);
  if (channel?.address !== tried.address || channel.delivered >= message.serial) {
    return;
  }
  const { number } = message.report;
  const missed = missedBefore(channel, message);
  const wasUnheard = message.event === 'begin' || channel.unheard?.includes(number) === true;
  const staysUnheard = wasUnheard && fate !== 'taken' && message.event !== 'end';
  const others = channel.unheard?.filter((one) => one !== number) ?? [];
  putChannel(tx, {
    ...channel,
    delivered: message.serial,
    missed: { taken: 0, refused: missed + 1, needless: missed }[fate],
    unheard: staysUnheard ? [...others, number] : others,
  });
}

/** Those that it has refused, and those that were dropped because too many waited. */
export function missedBefore({ missed = 0, delivered }: Channel, { serial }: AlertMessage): number {
  return missed + serial - delivered - 1;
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
