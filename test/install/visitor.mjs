// Uses a host without a pause, until its input ends. Then it prints what it counted, as JSON. It repeats no request.
//   node visitor.mjs ADDRESS DOMAIN
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [host, domain] = process.argv.slice(2);
const PAUSE_MS = 50;
const ANSWER_LIMIT_MS = 30_000;
const TO_DOMAIN = { host, servername: domain, headers: { host: domain }, rejectUnauthorized: false };

const failures = [];
const fail = (name) => (error) => failures.push(`${name}: ${error.message}`);
const inTime = () => ({ signal: AbortSignal.timeout(ANSWER_LIMIT_MS) });
const agent = new https.Agent({ keepAlive: true, maxSockets: 1 });
const echo = connect(7007, host).on('error', fail('echo'));
const [stream] = await once(https.get({ ...TO_DOMAIN, path: '/cgi-bin/stream' }), 'response', inTime());
stream.on('error', fail('stream')).resume();
let keptSocket;
let announcedCloses = 0;
let rounds = 0;

async function get(client, options) {
  const [response] = await once(client.get({ ...options, ...inTime() }), 'response');
  const { socket, statusCode, headers } = response;
  const body = (await response.toArray()).join('');
  if (statusCode !== 200 || !body.startsWith('replica=')) {
    throw new Error(`status ${statusCode}: ${body}`);
  }
  return { socket, isLast: headers.connection === 'close' };
}

/** After a reload, HAProxy ends a kept connection in order: its last answer says so. */
async function onKeptConnection() {
  const { socket, isLast } = await get(https, { ...TO_DOMAIN, agent });
  const wasCut = keptSocket !== undefined && socket !== keptSocket;
  keptSocket = isLast ? undefined : socket;
  announcedCloses += Number(isLast);
  if (wasCut) {
    throw new Error('the connection ended without a word');
  }
}

const WAYS = {
  domain: onKeptConnection,
  stream: () => once(stream, 'data', inTime()),
  port: () => get(http, { host, port: 8080, agent: false }),
  echo: () => {
    echo.write('x');
    return once(echo, 'data', inTime());
  },
};

async function useAll() {
  for (const [name, use] of Object.entries(WAYS)) {
    await use().catch(fail(name));
  }
  rounds += 1;
}

await useAll();
process.stdout.write('begun\n');
process.stdin.resume();
while (!process.stdin.readableEnded) {
  await sleep(PAUSE_MS);
  await useAll();
}
process.stdout.write(`${JSON.stringify({ rounds, announcedCloses, failures })}\n`, () => process.exit(0));
