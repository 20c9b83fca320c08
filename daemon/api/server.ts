// Listens for the Engine API: on the unix sockets that the daemon opened, and on `tcp://` hosts with client certificates.
import { Server as HttpsServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { createSecureContext } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Grant } from '../../shared/model/access.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import type { Refusal } from '../access/grant_socket.ts';
import { readTextFile } from '../flags/text_file.ts';
import { markGrant } from './access/caller.ts';
import { type ApiDependencies, type AppOptions, buildApi, type TlsMaterial } from './app.ts';
import { markChannel } from './client_name.ts';

export interface ApiServerDependencies extends ApiDependencies {
  readonly clock: Clock;
}

export interface ApiServerOptions {
  /** Listening unix sockets. The server owns them. */
  readonly sockets: readonly number[];
  /** `tcp://host:port`. */
  readonly hosts: readonly string[];
  readonly tls: { readonly caCert: string; readonly cert: string; readonly key: string } | undefined;
}

/** How long a daemon that stops waits for requests under way. Most take some milliseconds. */
const LAST_ANSWERS_MS = 500;

export class ApiServer implements Startable {
  private readonly dependencies: ApiServerDependencies;
  private readonly options: ApiServerOptions;
  private apps: FastifyInstance[] = [];
  /** Has no listener. It serves clients that reach this node through a manager. */
  private forChannels: FastifyInstance | undefined;
  /** That of the first unix socket. */
  private forGrants: FastifyInstance | undefined;

  constructor(dependencies: ApiServerDependencies, options: ApiServerOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  async start(): Promise<void> {
    for (const descriptor of this.options.sockets) {
      const app = await this.build({ forwards: true });
      const { server } = app;
      await new Promise<void>((resolve, reject) => {
        server.once('error', reject);
        server.listen({ fd: descriptor }, resolve);
      });
      this.forGrants ??= app;
    }
    this.forChannels = await this.build({ serves: isContainerPath });
    for (const host of this.options.hosts) {
      const app = await this.build({ forwards: true, tls: await this.readTls() });
      await this.listen(app, host);
    }
  }

  /** Serves a client of that manager over a stream of bytes. The client can use containers, and nothing else. */
  accept(stream: Duplex, manager: ManagerPeer): void {
    if (this.forChannels === undefined) {
      stream.destroy(new SkeinError('unavailable', 'api-stopped', 'the daemon of this node is stopping'));
      return;
    }
    this.dependencies.log.debug({ manager: manager.nodeId }, 'a client of a manager connects');
    markChannel(stream, manager.nodeId);
    this.forChannels.server.emit('connection', stream);
  }

  /** Serves the user of a grant, who has come by ssh. */
  acceptGrant(stream: Duplex, verdict: Grant | Refusal): void {
    if (this.forGrants === undefined) {
      stream.destroy();
      return;
    }
    markGrant(stream, verdict);
    this.forGrants.server.emit('connection', stream);
  }

  /** New connections to `tcp://` hosts get the certificates that the files have now. @throws if one is unusable */
  async reloadTls(): Promise<void> {
    const servers = this.apps.flatMap(({ server }) => (server instanceof HttpsServer ? [server] : []));
    if (servers.length > 0) {
      const material = await this.readTls();
      // Checked first, because a server that fails halfway keeps a mixture.
      createSecureContext(material);
      for (const server of servers) {
        server.setSecureContext(material);
      }
    }
  }

  async stop(): Promise<void> {
    const apps = this.apps;
    this.apps = [];
    await Promise.all(apps.map((app) => this.end(app)));
  }

  /** New connections wait for the next daemon. Requests under way get their answers. Streams are cut, because they may never end. */
  private async end(app: FastifyInstance): Promise<void> {
    const answered = new AbortController();
    app.server.close(() => answered.abort());
    await this.dependencies.clock.sleep(LAST_ANSWERS_MS, answered.signal).catch(() => undefined);
    app.server.closeAllConnections();
    await app.close();
  }

  private async build(options: AppOptions = {}): Promise<FastifyInstance> {
    const app = await buildApi(this.dependencies, options);
    this.apps.push(app);
    return app;
  }

  private async readTls(): Promise<TlsMaterial> {
    const { tls } = this.options;
    if (tls === undefined) {
      throw new SkeinError('invalid', 'no-tls', 'tcp:// hosts need --tlscacert, --tlscert and --tlskey');
    }
    const [ca, cert, key] = await Promise.all([
      readTextFile(tls.caCert, '--tlscacert'),
      readTextFile(tls.cert, '--tlscert'),
      readTextFile(tls.key, '--tlskey'),
    ]);
    return { ca, cert, key };
  }

  private async listen(app: FastifyInstance, host: string): Promise<void> {
    try {
      const url = new URL(host);
      await app.listen({ host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(url.port) });
    } catch (error) {
      throw new SkeinError(
        'unavailable',
        'cannot-listen',
        `cannot listen on ${host}: ${errorMessage(error)}`,
        {
          cause: error,
        },
      );
    }
    this.dependencies.log.info({ host }, 'API listens');
  }
}

/** What a client of a manager may call on another node: the list of containers, one of them, a command in it, or the node's figures, facts, logs, audit, images, sizes of data, steps of moves and mirrors, backups, and volumes. */
function isContainerPath(path: string): boolean {
  return /^\/(?:exec|skein\/audit\/node|skein\/backups|skein\/images|skein\/logs\/node|skein\/mirrors\/steps|skein\/node\/volumes|skein\/doctor\/facts|skein\/volumes\/(?:sizes|steps|of-stack|shipped)|skein\/figures\/history|containers\/(?!create|prune)[^/?]+)(?:\/|\?|$)/.test(
    path,
  );
}
