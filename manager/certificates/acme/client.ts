// Speaks ACME through acme-client, which is loaded at the first order. Only this file knows that library.
import { createHash } from 'node:crypto';
import type * as Acme from 'acme-client';
import type { AcmeSettings } from '../../../shared/api/https_labels.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { readCertificates } from '../bundle.ts';
import { OrderError } from '../errors.ts';
import type { AcmeCa, Login, OrderState } from './api.ts';
import { answerError, connectionError, isStaleNonce, problemText } from './problems.ts';

const REQUEST_LIMIT_MS = 30_000;
/** A chain has a few KiB. */
const MAX_ANSWER_BYTES = 256 * 1024;

export async function connectAcme(
  clock: Clock,
  settings: AcmeSettings,
  signal: AbortSignal,
): Promise<AcmeCa> {
  const { default: acme } = await import('acme-client');
  await configure(acme.axios, clock, settings, signal);
  const directoryUrl = settings.directory;
  const contact = settings.email === '' ? [] : [`mailto:${settings.email}`];
  // A client remembers the directory.
  let last: { readonly keyPem: string; readonly client: Acme.Client } | undefined;
  const clientOf = ({ url, keyPem }: Login): Acme.Client => {
    if (last?.keyPem !== keyPem) {
      last = { keyPem, client: new acme.Client({ directoryUrl, accountKey: keyPem, accountUrl: url }) };
    }
    return last.client;
  };
  return {
    async openAccount(accountKey) {
      const client = new acme.Client({ directoryUrl, accountKey });
      await client.createAccount({ termsOfServiceAgreed: true, contact });
      const publicKey = JSON.stringify(acme.crypto.getJwk(accountKey));
      return {
        url: client.getAccountUrl(),
        thumbprint: createHash('sha256').update(publicKey).digest('base64url'),
      };
    },
    async updateEmail(login) {
      await clientOf(login).updateAccount({ contact });
    },
    async placeOrder(login, host) {
      const { url } = await clientOf(login).createOrder({ identifiers: [{ type: 'dns', value: host }] });
      return url;
    },
    readOrder: (login, url) => readOrder(clientOf(login), url),
  };
}

/**
 * The library has one axios for the whole process. This gives it limits, and takes refusals before the library sees them.
 * It would drop their type, and sleep through a Retry-After of days.
 */
async function configure(
  axios: typeof Acme.axios,
  clock: Clock,
  { rootPem }: AcmeSettings,
  ended: AbortSignal,
): Promise<void> {
  const { Agent } = await import('node:https');
  ended.throwIfAborted();
  const plain = axios.create({
    adapter: 'http',
    httpsAgent: new Agent(rootPem === '' ? {} : { ca: readCertificates(rootPem).map(String) }),
    proxy: false,
    maxRedirects: 0,
    maxContentLength: MAX_ANSWER_BYTES,
    validateStatus: null,
  });
  axios.defaults.adapter = async ({ url = '', method = 'get', headers, data }) => {
    if (!/^https:\/\//i.test(url)) {
      throw new OrderError('refused', 'the CA names a URL without https://');
    }
    const answer = await withTimeLimit({ clock, limitMs: REQUEST_LIMIT_MS, signal: ended }, (signal) =>
      plain.request({ url, method, headers, data, signal }),
    ).catch((error: unknown) => Promise.reject(connectionError(error)));
    if (answer.status >= 300 && !isStaleNonce(answer.data)) {
      throw answerError(answer.status, answer.data, String(answer.headers['retry-after'] ?? ''), clock.now());
    }
    return answer;
  };
}

async function readOrder(client: Acme.Client, url: string): Promise<OrderState> {
  const order = await client.getOrder({
    url,
    status: 'pending',
    identifiers: [],
    authorizations: [],
    finalize: '',
  });
  if (order.status === 'valid') {
    return { kind: 'issued', chainPem: String(await client.getCertificate(order)) };
  }
  if (order.status === 'ready') {
    return { kind: 'proven', finalize: (requestPem) => client.finalizeOrder(order, requestPem) };
  }
  if (order.status === 'processing') {
    return { kind: 'busy' };
  }
  // An order has one name.
  const [proof] = await client.getAuthorizations({
    ...order,
    authorizations: order.authorizations.slice(0, 1),
  });
  const challenge = proof?.challenges.find(({ type }) => type === 'http-01');
  if (order.status !== 'pending') {
    throw new OrderError(
      'refused',
      problemText(challenge?.error ?? order.error) ?? 'the CA has ended the order',
    );
  }
  if (proof?.status !== 'pending') {
    return { kind: 'busy' };
  }
  if (challenge === undefined) {
    throw new OrderError('refused', 'the CA offers no check over HTTP: bring the certificate as a secret');
  }
  return challenge.status === 'pending'
    ? {
        kind: 'unproven',
        http: { token: challenge.token, askForCheck: () => client.completeChallenge(challenge) },
      }
    : { kind: 'busy' };
}
