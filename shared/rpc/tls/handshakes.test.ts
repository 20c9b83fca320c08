// A client holds a place among the handshakes only until its own handshake ends.
import { connect, type Socket } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { testCluster } from '../../identity/test/test_cluster.ts';
import { callContext } from '../test/echo.ts';
import { Harness } from '../test/harness.ts';

const { PLACES } = vi.hoisted(() => ({ PLACES: 2 }));
vi.mock('../limits.ts', async (original) => ({
  ...(await original<typeof import('../limits.ts')>()),
  MAX_HANDSHAKES: PLACES,
}));

const harness = new Harness();
const silent: Socket[] = [];
afterEach(() => {
  for (const socket of silent.splice(0)) {
    socket.destroy();
  }
  return harness.close();
});

it('only silent connections take up places for handshakes', async () => {
  const cluster = await testCluster();
  const { address } = await harness.server(await cluster.identity('manager'));
  const clients = [];
  for (let count = 0; count < 2 * PLACES; count += 1) {
    const client = harness.member(address, await cluster.identity('worker'));
    await client.whoAmI(callContext());
    clients.push(client);
  }
  await Promise.all(clients.map((client) => client.whoAmI(callContext())));
  const port = Number(address.split(':')[1]);
  let refused = 0;
  for (let count = 0; count < 2 * PLACES; count += 1) {
    const socket = connect({ port, host: '127.0.0.1' });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      refused += 1;
    });
    silent.push(socket);
  }
  await expect.poll(() => refused).toBe(PLACES);
});
