// With real TLS, because the pace relies on a handle that Node.js does not document.
import { once } from 'node:events';
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net';
import { connect, createServer } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { testCluster } from '../identity/test/test_cluster.ts';
import { HandshakePace } from './handshake_pace.ts';
import { MAX_HANDSHAKES_PER_TURN } from './limits.ts';
import { connectionKey } from './listener.ts';

const CALLERS = 20;

it('handshakes whose last messages come together end a few in each turn, and all can be read afterwards', async () => {
  const { certificateChainPem: cert, keyPem: key } = await (await testCluster()).identity('manager');
  const pace = new HandshakePace();
  const seen = { inTurn: 0, most: 0, heard: 0 };
  const tls = createServer({ cert, key }, (socket) => {
    pace.end(connectionKey(socket));
    seen.inTurn += 1;
    seen.most = Math.max(seen.most, seen.inTurn);
    setImmediate(() => Object.assign(seen, { inTurn: 0 }));
    socket.on('error', () => undefined).once('data', () => seen.heard++);
  });
  const accepted: Socket[] = [];
  const server = createTcpServer((socket) => accepted.push(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const callers = Array.from({ length: CALLERS }, () =>
    connect(port, '127.0.0.1', { rejectUnauthorized: false }),
  );
  onTestFinished(() => {
    for (const socket of [...callers, ...accepted]) {
      socket.destroy();
    }
    server.close();
  });
  for (const caller of callers) {
    caller.write('hello');
  }
  await expect.poll(() => accepted.filter((socket) => socket.readableLength > 0).length).toBe(CALLERS);
  for (const socket of accepted) {
    pace.begin(connectionKey(socket), socket);
    tls.emit('connection', socket);
  }
  await expect.poll(() => seen.heard).toBe(CALLERS);
  expect(seen.most).toBe(MAX_HANDSHAKES_PER_TURN);
});
