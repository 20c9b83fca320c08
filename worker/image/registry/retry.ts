// Decides whether to repeat a failed request to a registry, and when. Pure.
import { codeOf } from './failures.ts';
import { NoAnswer } from './http.ts';
import { Refusal } from './refusal.ts';

/** Docker tries a layer five times. */
export const LAYER_ATTEMPTS = 5;
/** The user waits for manifests and tokens, so an error of a busy registry must come within seconds. */
export const DOCUMENT_ATTEMPTS = 3;
/** If a registry asks for a longer wait, the user gets its error instead. */
const MAX_RETRY_AFTER_MS = 60_000;
/** Waits are 0.5, 2, 8 and 30 seconds. That is enough for a registry to restart. */
const FIRST_DELAY_MS = 500;
const DELAY_FACTOR = 4;
const MAX_DELAY_MS = 30_000;

/** Statuses below 500 that may pass. After 416, for a range that the server lacks, the next try asks for the whole blob. */
const PASSING = new Set([408, 416, 425, 429]);
/** All other errors of a server may pass. Proxies such as Cloudflare have numbers of their own. */
const LASTING = new Set([501, 505]);

export interface Attempt {
  /** Failed attempts, including this one. */
  readonly failures: number;
  readonly limit: number;
  /** The registry has answered before, so a refused connection may pass. */
  readonly hasAnswered: boolean;
}

/** The wait before the next attempt, ms. Undefined if there should be none. */
export function delayBefore(error: unknown, { failures, limit, hasAnswered }: Attempt): number | undefined {
  if (failures >= limit || !mayPass(error, hasAnswered)) {
    return undefined;
  }
  const asked = error instanceof Refusal ? error.retryAfterMs : undefined;
  if (asked !== undefined) {
    return asked > MAX_RETRY_AFTER_MS ? undefined : asked;
  }
  return Math.min(FIRST_DELAY_MS * DELAY_FACTOR ** (failures - 1), MAX_DELAY_MS);
}

function mayPass(error: unknown, hasAnswered: boolean): boolean {
  if (error instanceof Refusal) {
    return error.status >= 500 ? !LASTING.has(error.status) : PASSING.has(error.status);
  }
  // A host that resets a TLS handshake is there.
  return (
    error instanceof NoAnswer && (hasAnswered || !error.isUnreachable || codeOf(error.cause) === 'ECONNRESET')
  );
}
