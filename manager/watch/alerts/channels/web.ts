// Makes one HTTP request to a channel. It follows no redirect. Only of a heartbeat's answer does it read the first bytes, so
// an endless answer costs nothing. `fetch` would take no private CA.
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { channelFailed, messageRefused } from '../errors.ts';
import { statusReason } from './reasons.ts';
import type { WebRequest } from './requests.ts';

/** These are about one message. With 403, a firewall refuses a text that looks like an attack, such as a line of a log. */
const REFUSALS = [400, 403, 406, 413, 415, 422];
/** healthchecks.io and its copies answer so, with status 200, for a check that does not exist. */
const NO_SUCH_CHECK = 'OK (not found)';

export async function sendRequest(
  { url, login, json }: WebRequest,
  rootPem: string,
  signal: AbortSignal,
): Promise<void> {
  const options = {
    method: json === undefined ? 'GET' : 'POST',
    headers: { 'user-agent': 'skein', ...(json && { 'content-type': 'application/json' }) },
    agent: false,
    signal,
    ...(login && { auth: `${login.user}:${login.password}` }),
    ...(rootPem !== '' && { ca: rootPem }),
  };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, resolve);
    // An answer that switches the protocol gives only this event.
    request.on('close', () => reject(channelFailed('the server has closed the connection')));
    request.on('error', reject).end(json && JSON.stringify(json));
  });
  try {
    const status = answer.statusCode ?? 0;
    if (status < 200 || status > 299) {
      throw (REFUSALS.includes(status) ? messageRefused : channelFailed)(statusReason(status));
    }
    if (json === undefined && (await beginsWith(answer, NO_SUCH_CHECK))) {
      throw channelFailed('the service knows no such check: compare the address with that of the check');
    }
  } finally {
    answer.destroy();
  }
}

/** Reads no further than to the first byte that differs. */
async function beginsWith(answer: IncomingMessage, text: string): Promise<boolean> {
  let read = '';
  for await (const part of answer.setEncoding('latin1')) {
    read += part;
    if (read.length >= text.length || !text.startsWith(read)) {
      break;
    }
  }
  return read.startsWith(text);
}
