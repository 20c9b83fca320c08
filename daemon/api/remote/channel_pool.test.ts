import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { ChannelPool } from './channel_pool.ts';

function poolWithIdleChannel() {
  const clock = new VirtualClock();
  const pool = new ChannelPool({ clock, open: () => new Duplex({ read: () => undefined }) });
  const channel = pool.take('n1');
  pool.give('n1', channel);
  return { clock, pool, channel };
}

describe('an idle channel', () => {
  it('serves the next request to its node, and only that one', async () => {
    const { clock, pool, channel } = poolWithIdleChannel();
    expect(pool.take('n2')).not.toBe(channel);
    expect(pool.take('n1')).toBe(channel);
    expect(pool.take('n1')).not.toBe(channel);
    await clock.advance(60_000);
    expect(channel.destroyed).toBe(false);
  });

  it('is closed when nobody needs it', async () => {
    const { clock, channel } = poolWithIdleChannel();
    await clock.advance(10_000);
    expect(channel.destroyed).toBe(true);
  });

  it.each([
    ['ends it', null],
    ['sends an answer that nobody asked for', 'HTTP/1.1 200 OK\r\n\r\n'],
  ])('is not used again when the node %s', async (_, sent) => {
    const { pool, channel } = poolWithIdleChannel();
    channel.push(sent);
    await once(channel, 'close');
    expect(pool.take('n1')).not.toBe(channel);
  });

  it('is not kept beside too many others', () => {
    const { pool } = poolWithIdleChannel();
    const channels = Array.from({ length: 40 }, () => pool.take('n1'));
    for (const channel of channels) {
      pool.give('n1', channel);
    }
    expect(channels.filter(({ destroyed }) => !destroyed)).toHaveLength(16);
  });
});
