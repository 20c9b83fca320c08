import { randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { SkeinError } from '../../shared/errors.ts';
import type { ChannelAnnouncement } from '../../shared/protocol/channels.ts';
import type { Peer } from '../../shared/protocol/peer.ts';
import { systemRandom } from '../../shared/random.ts';
import { ChannelStream } from '../../shared/rpc/channels/channel_stream.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { Switchboard } from './switchboard.ts';

const MANAGER = { nodeId: 'manager', address: '192.0.2.1:2377' };

function peer(nodeId: string): Peer {
  return { kind: 'node', nodeId, role: 'worker', clusterId: 'cluster', address: '192.0.2.7' };
}

/** A switchboard whose announcements reach a node that joins as `joinsAs`, or does nothing. */
function scene(joinsAs?: string) {
  const clock = new VirtualClock();
  const nodeEnds: ChannelStream[] = [];
  /** Why the node's end failed. */
  const nodeFailures: unknown[] = [];
  const announced: ChannelAnnouncement[] = [];
  const down = new Set<string>();
  const switchboard: Switchboard = new Switchboard({
    clock,
    random: systemRandom,
    self: () => MANAGER,
    isDown: (nodeId) => down.has(nodeId),
    announcer: {
      announce: async (announcement) => {
        announced.push(announcement);
        if (joinsAs !== undefined) {
          const end = new ChannelStream();
          nodeEnds.push(end);
          end.on('error', (error) => nodeFailures.push(error));
          const first = { kind: 'join', channelId: announcement.channelId } as const;
          const context = { peer: peer(joinsAs), signal: end.signal };
          end.receive(switchboard.join(end.outgoing(first), context));
        }
      },
    },
  });
  const open = (nodeId: string): ChannelStream => {
    const end = new ChannelStream();
    const context = { peer: { kind: 'local' }, signal: end.signal } as const;
    end.receive(switchboard.open(end.outgoing({ kind: 'open', nodeId }), context));
    return end;
  };
  return { clock, open, nodeEnds, nodeFailures, announced, down };
}

/** Reads to the end and leaves the stream open: the consumers of node:stream would close both directions. */
function everything(stream: Duplex): Promise<Buffer> {
  const chunks: Buffer[] = [];
  return new Promise((resolve, reject) => {
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.once('end', () => resolve(Buffer.concat(chunks)));
    stream.once('error', reject);
  });
}

function failure(stream: Duplex): Promise<unknown> {
  return new Promise((resolve) => stream.once('error', resolve));
}

describe('a channel', () => {
  it('carries bytes both ways, even after one side has ended', async () => {
    const { open, nodeEnds, announced } = scene('node-a');
    const client = open('node-a');
    client.end('request');
    const answer = everything(client);
    await expect.poll(() => nodeEnds.length).toBe(1);
    const [node] = nodeEnds;
    expect(String(await everything(node as Duplex))).toBe('request');
    const large = randomBytes(3_000_000);
    node?.end(large);
    expect((await answer).equals(large)).toBe(true);
    expect(announced).toMatchObject([{ nodeId: 'node-a', manager: MANAGER }]);
  });

  it('makes a fast side wait for a slow one', async () => {
    const { open, nodeEnds } = scene('node-a');
    const client = open('node-a');
    client.on('data', () => undefined);
    await expect.poll(() => nodeEnds.length).toBe(1);
    let taken = 0;
    const piece = Buffer.alloc(100_000);
    while (taken < 100 && client.write(piece)) {
      taken += 1;
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(taken).toBeLessThan(100);
    client.destroy();
  });

  it('ends on the node when the client goes away', async () => {
    const { open, nodeEnds, nodeFailures } = scene('node-a');
    const client = open('node-a');
    client.on('data', () => undefined);
    await expect.poll(() => nodeEnds.length).toBe(1);
    client.destroy();
    await expect.poll(() => nodeFailures).toMatchObject([{ code: 'channel-cut' }]);
  });

  it('ends on the node when a client goes away that has ended its input', async () => {
    const { open, nodeEnds } = scene('node-a');
    const client = open('node-a').resume().end('request');
    await expect.poll(() => nodeEnds.length).toBe(1);
    const node = nodeEnds[0] as Duplex;
    await everything(node);
    client.destroy();
    await expect.poll(() => node.closed).toBe(true);
  });

  it('gives a slow client all that the node said before it went away', async () => {
    const { open, nodeEnds } = scene('node-a');
    const client = open('node-a');
    await expect.poll(() => nodeEnds.length).toBe(1);
    const node = nodeEnds[0] as Duplex;
    node.end('answer');
    await expect.poll(() => client.readableLength).toBeGreaterThan(0);
    node.destroy();
    await new Promise((resolve) => setImmediate(resolve));
    expect(String(await everything(client))).toBe('answer');
    await expect.poll(() => client.closed).toBe(true);
  });

  it('outlives a short outage of its node, and is cut when the node stays down', async () => {
    const { clock, open, nodeEnds, down } = scene('node-a');
    const client = open('node-a').resume();
    const failed = failure(client);
    await expect.poll(() => nodeEnds.length).toBe(1);
    down.add('node-a');
    await clock.advance(2_000);
    down.clear();
    await clock.advance(10_000);
    expect(client.destroyed).toBe(false);
    down.add('node-a');
    await clock.advance(4_000);
    expect(await failed).toMatchObject({ code: 'channel-cut' });
  });

  it('is refused to any other node', async () => {
    const { open, nodeFailures } = scene('node-b');
    const client = open('node-a');
    client.on('error', () => undefined);
    await expect.poll(() => nodeFailures).toMatchObject([{ code: 'no-such-channel' }]);
    client.destroy();
  });

  it('fails with the reason when the node does not call', async () => {
    const { clock, open, announced } = scene();
    const client = open('node-a');
    client.resume();
    const reason = failure(client);
    await expect.poll(() => announced.length).toBe(1);
    await clock.advance(10_000);
    const error = await reason;
    expect(error).toBeInstanceOf(SkeinError);
    expect(error).toMatchObject({ code: 'node-silent' });
  });
});
