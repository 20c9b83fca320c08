// For tests: servers on this machine that take alerts, and keep what they got.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';

export const MAIL_PASSWORD = 'sesame/#1';

export interface GotRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface WebServerOptions {
  readonly host?: string;
  readonly tls?: { readonly cert: string; readonly key: string };
  /** Absent: status 200. */
  readonly answer?: (response: ServerResponse, request: GotRequest) => void;
}

export async function webServer({
  host = '127.0.0.1',
  tls,
  answer = (response) => response.end(),
}: WebServerOptions = {}) {
  const got: GotRequest[] = [];
  const take: RequestListener = async (request, response) => {
    const { method = '', url = '', headers } = request;
    const whole = { method, url, headers, body: await text(request) };
    got.push(whole);
    answer(response, whole);
  };
  const server = tls === undefined ? createServer(take) : createTlsServer(tls, take);
  await once(server.listen(0, host), 'listening');
  return {
    got,
    url: `http${tls === undefined ? '' : 's'}://${host}:${(server.address() as AddressInfo).port}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

export interface GotMail {
  readonly isEncrypted: boolean;
  readonly recipients: readonly string[];
  /** Each on one line. */
  readonly headers: readonly string[];
  readonly body: string;
}

/** It wants `MAIL_PASSWORD`, and refuses the mailbox `nobody`. */
export async function mailServer(options: SMTPServerOptions, host = '127.0.0.1') {
  const got: GotMail[] = [];
  const server = new SMTPServer({
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth: ({ username, password }, _session, done) =>
      password === MAIL_PASSWORD ? done(null, { user: username }) : done(new Error(`not ${password}`)),
    onRcptTo: ({ address }, _session, done) =>
      done(address.startsWith('nobody@') ? new Error(address) : null),
    onData: async (stream, { secure, envelope }, done) => {
      const [head = '', ...rest] = (await text(stream)).split('\r\n\r\n');
      got.push({
        isEncrypted: secure,
        recipients: envelope.rcptTo.map(({ address }) => address),
        headers: head.split(/\r\n(?!\s)/).map((line) => line.replaceAll('\r\n', '')),
        body: rest.join('\r\n\r\n').replaceAll('=\r\n', ''),
      });
      done();
    },
    ...options,
  });
  // A client that distrusts the certificate breaks off.
  server.on('error', () => undefined);
  await once(server.listen(0, host), 'listening');
  const place = `${host}:${(server.server.address() as AddressInfo).port}`;
  const login = `skein:${encodeURIComponent(MAIL_PASSWORD)}`;
  return {
    got,
    url: `${options.secure ? 'smtps' : 'smtp'}://${login}@${place}?from=skein@shop.test&to=ops+night@shop.test`,
    close: () => server.close(),
  };
}
