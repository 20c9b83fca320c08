// Calls whose connection leaves HTTP: the client asks for an upgrade, and then the connection carries something else, such
// as a container's streams. Node gives these requests to no router, so this file finds their routes.
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { readableMessage, SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { httpStatus, notImplemented } from './errors.ts';
import { Query } from './request.ts';
import { noticeDeath } from './streams/hijack.ts';
import { stripVersion } from './version.ts';

export interface UpgradeRequest {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  /** What the client sent after the headers. */
  readonly head: Buffer;
  /** The part of the path at `:id`. */
  readonly id: string;
  readonly query: Query;
}

/** @see UpgradeRequest */
export interface ForwardableUpgrade extends Pick<UpgradeRequest, 'request' | 'socket' | 'head'> {
  /** Without a version. */
  readonly url: string;
}

export interface RoutedUpgrade extends UpgradeRequest, ForwardableUpgrade {
  /** Such as `/containers/:id/attach`. If no route matches, it is in no table. */
  readonly route: string;
}

interface UpgradeRoute {
  readonly method: string;
  readonly pattern: string;
  readonly path: RegExp;
  readonly serve: (upgrade: UpgradeRequest) => void | Promise<void>;
}

type Follow = (upgrade: RoutedUpgrade, serve: () => Promise<void>) => Promise<void>;

export class Upgrades {
  private readonly log: Logger;
  private readonly serves: (path: string) => boolean;
  private readonly forward: ((upgrade: ForwardableUpgrade) => Promise<boolean>) | undefined;
  private readonly admit: (upgrade: RoutedUpgrade) => Promise<RoutedUpgrade>;
  private readonly follow: Follow;
  private readonly routes: UpgradeRoute[] = [];
  private readonly sockets = new Set<Duplex>();

  /** @param options.serves whether clients may call this path */
  constructor(
    { app, log }: { readonly app: FastifyInstance; readonly log: Logger },
    options: {
      readonly serves: (path: string) => boolean;
      /** Is told of each upgrade, and sees how it ends. */
      readonly follow?: Follow;
      /** Runs before all else, and throws if the client may not make this call. Returns the call as it was checked. */
      readonly admit: (upgrade: RoutedUpgrade) => Promise<RoutedUpgrade>;
      /** Sends the connection to another node, if the call is about a container there. */
      readonly forward?: (upgrade: ForwardableUpgrade) => Promise<boolean>;
    },
  ) {
    this.log = log;
    this.serves = options.serves;
    this.admit = options.admit;
    this.follow = options.follow ?? ((_upgrade, serve) => serve());
    this.forward = options.forward;
    app.server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.keep(socket);
      this.dispatch(request, socket, head).catch((error: unknown) => refuse(socket, error));
    });
    app.addHook('preClose', async () => {
      for (const socket of this.sockets) {
        socket.destroy();
      }
    });
  }

  /**
   * @param path such as `/containers/:id/attach`
   * @param serve answers on the socket. The client gets what it throws as an error.
   */
  add(method: 'GET' | 'POST', path: string, serve: UpgradeRoute['serve']): void {
    this.routes.push({
      method,
      pattern: path,
      path: new RegExp(`^${path.replace(':id', '([^/]+)')}$`),
      serve,
    });
  }

  /** Closes the connection when the daemon stops or the client dies. Also for one that left HTTP without an upgrade. */
  keep(socket: Duplex): void {
    this.sockets.add(socket);
    noticeDeath(socket);
    socket.once('close', () => this.sockets.delete(socket));
    socket.on('error', (error: Error) =>
      this.log.debug({ error: error.message }, 'the connection of a client failed'),
    );
  }

  private async dispatch(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { method = '' } = request;
    const url = stripVersion(request.url ?? '');
    const [, path = '', text = ''] = /^([^?]*)\??(.*)$/s.exec(url) ?? [];
    const route = this.routes.find((one) => one.method === method && one.path.test(path));
    const id = decoded(route?.path.exec(path)?.[1] ?? '');
    const query = new Query({ query: Object.fromEntries(new URLSearchParams(text)) });
    const pattern = route?.pattern ?? 'with this upgrade';
    const asked = { request, socket, head, url, id, query, route: pattern };
    await this.follow(asked, async () => {
      const upgrade = await this.admit(asked);
      if ((await this.forward?.(upgrade)) === true) {
        return;
      }
      if (route === undefined || !this.serves(path)) {
        throw notImplemented(`an upgraded connection for ${method} ${url}`);
      }
      await route.serve(upgrade);
    });
  }
}

/** A name with a broken escape is taken as it is, and is not found. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function refuse(socket: Duplex, error: unknown): void {
  const message = JSON.stringify({ message: readableMessage(error) });
  socket.end(
    `HTTP/1.1 ${httpStatus(error)} ${error instanceof SkeinError ? error.code : 'error'}\r\n` +
      `Content-Type: application/json\r\nContent-Length: ${Buffer.byteLength(message)}\r\nConnection: close\r\n\r\n${message}`,
  );
}
