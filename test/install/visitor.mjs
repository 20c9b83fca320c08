// Uses a host without a pause, until its input ends. Then it prints what it counted, as JSON. It repeats no request.
//   node visitor.mjs ADDRESS DOMAIN
// One connection to the domain and one to the echo service on port 7007 stay open. Each request to port 8080 has its own.
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [host, domain] = process.argv.slice(2);
const PAUSE_MS = 50;
const ANSWER_LIMIT_MS = 30_000;
const agent = new https.Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false });
const proxySockets = new Set();
const failures = [];
const echo = connect(7007, host).on('error', (error) => failures.push(`echo: ${error.message}`));
let rounds = 0;

async function get(client, options) {
  const signal = AbortSignal.timeout(ANSWER_LIMIT_MS);
  const [response] = await once(client.get({ host, signal, ...options }), 'response');
  const { socket, statusCode } = response;
  const body = (await response.toArray()).join('');
  if (statusCode !== 200 || !body.startsWith('replica=')) {
    throw new Error(`status ${statusCode}: ${body}`);
  }
  return socket;
}

const WAYS = {
  domain: async () =>
    proxySockets.add(await get(https, { agent, servername: domain, headers: { host: domain } })),
  port: () => get(http, { port: 8080, agent: false }),
  echo: () => {
    echo.write('x');
    return once(echo, 'data', { signal: AbortSignal.timeout(ANSWER_LIMIT_MS) });
  },
};

process.stdin.resume();
do {
  for (const [name, use] of Object.entries(WAYS)) {
    await use().catch((error) => failures.push(`${name}: ${error.message}`));
  }
  if (++rounds === 1) {
    process.stdout.write('begun\n');
  }
  await sleep(PAUSE_MS);
} while (!process.stdin.readableEnded);
echo.destroy();
agent.destroy();
process.stdout.write(`${JSON.stringify({ rounds, proxyConnections: proxySockets.size, failures })}\n`);
