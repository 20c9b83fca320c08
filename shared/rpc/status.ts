// Converts SkeinErrors to gRPC statuses and back. A binary trailer has the whole error. Status code and details are
// for callers other than skein.
import type { IncomingHttpHeaders } from 'node:http2';
import { unescape as decodePercents } from 'node:querystring';
import { type ErrorKind, SkeinError } from '../errors.ts';
import { cancelled, connectionLost, deadlineExceeded, messageTooLarge } from './errors.ts';
import { MAX_ERROR_TEXT_BYTES } from './limits.ts';
import { membersOf } from './untrusted_json.ts';

const ERROR_TRAILER = 'skein-error-bin';

/** The numbers of gRPC ("Status codes and their use in gRPC"). */
const status = {
  CANCELLED: 1,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  ABORTED: 10,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  UNAUTHENTICATED: 16,
} as const;

const STATUS_OF_KIND: Readonly<Record<ErrorKind, number>> = {
  invalid: status.INVALID_ARGUMENT,
  'not-found': status.NOT_FOUND,
  'already-exists': status.ALREADY_EXISTS,
  conflict: status.ABORTED,
  denied: status.PERMISSION_DENIED,
  unauthenticated: status.UNAUTHENTICATED,
  exhausted: status.RESOURCE_EXHAUSTED,
  unavailable: status.UNAVAILABLE,
  timeout: status.DEADLINE_EXCEEDED,
  'not-implemented': status.UNIMPLEMENTED,
  internal: status.INTERNAL,
};

export interface StatusWithTrailer {
  readonly code: number;
  readonly details: string;
  /** Headers that go out beside code and details. */
  readonly trailer: Readonly<Record<string, string>>;
}

/** The status for an error. It contains neither cause nor stack. */
export function toStatus(error: SkeinError): StatusWithTrailer {
  const message = cut(error.message);
  const data = JSON.stringify(error.data).length > MAX_ERROR_TEXT_BYTES ? {} : error.data;
  const carried = { kind: error.kind, code: error.code, message, retryable: error.retryable, data };
  const trailer = { [ERROR_TRAILER]: Buffer.from(JSON.stringify(carried)).toString('base64') };
  return { code: STATUS_OF_KIND[error.kind], details: message, trailer };
}

/** For a path that no service has. */
export const METHOD_NOT_SERVED: StatusWithTrailer = {
  code: status.UNIMPLEMENTED,
  details: 'this server has no such method',
  trailer: {},
};

/** The error that a call with these trailers throws; `address` names the other end in transport errors. */
export function errorOfStatus(trailers: IncomingHttpHeaders, address: string): SkeinError {
  const carried = parseCarried(Buffer.from(String(trailers[ERROR_TRAILER] ?? ''), 'base64'));
  const details = decodePercents(String(trailers['grpc-message'] ?? 'no reason was given'));
  return carried ?? transportError(Number(trailers['grpc-status']), details, address);
}

function transportError(code: number, details: string, address: string): SkeinError {
  switch (code) {
    case status.UNAVAILABLE:
    case status.INTERNAL:
      return connectionLost(address, details);
    case status.DEADLINE_EXCEEDED:
      return deadlineExceeded(address);
    case status.CANCELLED:
      return cancelled();
    case status.RESOURCE_EXHAUSTED:
      return messageTooLarge(details);
    case status.UNIMPLEMENTED:
      return new SkeinError('not-implemented', 'method-not-served', `${address} does not serve this call`);
    default:
      return new SkeinError('internal', 'rpc-failed', `${address}: ${details}`);
  }
}

/** The whole error of a status, for `parseCarried`. */
export function errorBytes({ trailer }: StatusWithTrailer): Buffer {
  return Buffer.from(trailer[ERROR_TRAILER] ?? '', 'base64');
}

/** The trailer comes from the network. Returns undefined when it is not a valid error. */
export function parseCarried(bytes: Buffer): SkeinError | undefined {
  const members = membersOf(bytes);
  if (members === undefined) {
    return undefined;
  }
  const { kind, code, message, retryable, data } = members;
  if (!isKind(kind) || typeof code !== 'string' || typeof message !== 'string') {
    return undefined;
  }
  return new SkeinError(kind, code, message, { retryable: retryable === true, data: textEntries(data) });
}

function isKind(value: unknown): value is ErrorKind {
  return typeof value === 'string' && Object.hasOwn(STATUS_OF_KIND, value);
}

function textEntries(value: unknown): Readonly<Record<string, string>> {
  if (typeof value !== 'object' || value === null) {
    return {};
  }
  return Object.fromEntries(
    Object.entries(value).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

/** Cut to the limit and free of lone surrogates, on which `encodeURI` would throw. */
function cut(text: string): string {
  return Buffer.from(text, 'utf8').subarray(0, MAX_ERROR_TEXT_BYTES).toString('utf8');
}
