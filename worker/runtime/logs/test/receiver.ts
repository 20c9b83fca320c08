// For tests: a log server on loopback that keeps what it gets, and the origin of a container's lines.
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { onTestFinished } from 'vitest';
import type { LogOrigin } from '../log_origin.ts';

/** Listens until the test ends. @param place.path of a unix socket. Absent: a free TCP port. */
export async function receiver(place: { readonly path?: string; readonly tls?: TlsOptions } = {}) {
  const chunks: Buffer[] = [];
  const sockets: Socket[] = [];
  const accept = (socket: Socket): void => {
    sockets.push(socket.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', () => undefined));
  };
  const server = place.tls === undefined ? createServer(accept) : createTlsServer(place.tls, accept);
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) {
      socket.destroy();
    }
  });
  await once(
    server.listen(place.path === undefined ? { host: '127.0.0.1', port: 0 } : { path: place.path }),
    'listening',
  );
  const bytes = (): Buffer => Buffer.concat(chunks);
  return { port: (server.address() as AddressInfo).port, sockets, bytes, text: () => bytes().toString() };
}

export function originOf(name: string, options: Readonly<Record<string, string>>): LogOrigin {
  return {
    driver: { name, options },
    id: 'c'.repeat(64),
    name: 'web.1',
    imageId: 'sha256:1',
    imageName: 'web:1',
    command: 'httpd -f',
    hostname: 'h1',
    createdAt: 0,
    tag: 'shop',
    attributes: { 'com.tier': 'a\nB=c' },
  };
}
