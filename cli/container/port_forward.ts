// skein port-forward: a port of a container, published or not, on this machine.
import { createServer, type Server, type Socket } from 'node:net';
import type { Client } from '../client/client.ts';
import { defineCommand } from '../command.ts';
import type { Output } from '../context.ts';
import { CliError, EXIT_INTERRUPTED, EXIT_USAGE, messageOf } from '../errors.ts';
import { text } from '../flags/flag.ts';
import { chooseContainer } from './lists/choose.ts';

const PORT_MAX = 65_535;
/** Browsers open some tens at once. */
const CONNECTIONS_MAX = 100;

export const command = defineCommand({
  usage: 'port-forward [OPTIONS] CONTAINER|SERVICE [LOCAL:]PORT',
  summary: 'Bring a port of a container to this machine',
  examples: [
    ['port-forward db 5432', 'the database of a service on port 5432 of this machine'],
    ['port-forward web.2 8080:80', 'port 80 of one replica on port 8080'],
  ],
  flags: {
    address: text('Address of this machine to listen on (default 127.0.0.1)'),
  },
  args: { min: 2, max: 2 },
  async run({ api, stdout, stderr, interrupt }, { args, flags }) {
    const [name = '', ports = ''] = args;
    const { local, remote } = parsePorts(ports);
    const container = await chooseContainer(api, name, stderr);
    const address = flags.address ?? '127.0.0.1';
    const signal = interrupt.signal();
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      serve(api, `/containers/${encodeURIComponent(container)}/port-forward`, remote, socket, stderr);
    });
    server.maxConnections = CONNECTIONS_MAX;
    await listen(server, local, address);
    stdout.write(`Forwarding ${address}:${local} to port ${remote} of ${container}. Ctrl-C ends it.\n`);
    await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
    server.close();
    return EXIT_INTERRUPTED;
  },
});

function serve(api: Client, path: string, port: number, socket: Socket, stderr: Output): void {
  socket.on('error', () => undefined);
  api.upgrade(path, { query: { port } }).then(
    (there) => {
      there.on('error', () => socket.destroy());
      socket.once('close', () => there.destroy());
      socket.pipe(there).pipe(socket);
    },
    (error: unknown) => {
      stderr.write(`${messageOf(error)}\n`);
      socket.destroy();
    },
  );
}

function listen(server: Server, port: number, host: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      reject(
        new CliError(
          error.code === 'EADDRINUSE'
            ? `port ${port} of this machine is in use: choose another one, such as ${port + 10_000}:PORT`
            : `cannot listen on ${host}:${port}: ${error.message}`,
        ),
      ),
    );
    server.listen(port, host, resolve);
  });
}

function parsePorts(text: string): { readonly local: number; readonly remote: number } {
  const [, first = '', second = first] = /^(\d{1,5})(?::(\d{1,5}))?$/.exec(text) ?? [];
  const [local, remote] = [Number(first), Number(second)];
  if (![local, remote].every((port) => port >= 1 && port <= PORT_MAX)) {
    throw new CliError(`invalid port ${text}: write PORT or LOCAL:PORT, numbers from 1 to ${PORT_MAX}`, {
      exitCode: EXIT_USAGE,
    });
  }
  return { local, remote };
}
