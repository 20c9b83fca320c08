// Judges the channels of alerts: one that fails, and a cluster that would tell nobody. Pure.
import { counted } from '../formats/amount_text.ts';
import type { ChannelView } from '../protocol/alerts.ts';
import { type Finding, spanText } from './finding.ts';

/** False for a cluster that has only heartbeats. */
export function isEveryChannelFailing(channels: readonly Pick<ChannelView, 'type' | 'error'>[]): boolean {
  const takers = channels.filter(({ type }) => type !== 'heartbeat');
  return takers.length > 0 && takers.every(({ error }) => error !== '');
}

export function* checkChannels(channels: readonly ChannelView[], now: number): Generator<Finding> {
  if (channels.every(({ type }) => type === 'heartbeat')) {
    yield {
      kind: 'channel-none',
      severity: 'note',
      check: 'alerts',
      node: '',
      problem: 'No channel takes alerts, so skein tells nobody when something is wrong.',
      command: 'skein alert add --help',
    };
  }
  const isPulseStopped = channels.some(({ type }) => type === 'heartbeat') && isEveryChannelFailing(channels);
  const pulse = isPulseStopped ? ' No heartbeat is sent until a channel takes alerts again.' : '';
  for (const { name, waiting, error, failingSince } of channels.filter(({ error }) => error !== '')) {
    const backlog = waiting === 0 ? '' : ` It has not taken ${counted(waiting, 'message')}.`;
    yield {
      kind: 'channel-fails',
      severity: 'warning',
      check: 'alerts',
      node: '',
      subject: { kind: 'channel', name },
      problem: `Channel ${name} has failed for ${spanText(now - failingSince)}: ${error}.${backlog}${pulse}`,
      command: `skein alert test ${name}`,
    };
  }
}
