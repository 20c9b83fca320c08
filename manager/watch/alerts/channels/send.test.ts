// Each kind of channel, against servers that the tests start on loopback.
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { errorMessage } from '../../../../shared/errors.ts';
import { CHANNEL_KINDS, type ChannelKind } from '../../../../shared/model/alert.ts';
import { mailServer, webServer } from '../../../../test/support/alert_servers.ts';
import { selfSigned } from '../../../../test/support/self_signed.ts';
import { VirtualClock } from '../../../../test/support/virtual_clock.ts';
import { isRefusal } from '../errors.ts';
import { reportOf } from '../report.ts';
import { checkAddress } from './address.ts';
import type { Letter } from './api.ts';
import { greetingName } from './mail.ts';
import { requestOf } from './requests.ts';
import { sender } from './send.ts';

const SINCE = Date.UTC(2027, 0, 5, 3);
const MARKUP = '<!channel> @everyone <https://a.test|b> ``` *x* & – "q"\r\nBcc: c@d.test';
const tls = await selfSigned('channel');

function letterOf(name: string, problems: readonly string[]): Letter {
  const findings = problems.map(
    (problem) =>
      ({
        kind: 'node-absent',
        severity: 'critical',
        check: 'nodes',
        node: name,
        problem,
        command: 'skein doctor',
      }) as const,
  );
  const report = reportOf({
    number: 7,
    since: SINCE,
    services: ['db'],
    subject: { kind: 'node', name },
    findings,
  });
  return { event: 'begin', at: SINCE + 60_000, report, serial: 9, missed: 0, clusterId: 'abcdefghijklmnop' };
}

const LETTER = letterOf('h2', ['The node is down.']);
const TEXT =
  'Since 2027-01-05 03:00:00 UTC.\n\nThe node is down.\nRun on h2: skein doctor\n\nIts services: db.\n\nFrom the skein cluster abcdefghijkl';

/** @returns the reason of a failure, or an empty text */
function send(
  type: ChannelKind,
  address: string,
  { rootPem = '', letter = LETTER, clock = new VirtualClock() } = {},
) {
  return sender(clock)({ name: 'c', type, address, rootPem }, letter, new AbortController().signal).then(
    () => '',
    errorMessage,
  );
}

function isRefused(type: ChannelKind, address: string): Promise<boolean> {
  const channel = { name: 'c', type, address, rootPem: '' };
  return sender(new VirtualClock())(channel, LETTER, new AbortController().signal).then(
    () => false,
    isRefusal,
  );
}

async function closed<T extends { close(): unknown }>(started: Promise<T>): Promise<T> {
  const server = await started;
  onTestFinished(() => void server.close());
  return server;
}

async function rawServer(serve: (socket: Socket) => void) {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined).resume());
    serve(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { sockets, place: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

describe('a channel on the web', () => {
  it('ntfy gets JSON at its root, with the login in a header', async () => {
    const { url, got } = await closed(webServer());
    expect(await send('ntfy', `${url.replace('//', '//:tk_1@')}/sub/ops?x=1`)).toBe('');
    expect(got).toMatchObject([{ url: '/sub/?x=1', headers: { authorization: `Basic ${btoa(':tk_1')}` } }]);
    expect(JSON.parse(got[0]?.body ?? '')).toEqual({
      topic: 'ops',
      title: 'CRITICAL: node h2 does not answer',
      message: TEXT,
      priority: 5,
    });
  });

  it('a webhook gets the documented JSON', async () => {
    const { url, got } = await closed(webServer());
    await send('webhook', `${url}/hook`);
    expect(JSON.parse(got[0]?.body ?? '')).toEqual({
      Event: 'begin',
      Time: '2027-01-05T03:01:00.000Z',
      ClusterID: 'abcdefghijklmnop',
      Serial: 9,
      Missed: 0,
      Text: `CRITICAL: node h2 does not answer\n\n${TEXT}`,
      Alert: {
        Number: 7,
        Title: 'node h2 does not answer',
        Severity: 'critical',
        Subject: { Kind: 'node', Name: 'h2' },
        Since: '2027-01-05T03:00:00.000Z',
        Services: ['db'],
        Findings: [
          {
            Severity: 'critical',
            Check: 'nodes',
            Node: 'h2',
            Problem: 'The node is down.',
            Commands: ['skein doctor'],
          },
        ],
        OmittedFindings: 0,
      },
    });
  });

  it('a heartbeat is a GET, and a private CA must be named', async () => {
    const { url, got } = await closed(webServer({ tls }));
    expect(await send('heartbeat', `${url}/ping`)).toContain('--ca FILE');
    expect(await send('heartbeat', `${url}/ping`, { rootPem: tls.cert })).toBe('');
    expect(got).toMatchObject([{ method: 'GET', url: '/ping', body: '' }]);
  });

  it('names and log lines stay text, within the limits of each service', async () => {
    const piece = fc.oneof(fc.constantFrom(MARKUP, '`', '<', '😀', '"'), fc.string({ unit: 'binary' }));
    const text = fc.tuple(piece, fc.integer({ min: 1, max: 900 })).map(([one, times]) => one.repeat(times));
    await fc.assert(
      fc.property(text, fc.array(text, { minLength: 1, maxLength: 8 }), (name, problems) => {
        const jsonOf = (type: 'ntfy' | 'slack' | 'discord') =>
          JSON.stringify(requestOf(type, 'https://a.test/b', letterOf(name, problems)).json);
        expect(Buffer.byteLength(jsonOf('ntfy'))).toBeLessThan(8_192);
        expect(Buffer.byteLength(JSON.parse(jsonOf('ntfy')).message)).toBeLessThan(4_096);
        expect(jsonOf('slack')).not.toMatch(/[<>]/);
        for (const { text } of JSON.parse(jsonOf('slack')).blocks) {
          expect([text.type, text.text.length <= 3_000]).toEqual(['plain_text', true]);
        }
        const { content, allowed_mentions } = JSON.parse(jsonOf('discord'));
        expect(content.length).toBeLessThanOrEqual(2_000);
        expect(content.split('``')).toHaveLength(3);
        expect(allowed_mentions).toEqual({ parse: [] });
      }),
      { seed: 1, numRuns: 40 },
    );
  });

  it.each([
    [307, 'follows no redirect'],
    [401, 'check the password'],
    [404, 'check the path'],
    [500, 'status 500'],
  ])('status %i has its reason, without a word of the server', async (status, reason) => {
    const { url, got } = await closed(
      webServer({
        answer: (response, { url }) => response.writeHead(status, url, { location: '/next' }).end(url),
      }),
    );
    const error = await send('discord', `${url}/sesame`);
    expect(error).toContain(reason);
    expect(error).not.toMatch(/sesame|127/);
    expect(got.map((request) => request.url)).toEqual(['/sesame?wait=true']);
  });

  it('only a status that is about the message is a refusal', async () => {
    const { url } = await closed(
      webServer({ answer: (response, { url }) => response.writeHead(Number(url.slice(1))).end() }),
    );
    const refused: number[] = [];
    for (const status of [200, 400, 401, 404, 413, 429, 503]) {
      if (await isRefused('webhook', `${url}/${status}`)) {
        refused.push(status);
      }
    }
    expect(refused).toEqual([400, 413]);
  });

  it('a heartbeat fails if the service knows no such check', async () => {
    const { url } = await closed(
      webServer({ answer: (response, { url }) => response.end(url === '/gone' ? 'OK (not found)' : 'OK') }),
    );
    expect(await send('heartbeat', `${url}/gone`)).toContain('knows no such check');
    expect(await send('heartbeat', `${url}/ping`)).toBe('');
  });

  it.each(['webhook', 'heartbeat'] as const)('an answer without end is not read for a %s', async (type) => {
    const { place, sockets } = await rawServer((socket) => socket.write('HTTP/1.1 200 OK\r\n\r\nand so on'));
    expect(await send(type, `http://${place}`)).toBe('');
    await expect.poll(() => sockets[0]?.destroyed).toBe(true);
  });

  it('a wrong port or scheme has its reason', async () => {
    const { url, close } = await webServer();
    expect(await send('slack', url.replace('http', 'https'))).toContain('does not speak TLS');
    close();
    expect(await send('slack', url)).toContain('refuses the connection');
  });
});

describe('mail', () => {
  it.each([false, true])(
    'is encrypted and plain, and has no header from a name (implicit TLS: %s)',
    async (secure) => {
      const { url, got } = await closed(mailServer({ ...tls, secure }));
      expect(await send('mail', url)).toContain('--ca FILE');
      expect(await send('mail', url, { rootPem: tls.cert, letter: letterOf(MARKUP, [MARKUP]) })).toBe('');
      expect(got).toMatchObject([{ isEncrypted: true, recipients: ['ops+night@shop.test'] }]);
      expect(got[0]?.headers).toContain('Content-Type: text/plain; charset=utf-8');
      expect(got[0]?.headers.filter((line) => /^bcc/i.test(line))).toEqual([]);
    },
  );

  it('goes in clear text only if the address asks for that', async () => {
    const { url, got } = await closed(
      mailServer({ disabledCommands: ['STARTTLS'], allowInsecureAuth: true }),
    );
    expect(await send('mail', url)).toContain('offers no STARTTLS');
    expect(await send('mail', `${url}&tls=off`)).toBe('');
    expect(got).toMatchObject([{ isEncrypted: false, body: `${TEXT}\n`.replaceAll('\n', '\r\n') }]);
  });

  it.each([
    ['skein:sesame', 'skein:wrong', 'the server refuses the user or the password (status 535)'],
    ['ops+night', 'nobody', 'the server refuses the recipients, or wants a login (status 550)'],
    ['&to=', '&to=nobody@shop.test,', 'the server refuses 1 of the 2 recipients'],
  ])('a test with %s as %s says why it fails', async (right, wrong, reason) => {
    const { url } = await closed(mailServer(tls));
    const letter = { ...LETTER, event: 'test' } as const;
    expect(await send('mail', url.replace(right, wrong), { rootPem: tls.cert, letter })).toBe(reason);
  });

  it.each([
    ['h1.shop.test', 'a@mail.test', 'h1.shop.test'],
    ['h1', 'a@mail.test', 'mail.test'],
    ['localhost.localdomain', 'a@mail.test', 'mail.test'],
    ['h1', 'root@localhost', '[192.0.2.1]'],
  ])('host %s with the sender %s greets as %s', (host, from, name) => {
    expect(greetingName(host, from, '192.0.2.1')).toBe(name);
  });

  it.each([
    ['421 4.7.0 not now', 'takes no mail from this host now (status 421)'],
    ['550 go away', 'refuses this host (status 550)'],
  ])('the answer %j to the greeting has its reason', async (answer, reason) => {
    const greetings: string[] = [];
    const { place } = await rawServer((socket) => {
      socket.write('220 relay\r\n');
      socket.on('data', (line) => {
        greetings.push(String(line));
        socket.write(`${answer}\r\n`);
      });
    });
    expect(await send('mail', `smtp://${place}?from=a@b.test&to=a@b.test&tls=off`)).toContain(reason);
    expect(greetings[0]).toMatch(/^EHLO [\w-]+\./);
  });

  it.each([
    [554, true],
    [451, false],
  ])('status %i after the text is a refusal: %s', async (responseCode, isForGood) => {
    const { url } = await closed(
      mailServer({
        disabledCommands: ['STARTTLS'],
        allowInsecureAuth: true,
        onData: (stream, _session, done) =>
          stream.resume().on('end', () => done(Object.assign(new Error('no'), { responseCode }))),
      }),
    );
    expect(await isRefused('mail', `${url}&tls=off`)).toBe(isForGood);
  });

  it('a greeting without end is cut off', async () => {
    const { place } = await rawServer((socket) => socket.write('220-and so on\r\n'.repeat(20_000)));
    expect(await send('mail', `smtp://${place}?from=a@b.test&to=a@b.test`)).toContain('does not speak SMTP');
  });
});

it.each([
  ['webhook', 'http://PLACE'],
  ['mail', 'smtp://PLACE?from=a@b.test&to=a@b.test'],
  ['mail', 'smtps://PLACE?from=a@b.test&to=a@b.test'],
] as const)('a %s at %s that hangs is cut off', async (type, address) => {
  const { place, sockets } = await rawServer(() => undefined);
  const clock = new VirtualClock();
  const sent = send(type, address.replace('PLACE', place), { clock });
  await expect.poll(() => sockets.length).toBe(1);
  await clock.advance(15_000);
  expect(await sent).toBe('the server has not answered within 15 seconds');
  await expect.poll(() => sockets[0]?.destroyed).toBe(true);
});

describe('an address', () => {
  const problemOf = (type: ChannelKind, address: string, rootPem = '') => {
    try {
      checkAddress({ name: 'c', type, address, rootPem });
      return undefined;
    } catch (error) {
      return error;
    }
  };

  it.each([
    ['ntfy', 'ntfy.test/sesame', 'must have the form https://'],
    ['ntfy', 'https://sesame.test/', 'must end with a topic'],
    ['slack', 'file:///sesame', 'must have the form https://'],
    ['webhook', 'https://a.test/sesame\nhttps://b.test', 'must have the form'],
    ['webhook', 'https://a:sesame%@b.test', 'as %25'],
    ['mail', 'sesame@b.test', 'must have the form smtp://'],
    ['mail', 'smtp://sesame.test?from=a@b.test', 'one sender and a recipient'],
    ['mail', 'smtp://sesame.test?from=a@b.test&to=a@b.test%0d%0aBcc:c@d.test', 'one sender and a recipient'],
    ['mail', 'smtp://sesame.test?from=a@b.test&to=a@b.test&cc=c@d.test', 'only from, to and tls'],
    ['mail', 'smtps://sesame.test?from=a@b.test&to=a@b.test&tls=off', 'only with smtp://'],
  ] as const)('of %s such as %j is refused', (type, address, reason) => {
    expect(errorMessage(problemOf(type, address))).toContain(reason);
  });

  it('without TLS takes no root', () => {
    expect(errorMessage(problemOf('ntfy', 'http://a.test/b', tls.cert))).toContain('has no use');
  });

  it('is taken or refused, and never repeated', async () => {
    const parts = fc.constantFrom(
      'https://',
      'smtp://',
      'sesame',
      '@',
      ':',
      '/',
      '?',
      '%',
      'from=',
      '&to=',
      '[',
      '.',
    );
    const address = fc.array(
      fc.oneof({ arbitrary: parts, weight: 9 }, { arbitrary: fc.string(), weight: 1 }),
    );
    await fc.assert(
      fc.property(fc.constantFrom(...CHANNEL_KINDS), address, (type, pieces) => {
        const problem = problemOf(type, pieces.join(''));
        expect<unknown>(problem ?? { code: 'bad-channel' }).toMatchObject({ code: 'bad-channel' });
        expect(errorMessage(problem)).not.toContain('sesame');
      }),
      { seed: 1, numRuns: 1_000 },
    );
  });
});
