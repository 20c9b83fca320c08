// Asks the kernel from which address this host reaches another. Connecting a UDP socket sends no packet.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { DEFAULT_CLUSTER_PORT, parseHostPort } from './addresses.ts';

/** No other host reaches these. */
const LOCAL = /^(127\.|::1$|fe80:)/;

/** @param remotes `host:port`. The first one with a route counts */
export async function routeSource(remotes: readonly string[]): Promise<string | undefined> {
  for (const remote of remotes) {
    const source = (await sourceFor(remote, 'udp4')) ?? (await sourceFor(remote, 'udp6'));
    if (source !== undefined && !LOCAL.test(source)) {
      return source;
    }
  }
  return undefined;
}

async function sourceFor(remote: string, type: 'udp4' | 'udp6'): Promise<string | undefined> {
  const { host, port } = parseHostPort(remote, 'remote address', DEFAULT_CLUSTER_PORT);
  const socket = createSocket(type);
  try {
    socket.connect(port, host);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    // The host has no address of this family, or there is no route.
    return undefined;
  } finally {
    socket.close();
  }
}
