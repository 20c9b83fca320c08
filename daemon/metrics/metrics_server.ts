// Listens on `--metrics-addr`. The port has no login, so this server knows `/metrics` and nothing of the API.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { EXPOSITION_TYPE } from '../../shared/metrics/exposition.ts';
import { type HostPort, joinHostPort } from '../host/addresses.ts';

/** A node has a few scrapers. Each connection may hold one answer in memory. */
const CONNECTIONS_MAX = 32;
/** For a request, and for a client that reads nothing. Prometheus gives up after the same time. */
const CLIENT_LIMIT_MS = 10_000;

export interface MetricsServerDependencies {
  readonly log: Logger;
  readonly metrics: () => Promise<Buffer>;
}

export class MetricsServer implements Startable {
  private readonly dependencies: MetricsServerDependencies;
  private readonly address: HostPort;
  private readonly server: Server;

  /** @param address with an empty host: all addresses */
  constructor(dependencies: MetricsServerDependencies, address: HostPort) {
    this.dependencies = dependencies;
    this.address = address;
    this.server = createServer(
      { requestTimeout: CLIENT_LIMIT_MS },
      (request, response) => void this.answer(request, response),
    );
    this.server.maxConnections = CONNECTIONS_MAX;
    this.server.maxRequestsPerSocket = 1;
    this.server.timeout = CLIENT_LIMIT_MS;
  }

  async start(): Promise<void> {
    const { log } = this.dependencies;
    const { host, port } = this.address;
    const address = joinHostPort(host, port);
    try {
      await once(this.server.listen({ port, ...(host !== '' && { host }) }), 'listening');
    } catch (cause) {
      const message = `cannot listen on --metrics-addr ${address}: ${errorMessage(cause)}`;
      throw new SkeinError('unavailable', 'cannot-listen', message, { cause });
    }
    this.server.on('error', (error) => log.warn({ error: error.message }, 'the metrics port failed'));
    log.info({ address }, 'metrics are served');
  }

  async stop(): Promise<void> {
    const closed = once(this.server.close(), 'close');
    this.server.closeAllConnections();
    await closed;
  }

  private async answer({ method, url = '' }: IncomingMessage, response: ServerResponse): Promise<void> {
    if ((method !== 'GET' && method !== 'HEAD') || url.split('?')[0] !== '/metrics') {
      response.writeHead(404, { 'content-type': 'text/plain' }).end('this port serves only GET /metrics\n');
      return;
    }
    try {
      const text = await this.dependencies.metrics();
      response.writeHead(200, { 'content-type': EXPOSITION_TYPE, 'content-length': text.length }).end(text);
    } catch (error) {
      this.dependencies.log.warn({ error: errorMessage(error) }, 'cannot read the metrics');
      response.writeHead(500, { 'content-type': 'text/plain' }).end('see the log of skeind\n');
    }
  }
}
