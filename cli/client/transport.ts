// How requests get to the daemon: over a unix socket, tcp with or without TLS, or ssh. Knows nothing of what they ask.
import type { Agent, ClientRequest, RequestOptions } from 'node:http';
import { type Address, readTls } from './host.ts';

export interface Transport {
  readonly http: { request(options: RequestOptions): ClientRequest };
  readonly options: RequestOptions & { readonly agent: Agent };
}

/** Otherwise Node.js derives a name for TLS even without TLS, which takes it 5 ms. */
const NO_SERVER_NAME = { servername: '' };
/** Node gives each address of a name only 250 ms. This is enough for one lost packet. */
const PATIENT = { autoSelectFamilyAttemptTimeout: 2_500 };

export async function connect(endpoint: Address): Promise<Transport> {
  if (endpoint.kind === 'tcp' && endpoint.tls !== undefined) {
    const https = await import('node:https');
    const agent = new https.Agent({ keepAlive: true, ...PATIENT, ...(await readTls(endpoint.tls)) });
    return { http: https, options: { agent, host: endpoint.host, port: endpoint.port } };
  }
  const http = await import('node:http');
  if (endpoint.kind === 'ssh') {
    const { SshConnection } = await import('./ssh.ts');
    const agent = new http.Agent({ keepAlive: true });
    agent.createConnection = () => new SshConnection(endpoint.target, endpoint.dial);
    return { http, options: { agent } };
  }
  const agent = new http.Agent({ keepAlive: true, ...PATIENT });
  const target =
    endpoint.kind === 'unix' ? { socketPath: endpoint.path } : { host: endpoint.host, port: endpoint.port };
  return { http, options: { agent, ...target, ...NO_SERVER_NAME } };
}
