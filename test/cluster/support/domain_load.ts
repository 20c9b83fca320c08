// An application behind a domain, and clients that never retry. The application dies at once on its stop signal, so only the
// order of the stop keeps its requests.
import { Background } from './background.ts';
import { addressOf, type Host } from './lab.ts';
import { type LoadReport, loadService, readLoad } from './load.ts';
import { SECOND, type ServiceParts } from './services.ts';

const APPLICATION = `
process.on('SIGTERM', () => process.exit(0));
require('http').createServer({ keepAliveTimeout: 0 }, (request, response) => {
  let body = '';
  request.on('data', (chunk) => (body += chunk)).on('end', () => {
    const answer = JSON.stringify({ body, client: request.headers['x-forwarded-for'] });
    setTimeout(() => response.end(answer), request.url === '/slow' ? 1500 : 0);
  });
}).listen(Number(process.argv[1]));
`;

/** Two of the connections to each host make slow requests, so every stop meets one. */
const CLIENT = `
const https = require('https');
const { addresses, name, ca, pauseMs, auth, prefix = '' } = JSON.parse(process.argv[1]);
const report = { answered: 0, failures: [] };
let isOver = false;
process.on('SIGTERM', () => (isOver = true));
const post = (agent, host, path, body) => new Promise((resolve, reject) => {
  const options = { agent, host, path: prefix + path, auth, ca, method: 'POST', servername: name, headers: { host: name }, timeout: 30000 };
  const request = https.request(options, (response) => {
    let text = '';
    response.on('data', (chunk) => (text += chunk)).on('error', reject);
    response.on('end', () => (text.includes(body) ? resolve() : reject(new Error('status ' + response.statusCode))));
  });
  request.on('error', reject).on('timeout', () => request.destroy(new Error('no answer'))).end(body);
});
async function ask(host, path) {
  const agent = new https.Agent({ keepAlive: true });
  for (let count = 0; !isOver && report.failures.length < 20; count += 1) {
    await post(agent, host, path, 'order-' + count).then(
      () => (report.answered += 1),
      (error) => report.failures.push([new Date().toISOString(), host, path, error.message].join(' ')),
    );
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
setInterval(() => report.answered > 0 && console.log(JSON.stringify(report)), 500);
Promise.all(addresses.flatMap((host) => ['/', '/', '/slow', '/slow'].map((path) => ask(host, path)))).then(() =>
  process.stdout.write(JSON.stringify(report), () => process.exit(0)),
);
`;

/** Parts of the container's spec. */
export function abruptApplication(port: number): NonNullable<ServiceParts['container']> {
  const { container } = loadService({}, port);
  return {
    ...container,
    Command: [process.execPath, '-e', APPLICATION, String(port)],
    Healthcheck: {
      ...(container?.['Healthcheck'] as object),
      Interval: 30 * SECOND,
      StartPeriod: 120 * SECOND,
      StartInterval: SECOND / 4,
    },
  };
}

export interface DomainLoad {
  read(): Promise<LoadReport>;
  end(): Promise<LoadReport>;
}

export async function startDomainLoad(
  hosts: readonly Host[],
  options: {
    readonly name: string;
    readonly ca: string;
    readonly pauseMs: number;
    /** USER:PASSWORD */
    readonly auth?: string;
    /** Of each path. */
    readonly prefix?: string;
  },
): Promise<DomainLoad> {
  const settings = JSON.stringify({ ...options, addresses: hosts.map(addressOf) });
  const client = await Background.start('client', [process.execPath, '-e', CLIENT, settings], 'answered');
  return {
    read: async () => readLoad(await client.read()),
    end: async () => readLoad(await client.end()),
  };
}
