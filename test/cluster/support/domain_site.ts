// A site in a stack with a login, and the clients that use it: Chromium, gRPC, and one that keeps its connection.
import { once } from 'node:events';
import { Agent, get } from 'node:https';
import { text } from 'node:stream/consumers';
import * as grpc from '@grpc/grpc-js';
import { type Host, addressOf } from './lab.ts';
import { loadService } from './load.ts';
import { BOX } from './stack_bed.ts';

/** Port 80 shows a form, and tells the size of an upload. Port 81 is a gRPC server that returns each message. */
const SITE = `
process.on('SIGTERM', () => process.exit(0));
const listen = () => require('http').createServer({ keepAliveTimeout: 0 }, (request, response) => {
  let bytes = 0;
  request.on('data', (chunk) => (bytes += chunk.length)).on('end', () => {
    const form = '<form method=post enctype=multipart/form-data><input type=file name=f><button>Send</button></form>';
    response.setHeader('content-type', 'text/html').flushHeaders();
    setTimeout(() => response.end(form + process.argv[1] + ' got ' + bytes), request.url === '/slow' ? 3000 : 0);
  });
}).listen(80);
setTimeout(listen, Number(process.argv[2]));
require('http2').createServer((request, response) => {
  response.setHeader('content-type', 'application/grpc');
  response.addTrailers({ 'grpc-status': 0 });
  request.pipe(response);
}).listen(81);
`;

/** A service of a compose file. @param startMs until it listens */
export function site(name: string, labels: object, startMs = 0): object {
  const mounts = loadService({}).container?.['Mounts'] as readonly { readonly Source: string }[];
  const test = ['CMD', '/bin/busybox', 'wget', '-qO/dev/null', 'http://127.0.0.1/'];
  return {
    ...BOX,
    entrypoint: [process.execPath, '-e', SITE, name, String(startMs)],
    volumes: mounts.map(({ Source }) => `${Source}:${Source}:ro`),
    healthcheck: { ...BOX.healthcheck, test },
    labels,
  };
}

/** Asks over one connection, for as long as the proxy keeps it. */
export function siteClient(host: Host, name: string) {
  const agent = new Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false });
  const ports = new Set<number>();
  return {
    /** Resolves with the headers. */
    async ask(auth: string, path = '/') {
      const request = get({
        agent,
        host: addressOf(host),
        servername: name,
        headers: { host: name },
        auth,
        path,
      });
      const [response] = await once(request, 'response');
      ports.add(response.socket.localPort);
      const body = text(response).catch((error: Error) => error.message);
      return { status: response.statusCode, headers: response.headers, connections: ports.size, body };
    },
    close: () => agent.destroy(),
  };
}

export function echoByGrpc(host: Host, name: string, ca: string, message: string): Promise<string> {
  const client = new grpc.Client(`${addressOf(host)}:443`, grpc.credentials.createSsl(Buffer.from(ca)), {
    'grpc.ssl_target_name_override': name,
    'grpc.default_authority': name,
    'grpc.enable_http_proxy': 0,
  });
  return new Promise<string>((resolve, reject) => {
    const encode = (words: string) => Buffer.from(words);
    client.makeUnaryRequest('/test/Echo', encode, String, message, (error, answer = '') =>
      error ? reject(error) : resolve(answer),
    );
  }).finally(() => client.close());
}
