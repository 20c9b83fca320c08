// Speaks ACME through acme-client, which is loaded at the first order. Only this file knows that library.
import { createHash } from 'node:crypto';
import type * as Acme from 'acme-client';
import type { AcmeSettings } from '../../../shared/api/https_labels.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { readCertificates } from '../bundle.ts';
import { DnsRefusal, OrderError } from '../errors.ts';
import type { AcmeCa, Login, OrderState } from './api.ts';
import {
  answerError,
  connectionError,
  fieldOf,
  isStaleNonce,
  NEEDS_BINDING,
  problemText,
  retryAfterMs,
} from './problems.ts';
import { certificateId, readWindow } from './renewal_info.ts';

/** Tokens have 43 characters. */
const TOKEN = /^[\w-]{1,128}$/;
const REQUEST_LIMIT_MS = 30_000;
/** A chain has a few KiB. */
const MAX_ANSWER_BYTES = 256 * 1024;
/** A CA may begin to give advice, or move it. */
const DIRECTORY_LIFE_MS = 6 * 3_600_000;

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
  const directory = directoryReader(acme.axios, clock, directoryUrl);
  return {
    async openAccount(accountKey) {
      const { binding } = settings;
      if (binding === undefined && (await directory()).needsBinding) {
        throw new OrderError('refused', NEEDS_BINDING);
      }
      const client = new acme.Client({
        directoryUrl,
        accountKey,
        ...(binding && { externalAccountBinding: { kid: binding.id, hmacKey: binding.key } }),
      });
      await client.createAccount({ termsOfServiceAgreed: true, contact }).catch((error: unknown) => {
        throw binding && error instanceof OrderError && error.setback === 'refused'
          ? new OrderError('refused', `${error.message}: check --acme-eab-kid and --acme-eab-key-file`)
          : error;
      });
      const publicKey = JSON.stringify(acme.crypto.getJwk(accountKey));
      return {
        url: client.getAccountUrl(),
        thumbprint: createHash('sha256').update(publicKey).digest('base64url'),
      };
    },
    async updateEmail(login) {
      await clientOf(login).updateAccount({ contact });
    },
    async placeOrder(login, host, replacedPem) {
      const replaces = replacedPem && (await directory()).adviceUrl && certificateId(replacedPem);
      return (await placeOrder(clientOf(login), host, replaces)).url;
    },
    async askAdvice(pem) {
      const { adviceUrl } = await directory();
      const id = adviceUrl && certificateId(pem);
      if (!id) {
        return undefined;
      }
      const { data, headers } = await acme.axios.get<unknown>(`${adviceUrl.replace(/\/$/, '')}/${id}`);
      return {
        ...readWindow(data),
        retryAfterMs: retryAfterMs(String(headers['retry-after'] ?? ''), clock.now()),
      };
    },
    readOrder: (login, url) => readOrder(clientOf(login), url),
  };
}

/** The library keeps its copy of the directory to itself, and knows nothing of ARI. */
function directoryReader(axios: typeof Acme.axios, clock: Clock, url: string) {
  let last: { readonly at: number; readonly data: unknown } | undefined;
  return async () => {
    if (last === undefined || clock.monotonic() - last.at > DIRECTORY_LIFE_MS) {
      last = { at: clock.monotonic(), data: (await axios.get<unknown>(url)).data };
    }
    const meta: unknown = Reflect.get(Object(last.data), 'meta');
    return {
      adviceUrl: fieldOf(last.data, 'renewalInfo'),
      needsBinding: Reflect.get(Object(meta), 'externalAccountRequired') === true,
    };
  };
}

async function placeOrder(
  client: Acme.Client,
  host: string,
  replaces: string | undefined,
): Promise<Acme.Order> {
  const request = { identifiers: [{ type: 'dns', value: host }], ...(replaces && { replaces }) };
  try {
    return await client.createOrder(request);
  } catch (error) {
    // The certificate may be of another account, or a lost order has replaced it. CAs differ in how they say so.
    if (replaces && error instanceof OrderError && error.retryAfterMs === 0) {
      return placeOrder(client, host, undefined);
    }
    throw error;
  }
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
  const challenges = proof?.challenges ?? [];
  if (order.status !== 'pending') {
    const failed = challenges.find(({ error }) => error !== undefined);
    const text = problemText(failed?.error ?? order.error, failed?.type) ?? 'the CA has ended the order';
    throw failed?.type === 'dns-01' ? new DnsRefusal(text) : new OrderError('refused', text);
  }
  if (proof?.status !== 'pending' || challenges.some(({ status }) => status !== 'pending')) {
    return { kind: 'busy' };
  }
  const offered = (wanted: string) => {
    const challenge = challenges.find(({ type }) => type === wanted);
    if (challenge !== undefined && !TOKEN.test(challenge.token)) {
      throw new OrderError('refused', 'the CA names a token that is not base64url');
    }
    return challenge && { token: challenge.token, askForCheck: () => client.completeChallenge(challenge) };
  };
  return { kind: 'unproven', http: offered('http-01'), dns: offered('dns-01') };
}
