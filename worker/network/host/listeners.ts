// Reads the ports on which processes of the host listen. A trial bind would not do: it also fails for the port of an
// outgoing connection, and it could make a starting server fail.
import { createReadStream, existsSync, openSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { type NamespaceRef, inNamespace } from '../../kernel/namespace.ts';
import { portName } from './port_decision.ts';

/** TCP_LISTEN, and TCP_CLOSE for a UDP socket without a peer. */
const WAITING = { tcp: '0A', udp: '07' } as const;
const ROW = /^ *\d+: (\w+):(\w+) \S+ (\w+)/;
/** 127.0.0.0/8 and ::1, as a little-endian kernel prints them. */
const LOOPBACK = /^(?:\w{6}7F|0{24}01000000)$/;
const DNS_PORT = 53;

/** By `portName`. Leaves out a name server on loopback, because the host's table never takes its callers. */
export async function readListeners(namespace: NamespaceRef): Promise<ReadonlySet<string>> {
  const found = await Promise.all([
    readPorts(namespace, 'tcp', 'tcp'),
    readPorts(namespace, 'tcp', 'tcp6'),
    readPorts(namespace, 'udp', 'udp'),
    readPorts(namespace, 'udp', 'udp6'),
  ]);
  return new Set(found.flat());
}

async function readPorts(namespace: NamespaceRef, protocol: 'tcp' | 'udp', file: string): Promise<string[]> {
  const path = `/proc/thread-self/net/${file}`;
  if (!existsSync(path)) {
    return [];
  }
  const input = createReadStream(path, { fd: inNamespace(namespace, () => openSync(path, 'r')) });
  const ports: string[] = [];
  try {
    for await (const line of createInterface({ input })) {
      const [, address = '', port = '', state] = ROW.exec(line) ?? [];
      const published = Number.parseInt(port, 16);
      if (protocol === 'tcp' && state !== undefined && state !== WAITING.tcp) {
        // The kernel lists the listeners first, and the host may have very many connections.
        break;
      }
      if (state === WAITING[protocol] && !(published === DNS_PORT && LOOPBACK.test(address))) {
        ports.push(portName({ protocol, published }));
      }
    }
  } finally {
    input.destroy();
  }
  return ports;
}
