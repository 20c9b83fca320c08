// Turns failures of requests to a registry into errors. Each message says what failed and what to do.
import { type ErrorKind, errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Host } from './hosts.ts';
import { NoAnswer } from './http.ts';
import { Refusal } from './refusal.ts';

/** The host and image of a failed request, for its message. */
export interface FailedRequest {
  readonly host: Host;
  /** `nginx:alpine`. */
  readonly image: string;
  /** Earlier failures, one sentence each. */
  readonly notes: readonly string[];
  /** A mirror that did not say whether it has the image. */
  readonly silentMirror?: string | undefined;
  /** Absent: a pull. */
  readonly isPush?: boolean;
}

const UNTRUSTED = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'the connection was reset',
  EHOSTUNREACH: 'no route to the host',
  ENETUNREACH: 'no route to its network',
  EPIPE: 'the connection was closed',
  ETIMEDOUT: 'no answer in time',
};

/** Makes an error with a code and without secrets. Errors that are not about the registry stay as they are. */
export function explain(error: unknown, asked: FailedRequest): unknown {
  const told =
    error instanceof Refusal
      ? refused(error, asked)
      : error instanceof NoAnswer
        ? unanswered(error, asked)
        : undefined;
  if (told === undefined) {
    return error;
  }
  const { kind, code, message } = told;
  const { notes, silentMirror } = asked;
  const data = silentMirror === undefined ? {} : { silentMirror };
  return new SkeinError(kind, code, [message, ...notes].join('. '), { cause: error, data });
}

interface Explanation {
  readonly kind: ErrorKind;
  readonly code: string;
  /** Without a full stop. */
  readonly message: string;
}

function unanswered({ cause, isUnreachable }: NoAnswer, asked: FailedRequest): Explanation {
  const { image } = asked;
  const registry = nameOf(asked.host);
  const reason = reasonOf(cause);
  return isUnreachable
    ? {
        kind: 'unavailable',
        code: 'registry-unreachable',
        message: `${registry} cannot be reached for ${image}: ${reason}${adviceFor(cause, asked)}`,
      }
    : { kind: 'unavailable', code: 'registry-failed', message: `${registry} failed for ${image}: ${reason}` };
}

/** Makes the error of a login. */
export function explainLogin(error: unknown, host: Host): unknown {
  const registry = nameOf(host);
  if (error instanceof Refusal && [401, 403].includes(error.status)) {
    return new SkeinError(
      'unauthenticated',
      'login-failed',
      `login to ${registry} failed: it does not accept the user name and password${error.detail && ` (${error.detail})`}`,
    );
  }
  if (error instanceof Refusal && error.status === 404) {
    return new SkeinError('not-found', 'no-registry', `${registry} is no image registry: it has no /v2/`);
  }
  if (error instanceof NoAnswer && error.isUnreachable) {
    return new SkeinError(
      'unavailable',
      'registry-unreachable',
      `${registry} cannot be reached: ${reasonOf(error.cause)}`,
    );
  }
  return explain(error, { host, image: 'a login', notes: [] });
}

/** The host in a message. */
export function nameOf({ name, kind }: Host): string {
  return kind === 'hub' ? 'Docker Hub' : `${kind} ${name}`;
}

/** Why there was no answer, in a few words. */
export function reasonOf(cause: unknown): string {
  const code = codeOf(cause);
  if (code === 'ENOTFOUND' || code.startsWith('EAI_')) {
    return `no address found for ${hostOf(cause) ?? 'its name'} (DNS)`;
  }
  if (UNTRUSTED.has(code)) {
    return 'its certificate is signed by an authority that this machine does not know';
  }
  if (speaksNoTls(cause)) {
    return 'it does not speak TLS';
  }
  return REASONS[code] ?? errorMessage(cause);
}

function adviceFor(cause: unknown, { host, isPush }: FailedRequest): string {
  if (UNTRUSTED.has(codeOf(cause))) {
    return `. Put the authority's certificate into /etc/docker/certs.d/${host.name}/ca.crt`;
  }
  if (speaksNoTls(cause)) {
    return `. If you trust that network, start skeind with --insecure-registry ${host.name}`;
  }
  return host.kind === 'hub' && isPush !== true
    ? ". Without a way to Docker Hub, load the image on a manager ('docker load') or start skeind with --registry-mirror"
    : '';
}

function refused({ status, detail }: Refusal, { host, image, isPush }: FailedRequest): Explanation {
  const registry = nameOf(host);
  const said = detail === '' ? '' : `: ${detail}`;
  if (isPush === true && [401, 403, 404].includes(status)) {
    return refusedPush(status, image, registry, said);
  }
  switch (status) {
    case 404:
      return {
        kind: 'not-found',
        code: 'image-not-found',
        message: `No such image: ${image}: ${registry} does not have it`,
      };
    case 401:
    case 403:
      return {
        kind: 'denied',
        code: 'registry-denied',
        message: `pull access denied for ${image}: the repository does not exist, or it needs credentials (docker login, --with-registry-auth)${said}`,
      };
    case 429:
      return {
        kind: 'unavailable',
        code: 'registry-busy',
        message: `${registry} has too many requests for now, try ${image} again later${said}`,
      };
    default:
      return {
        kind: 'unavailable',
        code: 'registry-failed',
        message: `${registry} answered ${status} for ${image}${said}`,
      };
  }
}

function refusedPush(status: number, image: string, registry: string, said: string): Explanation {
  return status === 404
    ? {
        kind: 'not-found',
        code: 'no-repository',
        message: `${registry} has no repository for ${image}: create it there first${said}`,
      }
    : {
        kind: 'denied',
        code: 'registry-denied',
        message: `push access denied for ${image}: log in as a user who may write there (docker login)${said}`,
      };
}

export function codeOf(cause: unknown): string {
  const code: unknown = typeof cause === 'object' && cause !== null ? Reflect.get(cause, 'code') : undefined;
  return typeof code === 'string' ? code : '';
}

function hostOf(cause: unknown): string | undefined {
  const host: unknown =
    typeof cause === 'object' && cause !== null ? Reflect.get(cause, 'hostname') : undefined;
  return typeof host === 'string' ? host : undefined;
}

/** Whether this is OpenSSL's error for an answer in plain text. */
function speaksNoTls(cause: unknown): boolean {
  return (
    codeOf(cause) === 'ERR_SSL_WRONG_VERSION_NUMBER' ||
    /wrong version number|packet length too long/.test(errorMessage(cause))
  );
}
