// Direct channels over real TLS. A pair of streams plays the ordinary channel.
import { once } from 'node:events';
import { connect } from 'node:net';
import { duplexPair } from 'node:stream';
import { afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '../../clock.ts';
import { CurrentIdentity, type Identity } from '../../identity/identity.ts';
import { testCluster } from '../../identity/test/test_cluster.ts';
import { systemRandom as random } from '../../random.ts';
import { DirectChannels, joinDirectly, ticketIn } from './direct_channel.ts';
import { hostAndPort } from '../host_and_port.ts';
import { Harness } from '../test/harness.ts';

const harness = new Harness();
let manager: Identity;
let worker: Identity;
let other: Identity;

beforeAll(async () => {
  const cluster = await testCluster();
  manager = await cluster.identity('manager');
  worker = await cluster.identity('worker');
  other = await cluster.identity('worker');
});
afterEach(() => harness.close());

/** A manager's daemon that has invited `worker`. @param opener whose certificate the daemon shows */
async function invited(opener = manager) {
  const [near, channel] = duplexPair();
  onTestFinished(() => {
    near.destroy();
    channel.destroy();
  });
  const identity = () => new CurrentIdentity(opener);
  const channels = new DirectChannels({ clock, random, identity, open: () => near });
  const { address } = await harness.server(manager, undefined, {
    handOver: (ticket, socket) => channels.take(ticket, socket),
  });
  const opened = channels.open(worker.nodeId);
  opened.catch(() => undefined);
  const [line] = await once(channel, 'data');
  const invitation = { channel, manager: { nodeId: manager.nodeId, address }, ticket: ticketIn(line) ?? '' };
  const join = (node: Identity) => joinDirectly({ clock, identity: new CurrentIdentity(node) }, invitation);
  return { near, channel, opened, address, line, join };
}

it('bytes go both ways, and the ordinary channel ends with the connection', async () => {
  const { near, opened, join } = await invited();
  const [atManager, atNode] = await Promise.all([opened, join(worker)]);
  atNode.pipe(atNode);
  atManager.write('there and back');
  expect(String(await once(atManager, 'data'))).toBe('there and back');
  await once(atManager.end(), 'close');
  expect(near.destroyed).toBe(true);
});

it('the loss of the ordinary channel ends the connection with its reason', async () => {
  const { near, opened, join } = await invited();
  const [atManager] = await Promise.all([opened, join(worker)]);
  near.destroy(new Error('the node was removed'));
  expect(await once(atManager, 'error')).toMatchObject([{ message: 'the node was removed' }]);
});

it('another node cannot use the ticket', async () => {
  const { opened, join } = await invited();
  await join(other).catch(() => undefined);
  await expect(opened).rejects.toMatchObject({ code: 'certificate-unexpected' });
});

it('a node serves only the manager that invited it', async () => {
  const { join } = await invited(other);
  await expect(join(worker)).rejects.toMatchObject({ code: 'certificate-unexpected' });
});

it.each(['used', 'unknown'])('a connection with a ticket that is %s gets no byte', async (kind) => {
  const { opened, address, line, join } = await invited();
  await Promise.all([opened, join(worker)]);
  const socket = connect(hostAndPort(address)).resume();
  socket.write(kind === 'used' ? line : String(line).replace(/\w{25}/, 'a'.repeat(25)));
  await once(socket, 'close');
  expect(socket.bytesRead).toBe(0);
});

it('a node of an earlier release is noticed by its answer', async () => {
  const { near, channel, opened } = await invited();
  channel.write('HTTP/1.1 400 Bad Request\r\n\r\n');
  await expect(opened).rejects.toThrow('its release has no direct channels');
  expect(near.destroyed).toBe(true);
});
