// Puts the refusals of an ACME CA into words that say what to do. Pure.
import { errorMessage } from '../../../shared/errors.ts';
import { OrderError } from '../errors.ts';

export const NEEDS_BINDING =
  'the CA needs an external account binding: get one from the CA, and give --acme-eab-kid and --acme-eab-key-file';

type Advice = ReadonlyMap<string, string>;

/** By the types of RFC 8555, section 6.7. */
const ADVICE: Advice = new Map([
  ['caa', 'a CAA record of the domain forbids this CA'],
  ['rateLimited', 'a limit of the CA is reached'],
  ['rejectedIdentifier', 'the CA does not sign this name'],
  ['invalidContact', 'the CA refuses the address: change --acme-email'],
  ['externalAccountRequired', NEEDS_BINDING],
]);

const NO_RECORD = 'the CA does not see the TXT record: check that the hook changes the public zone';

/** By the type of the challenge that has failed. */
const CHECK_ADVICE: ReadonlyMap<string, Advice> = new Map([
  [
    'http-01',
    new Map([
      ['dns', 'the CA finds no address for the name: point its DNS records at the entry nodes'],
      ['connection', 'the CA cannot reach port 80 under the name: check its DNS records and the firewall'],
      [
        'unauthorized',
        'the CA got no proof: check that all DNS records of the name, also AAAA, lead to entry nodes',
      ],
      [
        'incorrectResponse',
        'another server answered the CA: point all DNS records of the name at the entry nodes',
      ],
    ]),
  ],
  ['dns-01', new Map(['dns', 'unauthorized', 'incorrectResponse'].map((type) => [type, NO_RECORD]))],
]);

/** Undefined if this is no problem document. */
export function problemText(problem: unknown, challengeType = ''): string | undefined {
  const [type, detail] = [typeOf(problem), fieldOf(problem, 'detail')];
  const advice = CHECK_ADVICE.get(challengeType)?.get(type) ?? ADVICE.get(type) ?? 'the CA refuses';
  return type === '' ? undefined : `${advice} (${detail || type})`;
}

/** @param header seconds, a date, or empty. @returns 0 if it names no later time */
export function retryAfterMs(header: string, now: number): number {
  return Math.max((/^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - now) || 0, 0);
}

/** The library repeats such a request. */
export function isStaleNonce(problem: unknown): boolean {
  return typeOf(problem) === 'badNonce';
}

export function answerError(status: number, body: unknown, retryAfter: string, now: number): OrderError {
  const type = typeOf(body);
  const text =
    problemText(body) ??
    `the CA answers with HTTP status ${status}${status < 429 ? ': check --acme-directory' : ''}`;
  // Outside a challenge, `unauthorized` may be about a deactivated account.
  if (type === 'accountDoesNotExist' || (type === 'unauthorized' && /account.*deactivated/i.test(text))) {
    return new OrderError('no-account', 'the CA has closed the account, so skein opens a new one');
  }
  // `orderNotReady`: the request of an earlier leader has finalized the order meanwhile.
  const isPassing = status === 429 || status >= 500 || type === 'orderNotReady';
  return new OrderError(
    isPassing ? 'unavailable' : 'refused',
    text,
    isPassing ? retryAfterMs(retryAfter, now) : 0,
  );
}

export function connectionError(error: unknown): OrderError {
  const code = fieldOf(error, 'code');
  const cause = errorMessage(error) || code;
  if (/SELF_SIGNED|UNABLE_TO_(?:GET_ISSUER|VERIFY)/.test(code)) {
    return new OrderError(
      'unavailable',
      `the CA's server is not trusted: give its root with --acme-root (${cause})`,
    );
  }
  return new OrderError(
    'unavailable',
    `the leader gets no answer from the CA (${code === 'ERR_CANCELED' ? 'timed out' : cause})`,
  );
}

function typeOf(problem: unknown): string {
  return fieldOf(problem, 'type').replace('urn:ietf:params:acme:error:', '');
}

export function fieldOf(object: unknown, name: string): string {
  const value: unknown = Reflect.get(Object(object), name);
  return typeof value === 'string' ? value : '';
}
