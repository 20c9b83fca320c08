// Asks external CAs for a signature, by cfssl's protocol over HTTPS. A signer must show a certificate of the root for which
// it signs. The caller says what a good answer is.
import type { X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { isSignedBy, parseCertificates } from '../../shared/identity/certificate.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import { Fields } from '../../shared/json_fields.ts';
import { membersOf } from '../../shared/rpc/untrusted_json.ts';
import { signerFailed } from './errors.ts';

/** A node waits 20 s for its certificate, so there is time to ask the next signers. */
const SIGNER_TIMEOUT_MS = 4_000;
/** An answer has one certificate. */
const MAX_ANSWER_BYTES = 64 * 1024;
/** Of a signer's own words in an error. */
const MAX_QUOTED_CHARACTERS = 200;

export interface CfsslDependencies {
  readonly clock: Clock;
  /** Shown to signers. Absent: this node has no certificate yet. */
  readonly identity?: (() => Identity) | undefined;
  /** Aborted when nobody waits for the answer any more. */
  readonly signal?: AbortSignal;
}

export interface SignOrder {
  readonly urls: readonly string[];
  readonly rootPem: string;
  /** The JSON of cfssl's `sign`. */
  readonly body: Readonly<Record<string, unknown>>;
  /** Throws when the certificate is not the one that was ordered. */
  readonly check: (certificate: X509Certificate) => void;
}

/** Asks one signer after the other until one gives a good certificate. @throws SkeinError `signer-failed` */
export async function askSigners(
  dependencies: CfsslDependencies,
  order: SignOrder,
): Promise<X509Certificate> {
  const failures: string[] = [];
  for (const url of order.urls) {
    dependencies.signal?.throwIfAborted();
    try {
      return await askSigner(dependencies, url, order);
    } catch (error) {
      const reason = errorMessage(error).replace(/\p{Cc}+/gu, ' ');
      failures.push(`${url}: ${reason.slice(0, MAX_QUOTED_CHARACTERS)}`);
    }
  }
  throw signerFailed(failures.join('; ') || 'none is set for this root');
}

async function askSigner(
  { clock, identity, signal }: CfsslDependencies,
  url: string,
  order: SignOrder,
): Promise<X509Certificate> {
  const late = () => new Error(`no answer within ${SIGNER_TIMEOUT_MS / 1000} s`);
  const limit = { clock, limitMs: SIGNER_TIMEOUT_MS, late, ...(signal && { signal }) };
  const pem = await withTimeLimit(limit, async (over) => {
    try {
      return await readAnswer(await post(url, order, identity?.(), over));
    } catch (error) {
      throw over.aborted ? over.reason : error;
    }
  });
  const [certificate] = parseCertificates(pem);
  const [root] = parseCertificates(order.rootPem);
  if (certificate === undefined || root === undefined || !isSignedBy(certificate, root)) {
    throw new Error('its answer is not signed by the CA certificate');
  }
  order.check(certificate);
  return certificate;
}

/** Follows no redirect. */
function post(
  url: string,
  { rootPem, body }: SignOrder,
  identity: Identity | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const options = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    agent: false,
    ca: rootPem,
    rejectUnauthorized: true,
    ...(identity && { cert: identity.certificateChainPem, key: identity.keyPem }),
    signal,
  };
  return new Promise((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end(JSON.stringify(body));
  });
}

async function readAnswer(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_ANSWER_BYTES) {
      throw new Error(`its answer has more than ${MAX_ANSWER_BYTES} bytes`);
    }
    chunks.push(chunk);
  }
  const answer = new Fields(membersOf(Buffer.concat(chunks)) ?? {}, 'answer');
  if (response.statusCode !== 200 || !answer.boolean('success')) {
    const reason = answer.objects('errors')[0]?.string('message') ?? 'the path should be /api/v1/cfssl/sign';
    throw new Error(`status ${response.statusCode} without a certificate: ${reason}`);
  }
  return answer.section('result').string('certificate');
}
