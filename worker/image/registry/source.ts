// Sends the requests of one user to one host. Finds out whether the host uses TLS, authenticates, and turns error answers into
// errors. Callers decide about retries.
import type { Clock } from '../../../shared/clock.ts';
import type { Requester, Authorizer } from './authorization.ts';
import type { Host } from './hosts.ts';
import { type Answer, type Exchange, type HttpClient, NoAnswer } from './http.ts';
import { readRefusal } from './refusal.ts';
import { repeated } from './repeated.ts';
import { DOCUMENT_ATTEMPTS } from './retry.ts';

export interface SourceDependencies {
  readonly http: HttpClient;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
}

export interface SourceOptions extends Requester {
  readonly host: Host;
  /** Version of the API. Absent: 2. Only Docker Hub's search has version 1. */
  readonly apiVersion?: 1 | 2;
}

export interface SourceRequest extends Pick<Exchange, 'method' | 'body'> {
  /** Below `/v2/`, or a URL that the host named for the next step of an upload. */
  readonly path: string | URL;
  readonly headers?: Readonly<Record<string, string>>;
  /** The caller checks the digest of the answer. */
  readonly hasDigest?: boolean;
  /** Time limit for the first byte of the answer. Absent: that of a document. */
  readonly firstByteMs?: number;
}

/** The first answer to a challenge may be a kept token that is no longer good. */
const AUTHORIZATIONS = 2;
/** A token fixes its rights when it is issued. Some registries answer 404 to a user without the right. */
const DENIALS = new Set([401, 403, 404]);

export class Source {
  private readonly dependencies: SourceDependencies;
  private readonly options: SourceOptions;
  /** The URLs that are still possible, with and without TLS. One is left when the host has answered. */
  private bases: readonly string[];
  private answered = false;
  private authorization: string | undefined;

  constructor(dependencies: SourceDependencies, options: SourceOptions) {
    this.dependencies = dependencies;
    this.options = options;
    const { host, settings, apiVersion = 2 } = options;
    const schemes = settings.isVerified ? ['https'] : ['https', 'http'];
    this.bases = (host.scheme === undefined ? schemes : [host.scheme]).map(
      (scheme) => `${scheme}://${host.name}${host.path ?? ''}/v${apiVersion}/`,
    );
  }

  get host(): Host {
    return this.options.host;
  }

  /** Whether the host has ever answered. */
  get hasAnswered(): boolean {
    return this.answered;
  }

  /** Returns an answer with status 2xx. @throws Refusal, NoAnswer, SkeinError, or the signal's reason */
  async ask(request: SourceRequest, signal: AbortSignal): Promise<Answer> {
    let sent = this.authorization;
    let answer = await this.send(request, signal);
    // A challenge of a host that a redirect named is not answered, because its token service would get the password.
    for (
      let round = 0;
      round < AUTHORIZATIONS && answer.status === 401 && this.isOwn(answer.url);
      round += 1
    ) {
      const header = await this.authorize(answer, sent, signal);
      if (header === undefined) {
        break;
      }
      answer.body.destroy();
      sent = header;
      this.authorization = header;
      answer = await this.send(request, signal);
    }
    if (answer.status >= 200 && answer.status < 300) {
      return answer;
    }
    if (sent !== undefined && DENIALS.has(answer.status)) {
      this.dependencies.authorizer.forget(sent);
    }
    throw await readRefusal(answer, this.options.credentials, this.dependencies.clock.now(), signal);
  }

  /** Like `ask`, but retries errors that may pass. */
  askPatiently(request: SourceRequest, signal: AbortSignal): Promise<Answer> {
    const repetition = { clock: this.dependencies.clock, source: this, limit: DOCUMENT_ATTEMPTS };
    return repeated(() => this.ask(request, signal), repetition, signal);
  }

  /** Undefined if the credentials cannot satisfy the host. Then its answer says why. */
  private async authorize(
    answer: Answer,
    sent: string | undefined,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const challenges = answer.headers['www-authenticate'] ?? '';
    try {
      const header = await this.dependencies.authorizer.answer(challenges, this.options, sent, signal);
      return header === sent ? undefined : header;
    } catch (error) {
      answer.body.destroy();
      throw error;
    }
  }

  /** Whether the URL is at this host. Others must not get the credentials. */
  private isOwn(path: string | URL): boolean {
    return !(path instanceof URL) || this.bases.some((base) => new URL(base).origin === path.origin);
  }

  /** Tries TLS first, and for an insecure registry also plain HTTP. */
  private async send({ path, headers, ...rest }: SourceRequest, signal: AbortSignal): Promise<Answer> {
    const { settings } = this.options;
    const failures: unknown[] = [];
    for (const base of this.bases) {
      try {
        const answer = await this.dependencies.http.send(
          {
            url: path instanceof URL ? path : new URL(`${base}${path}`),
            settings,
            headers: {
              ...headers,
              ...(this.authorization !== undefined &&
                this.isOwn(path) && { authorization: this.authorization }),
            },
            ...rest,
          },
          signal,
        );
        this.answered = true;
        this.bases = [base];
        return answer;
      } catch (error) {
        if (!(error instanceof NoAnswer && error.isUnreachable)) {
          throw error;
        }
        failures.push(error);
      }
    }
    throw failures.at(-1);
  }
}
