// TCP ports that containers publish on [::1]. The kernel routes nothing of that address to another interface, so skeind carries
// the bytes. It calls the address that the host's table gives to callers of 127.0.0.1.
import { createServer, type Server, Socket } from 'node:net';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { connectSocket, openSocket } from '../../kernel/sockets/socket.ts';
import type { HostPort } from '../table/nft_host.ts';
import { portName } from './port_decision.ts';

/** Of all ports together. Each takes two of skeind's descriptors. */
const CONNECTIONS_MAX = 2_000;

export class LoopbackRelays {
  private readonly log: Logger;
  private readonly namespaceFd: number;
  /** By published port, as the next one. */
  private readonly servers = new Map<number, Server>();
  private targets: ReadonlyMap<number, HostPort> = new Map();
  /** The published port of each connection. */
  private readonly clients = new Map<Socket, number>();

  constructor({ log }: { readonly log: Logger }, { namespaceFd }: { readonly namespaceFd: number }) {
    this.log = log;
    this.namespaceFd = namespaceFd;
  }

  /** Listens on those of the ports that name [::1], and on no others. A port that cannot be opened is tried at the next call. */
  follow(ports: readonly HostPort[]): void {
    const wanted = ports.filter(({ protocol, at }) => protocol === 'tcp' && at?.includes('::1'));
    this.targets = new Map(wanted.map((port) => [port.published, port]));
    for (const [port, server] of this.servers) {
      if (!this.targets.has(port)) {
        this.servers.delete(port);
        server.close();
      }
    }
    for (const [client, port] of this.clients) {
      if (!this.targets.has(port)) {
        client.destroy();
      }
    }
    for (const { published } of wanted.filter((one) => !this.servers.has(one.published))) {
      this.listen(published);
    }
  }

  /** Leaves out the relays' own ports. @param listeners by `portName` */
  othersAmong(listeners: ReadonlySet<string>): ReadonlySet<string> {
    const own = new Set(
      Array.from(this.servers.keys(), (published) => portName({ protocol: 'tcp', published })),
    );
    return new Set([...listeners].filter((name) => !own.has(name)));
  }

  private listen(port: number): void {
    try {
      const fd = openSocket(this.namespaceFd, 'tcp', '::1', port);
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) =>
        this.relay(client, port),
      );
      this.servers.set(port, server.on('error', (error) => this.warn(port, error)).listen({ fd }));
    } catch (error) {
      this.warn(port, error);
    }
  }

  private relay(client: Socket, port: number): void {
    const container = this.clients.size < CONNECTIONS_MAX ? this.connect(port) : undefined;
    if (container === undefined) {
      client.destroy();
      return;
    }
    this.clients.set(client, port);
    container.on('error', () => client.destroy());
    client.on('error', () => container.destroy());
    client.on('close', () => {
      this.clients.delete(client);
      // After an orderly end the client's last bytes may still be on their way.
      if (!client.readableEnded || !container.readableEnded) {
        container.destroy();
      }
    });
    client.pipe(container).pipe(client);
  }

  private connect(port: number): Socket | undefined {
    try {
      const { to = '', inner = port } = this.targets.get(port) ?? {};
      const fd = connectSocket(this.namespaceFd, to, inner);
      return new Socket({ fd, allowHalfOpen: true }).setNoDelay();
    } catch (error) {
      this.warn(port, error);
      return undefined;
    }
  }

  private warn(port: number, error: unknown): void {
    this.log.warn({ port, error: errorMessage(error) }, 'a port on [::1] does not lead to its container');
  }
}
