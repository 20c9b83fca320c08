// Makes one HTTP request to a channel. It follows no redirect and reads no body, so an endless answer costs nothing.
// `fetch` would take no private CA.
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { channelFailed } from '../errors.ts';
import { statusReason } from './reasons.ts';
import type { WebRequest } from './requests.ts';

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
  const status = await new Promise<number>((resolve, reject) => {
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, (answer) => {
      resolve(answer.statusCode ?? 0);
      answer.destroy();
    });
    // An answer that switches the protocol gives only this event.
    request.on('close', () => reject(channelFailed('the server has closed the connection')));
    request.on('error', reject).end(json && JSON.stringify(json));
  });
  if (status < 200 || status > 299) {
    throw channelFailed(statusReason(status));
  }
}
