// The real library against a CA on loopback that misbehaves. test/cluster/certificates.test.ts has one that works.
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { createKey } from '../../../shared/identity/keys.ts';
import { selfSigned } from '../../../test/support/self_signed.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { connectAcme } from './client.ts';

type Answer = (response: ServerResponse, clock: VirtualClock) => unknown;

async function order(answer: Answer, isTrusted = true): Promise<string> {
  const [pair, clock, ended] = [await selfSigned('ca'), new VirtualClock(0), new AbortController()];
  const server = createServer(pair, ({ method }, response) =>
    method === 'POST'
      ? answer(response, clock)
      : response
          .writeHead(200, { 'replay-nonce': 'n' })
          .end(JSON.stringify({ newNonce: url, newOrder: url })),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    ended.abort();
    server.close().closeAllConnections();
  });
  const url: string = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const ca = await connectAcme(
    clock,
    { email: '', directory: url, rootPem: isTrusted ? pair.cert : '' },
    ended.signal,
  );
  return ca.placeOrder({ url, keyPem: await createKey() }, 'a.test');
}

function problem(status: number, type: string, retryAfter = ''): Answer {
  const body = JSON.stringify({ type: `urn:ietf:params:acme:error:${type}`, detail: 'why' });
  return (response) => response.writeHead(status, { 'retry-after': retryAfter }).end(body);
}

it.each<readonly [string, Answer, string, number]>([
  ['a limit of the CA is reached (why)', problem(429, 'rateLimited', '86400'), 'unavailable', 86_400_000],
  [
    'the CA refuses (why)',
    problem(503, 'serverInternal', new Date(60_000).toUTCString()),
    'unavailable',
    60_000,
  ],
  ['does not sign this name', problem(400, 'rejectedIdentifier'), 'refused', 0],
  ['closed the account', problem(400, 'accountDoesNotExist'), 'no-account', 0],
  ['HTTP status 302', (response) => response.writeHead(302, { location: '/' }).end(), 'refused', 0],
  ['maxContentLength', (response) => response.end('x'.repeat(300_000)), 'unavailable', 0],
  ['no answer from the CA', (response) => response.destroy(), 'unavailable', 0],
  ['timed out', (response, clock) => response.write('{', () => clock.advance(30_000)), 'unavailable', 0],
])('fails with "%s"', async (text, answer, setback, retryAfterMs) => {
  await expect(order(answer)).rejects.toMatchObject({
    message: expect.stringContaining(text),
    setback,
    retryAfterMs,
  });
});

it('repeats a request with a stale nonce', async () => {
  const answers: Answer[] = [
    problem(400, 'badNonce'),
    (response) => response.writeHead(201, { location: 'there' }).end('{}'),
  ];
  expect(await order((...given) => answers.shift()?.(...given))).toBe('there');
});

it('does not trust an unknown server', async () => {
  await expect(order(problem(400, 'malformed'), false)).rejects.toThrow('give its root with --acme-root');
});
