// Who may use the page. A browser trades the one-time token, or a password, for the key of a session.
// The key is no cookie, because browsers send cookies to every port of a host.
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { SignIn } from '../../shared/api/ui_messages.ts';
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
  readonly needs: SignIn;
  private readonly dependencies: SessionsDependencies;
  private readonly open = new Map<string, { readonly user: string; readonly endsAt: number }>();
  private readonly passwords: ReadonlyMap<string, string>;
  private readonly failures = new Map<string, number>();
  private failuresSince = 0;
  private secret = newSecret();

  /** @param options.passwords by user. The one password of a page without users has the empty name */
  constructor(
    dependencies: SessionsDependencies,
    { passwords }: { readonly passwords: ReadonlyMap<string, string> },
  ) {
    this.dependencies = dependencies;
    this.passwords = passwords;
    const byPassword = passwords.has('') ? 'password' : 'user';
    this.needs = passwords.size === 0 ? 'token' : byPassword;
  }

  get token(): string | undefined {
    return this.needs === 'token' ? this.secret : undefined;
  }

  /** @returns the key of a new session @throws Refusal */
  signIn(secret: string, address: string, name = ''): string {
    const user = this.needs === 'user' ? name : '';
    if (this.needs === 'token') {
      this.useToken(secret);
    } else {
      this.checkPassword(user, secret, address);
    }
    const key = newSecret();
    this.open.set(key, { user, endsAt: this.dependencies.now() + SESSION_LIFE_MS });
    if (this.open.size > MAX_SESSIONS) {
      const [oldest = ''] = this.open.keys();
      this.signOut(oldest);
    }
    return key;
  }

  signOut(key: string): void {
    this.open.delete(key);
  }

  has(key: string): boolean {
    return this.userOf(key) !== undefined;
  }

  /** Undefined without a session. */
  userOf(key: string): string | undefined {
    const session = this.open.get(key);
    return session !== undefined && session.endsAt > this.dependencies.now() ? session.user : undefined;
  }

  private useToken(token: string): void {
    if (!isSame(token, this.secret)) {
      throw new Refusal(401, 'This link was used already, or it is from an earlier run.');
    }
    this.secret = newSecret();
    this.dependencies.onToken(this.secret);
  }

  private checkPassword(user: string, password: string, address: string): void {
    const now = this.dependencies.now();
    if (Math.abs(now - this.failuresSince) >= FAILURE_SPAN_MS) {
      this.failures.clear();
      this.failuresSince = now;
    }
    const failed = this.failures.get(address) ?? 0;
    if (failed >= MAX_FAILURES || this.failures.size >= MAX_FAILING_ADDRESSES) {
      throw new Refusal(429, 'Too many wrong passwords. Try again in a minute.');
    }
    // Nobody knows `secret`, so an unknown name fails in the same way and time.
    const known = this.passwords.get(user) ?? this.secret;
    // Nobody sees a blank beside the password in its file.
    if (!isSame(password, known) && !isSame(password, known.trim() || known)) {
      this.failures.set(address, failed + 1);
      throw new Refusal(
        401,
        this.needs === 'user' ? 'The name or the password is wrong.' : 'The password is wrong.',
      );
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
