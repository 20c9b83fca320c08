// Who may use the page. A browser trades the one-time token, or the password, for the key of a session.
// The key is no cookie, because browsers send cookies to every port of a host.
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { Refusal } from './refusal.ts';

const SECRET_BYTES = 24;
/** One more ends the oldest. */
const MAX_SESSIONS = 100;
export const SESSION_LIFE_MS = 7 * 24 * 3_600_000;
/** Wrong passwords from one address in a minute. */
export const MAX_FAILURES = 10;
const FAILURE_SPAN_MS = 60_000;
/** With so many addresses that guess, nobody signs in for the rest of the minute. */
const MAX_FAILING_ADDRESSES = 1_000;

export interface SessionsDependencies {
  readonly now: () => number;
  /** Called with the next token when one was used. */
  readonly onToken: (token: string) => void;
}

export class Sessions {
  readonly needs: 'token' | 'password';
  private readonly dependencies: SessionsDependencies;
  private readonly ends = new Map<string, number>();
  private readonly failures = new Map<string, number>();
  private failuresSince = 0;
  private secret: string;

  constructor(dependencies: SessionsDependencies, { password }: { readonly password: string | undefined }) {
    this.dependencies = dependencies;
    this.needs = password === undefined ? 'token' : 'password';
    this.secret = password ?? newSecret();
  }

  get token(): string | undefined {
    return this.needs === 'token' ? this.secret : undefined;
  }

  /** @returns the key of a new session @throws Refusal */
  signIn(secret: string, address: string): string {
    if (this.needs === 'password') {
      this.checkPassword(secret, address);
    } else {
      this.useToken(secret);
    }
    const key = newSecret();
    this.ends.set(key, this.dependencies.now() + SESSION_LIFE_MS);
    if (this.ends.size > MAX_SESSIONS) {
      const [oldest = ''] = this.ends.keys();
      this.signOut(oldest);
    }
    return key;
  }

  signOut(key: string): void {
    this.ends.delete(key);
  }

  has(key: string): boolean {
    return (this.ends.get(key) ?? 0) > this.dependencies.now();
  }

  private useToken(token: string): void {
    if (!isSame(token, this.secret)) {
      throw new Refusal(401, 'This link was used already, or it is from an earlier run.');
    }
    this.secret = newSecret();
    this.dependencies.onToken(this.secret);
  }

  private checkPassword(password: string, address: string): void {
    const now = this.dependencies.now();
    if (Math.abs(now - this.failuresSince) >= FAILURE_SPAN_MS) {
      this.failures.clear();
      this.failuresSince = now;
    }
    const failed = this.failures.get(address) ?? 0;
    if (failed >= MAX_FAILURES || this.failures.size >= MAX_FAILING_ADDRESSES) {
      throw new Refusal(429, 'Too many wrong passwords. Try again in a minute.');
    }
    if (!isSame(password, this.secret)) {
      this.failures.set(address, failed + 1);
      throw new Refusal(401, 'The password is wrong.');
    }
  }
}

function newSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64url');
}

function isSame(a: string, b: string): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(a), digest(b));
}
