// Authenticates at registries: with a token from the service that the registry names, or with name and password. Keeps tokens
// until they expire, so that all layers of a pull share one.
import { createHash } from 'node:crypto';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { fieldOf } from '../../../shared/json_fields.ts';
import type { RegistryAuth } from '../api.ts';
import { SharedWork } from '../../../shared/async/shared_work.ts';
import { type Challenge, parseChallenges } from './challenge.ts';
import type { ConnectionSettings } from './connection.ts';
import { type HttpClient, readDocument } from './http.ts';
import { readRefusal } from './refusal.ts';

export interface AuthorizerDependencies {
  readonly http: HttpClient;
  readonly clock: Clock;
}

/** A user who asks a registry for something. */
export interface Requester {
  readonly credentials: RegistryAuth | undefined;
  readonly settings: ConnectionSettings;
  /** Used if the challenge has no scope, e.g. `repository:library/nginx:pull`. Empty for a login. */
  readonly scope: string;
  /** The scope of a whole push. Replaces a smaller one of the same repository, so that one token is enough. */
  readonly pushScope?: string;
  /** Whether the operator allows connections to this host without TLS. */
  readonly mayBeOpen: (host: string) => Promise<boolean>;
  /** Set for a login. Gets the token that can replace the password, or an empty text if the registry has none. */
  readonly onIdentityToken?: (identityToken: string) => void;
}

interface Token {
  readonly token: string;
  /** Empty unless a login asked for it. */
  readonly identityToken: string;
  readonly lifeMs: number;
}

interface Kept {
  readonly token: string;
  readonly expiresAt: number;
}

const MAX_TOKEN_BYTES = 1024 * 1024;
/** The specification's default for a token without `expires_in`, and its minimum. */
const SHORTEST_LIFE_MS = 60_000;
/** A token is renewed this long before it expires, because the request that carries it takes time. */
const RENEW_BEFORE_MS = 10_000;
/** Enough for each user and repository of the last minutes. */
const MAX_TOKENS = 512;
const CLIENT_ID = 'skein';

export class Authorizer {
  private readonly dependencies: AuthorizerDependencies;
  private readonly tokens = new Map<string, Kept>();
  /** Layers that are fetched at the same time share one request for a token. */
  private readonly fetches = new SharedWork<Token>();

  constructor(dependencies: AuthorizerDependencies) {
    this.dependencies = dependencies;
  }

  /**
   * The `Authorization` header that answers the challenges. Undefined if the credentials cannot answer them.
   * @param rejected the last header, if the registry did not accept it
   * @throws Refusal of the token service, NoAnswer, SkeinError `registry-denied`
   */
  async answer(
    challenges: string,
    requester: Requester,
    rejected: string | undefined,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { credentials } = requester;
    if (credentials?.registryToken) {
      return `Bearer ${credentials.registryToken}`;
    }
    const parsed = parseChallenges(challenges);
    const bearer = parsed.find(({ scheme, parameters }) => scheme === 'bearer' && parameters.has('realm'));
    if (bearer !== undefined) {
      return `Bearer ${await this.token(bearer, requester, rejected, signal)}`;
    }
    const takesPassword = parsed.some(({ scheme }) => scheme === 'basic');
    return takesPassword && credentials?.password ? basic(credentials) : undefined;
  }

  /** Drops the token of an `Authorization` header that a registry has rejected. */
  forget(header: string): void {
    for (const [key, { token }] of this.tokens) {
      if (header === `Bearer ${token}`) {
        this.tokens.delete(key);
      }
    }
  }

  private async token(
    bearer: Challenge,
    requester: Requester,
    rejected: string | undefined,
    signal: AbortSignal,
  ): Promise<string> {
    if (requester.onIdentityToken !== undefined) {
      const { token, identityToken } = await this.fetch(bearer, requester, signal);
      requester.onIdentityToken(identityToken);
      return token;
    }
    const key = keyOf(bearer, requester);
    const now = this.dependencies.clock.monotonic();
    const kept = this.tokens.get(key);
    if (kept !== undefined && kept.expiresAt > now && rejected !== `Bearer ${kept.token}`) {
      return kept.token;
    }
    const fetched = await this.fetches.run(key, (shared) => this.fetch(bearer, requester, shared), signal);
    this.tokens.delete(key);
    this.tokens.set(key, { token: fetched.token, expiresAt: now + fetched.lifeMs - RENEW_BEFORE_MS });
    for (const oldest of [...this.tokens.keys()].slice(0, -MAX_TOKENS)) {
      this.tokens.delete(oldest);
    }
    return fetched.token;
  }

  private async fetch({ parameters }: Challenge, requester: Requester, signal: AbortSignal): Promise<Token> {
    const { http, clock } = this.dependencies;
    const { credentials, settings } = requester;
    const realm = await checkRealm(parameters.get('realm') ?? '', requester);
    const service = parameters.get('service') ?? '';
    const scopes = scopesOf(parameters.get('scope') || requester.scope, requester.pushScope);
    const form = credentials?.identityToken ? refreshForm(credentials, service, scopes) : undefined;
    const isLogin = requester.onIdentityToken !== undefined;
    const answer = await http.send(
      {
        url: form === undefined ? withQuery(realm, { service, scopes, credentials, isLogin }) : realm,
        settings,
        headers: form === undefined && credentials?.password ? { authorization: basic(credentials) } : {},
        ...(form !== undefined && { form }),
      },
      signal,
    );
    if (answer.status !== 200) {
      throw await readRefusal(answer, credentials, clock.now(), signal);
    }
    return parseToken(await readDocument(answer, { limitBytes: MAX_TOKEN_BYTES, what: 'the token', signal }));
  }
}

export function basic({ username, password }: RegistryAuth): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

/** Checks the address of the token service, which the registry names. Credentials only go there by TLS, or to insecure hosts. */
async function checkRealm(text: string, { credentials, mayBeOpen }: Requester): Promise<URL> {
  const realm = URL.canParse(text) ? new URL(text) : undefined;
  if (realm?.protocol !== 'https:' && realm?.protocol !== 'http:') {
    throw new SkeinError(
      'unavailable',
      'registry-failed',
      'the registry names no address of its token service',
    );
  }
  if (realm.protocol === 'http:' && credentials !== undefined && !(await mayBeOpen(realm.host))) {
    throw new SkeinError(
      'denied',
      'registry-denied',
      `the registry wants the credentials sent to ${realm.host} without TLS. If you trust that network, start skeind with --insecure-registry ${realm.host}`,
    );
  }
  return realm;
}

interface TokenQuery {
  readonly service: string;
  readonly scopes: readonly string[];
  readonly credentials: RegistryAuth | undefined;
  readonly isLogin: boolean;
}

function withQuery(realm: URL, { service, scopes, credentials, isLogin }: TokenQuery): URL {
  const url = new URL(realm);
  const parameters = [
    ['service', service],
    ...scopes.map((scope) => ['scope', scope]),
    ['account', credentials?.username],
    ...(isLogin
      ? [
          ['client_id', CLIENT_ID],
          ['offline_token', 'true'],
        ]
      : []),
  ];
  for (const [name, value] of parameters) {
    if (name && value) {
      url.searchParams.append(name, value);
    }
  }
  return url;
}

function scopesOf(asked: string, pushScope: string | undefined): readonly string[] {
  const scopes = asked.split(' ').filter((scope) => scope !== '');
  if (pushScope === undefined) {
    return scopes;
  }
  const repository = pushScope.slice(0, pushScope.lastIndexOf(':') + 1);
  return [pushScope, ...scopes.filter((scope) => !scope.startsWith(repository))];
}

function refreshForm(
  { identityToken = '' }: RegistryAuth,
  service: string,
  scopes: readonly string[],
): URLSearchParams {
  return new URLSearchParams({
    grant_type: 'refresh_token',
    refresh_token: identityToken,
    service,
    client_id: CLIENT_ID,
    scope: scopes.join(' '),
  });
}

/** Tokens with the same key are interchangeable. */
function keyOf({ parameters }: Challenge, { credentials, scope, pushScope }: Requester): string {
  const named = ['realm', 'service', 'scope'].map((name) => parameters.get(name));
  const parts = [...named, scope, pushScope, credentials];
  return fingerprint(parts);
}

/** A hash of the value. Unlike the value, it can be the key of a map without keeping passwords in memory. */
export function fingerprint(value: unknown): string {
  return createHash('sha256')
    .update(JSON.stringify(value) ?? '')
    .digest('hex');
}

function parseToken(bytes: Buffer): Token {
  let json: unknown;
  try {
    json = JSON.parse(bytes.toString('utf8'));
  } catch {
    // The error below covers this too.
  }
  const field = (name: string): unknown => fieldOf(json, name);
  const token = [field('token'), field('access_token')].find(
    (value) => typeof value === 'string' && value !== '',
  );
  if (typeof token !== 'string' || !/^[\x21-\x7e]+$/.test(token)) {
    throw new SkeinError('unavailable', 'registry-failed', "the registry's token service sent no token");
  }
  const seconds = Number(field('expires_in'));
  const identityToken = field('refresh_token');
  return {
    token,
    identityToken: typeof identityToken === 'string' ? identityToken : '',
    lifeMs: Math.max(SHORTEST_LIFE_MS, Number.isFinite(seconds) ? seconds * 1000 : 0),
  };
}
