// The errors of certificates.
import { SkeinError } from '../../shared/errors.ts';

/** `bad-certificate` (invalid): the text is no certificate that can be served. */
export function badCertificate(reason: string): SkeinError {
  return new SkeinError('invalid', 'bad-certificate', reason);
}

export type Setback =
  /** The CA has ended the order. Such failures count against its limits. */
  | 'refused'
  /** The CA is away, slow or busy. The order stays open. */
  | 'unavailable'
  /** The CA no longer knows the account. */
  | 'no-account'
  /** The entry nodes would not answer the challenge, so the CA was not asked. */
  | 'not-served';

/** Why an attempt to get a certificate has ended. Its message is stored for people. */
export class OrderError extends Error {
  readonly setback: Setback;
  /** The wait that the CA demands; 0: none. */
  readonly retryAfterMs: number;

  constructor(setback: Setback, message: string, retryAfterMs = 0) {
    super(message);
    this.setback = setback;
    this.retryAfterMs = retryAfterMs;
  }
}

/** The CA has looked for the TXT record in vain. */
export class DnsRefusal extends OrderError {
  constructor(message: string) {
    super('refused', message);
  }
}
