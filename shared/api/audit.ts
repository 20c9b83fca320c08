// The answer of `GET /skein/audit`: who has changed what, and who was refused.

export const AUDIT_DAYS = 90;
/** The most lines of one answer. */
export const MAX_AUDIT_LINES = 10_000;

/** `begun`: it still ran after some seconds, or its client did not wait for the answer. */
export const OUTCOMES = ['done', 'begun', 'failed', 'refused'] as const;
/** By the key of a grant, by the API's socket on the manager, or by a certificate of the API. */
export const WAYS_IN = ['ssh', 'socket', 'tls'] as const;

export interface AuditLine {
  /** When the call came, by the manager's clock. All have the same length, so they sort as text. */
  readonly Time: string;
  /** The host name of the manager that the client called. */
  readonly Manager: string;
  readonly Who: string;
  readonly Via: (typeof WAYS_IN)[number];
  /** The grant whose rights the client took by `--as`, or empty. */
  readonly As: string;
  /** Such as `service update`. */
  readonly Action: string;
  readonly Object: string;
  /** Empty if the object has none, or if that is not known. */
  readonly Stack: string;
  readonly Outcome: (typeof OUTCOMES)[number];
  /** What else the call named, the reason of a refusal, or the code of a failure. */
  readonly Detail: string;
}

export interface AuditList {
  /** The newest ones that match, oldest first. */
  readonly Lines: readonly AuditLine[];
  /** Whether earlier lines match too. */
  readonly HasMore: boolean;
  /** Each says whose lines are missing, and why. */
  readonly Warnings: readonly string[];
}
