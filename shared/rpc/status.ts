// Converts SkeinErrors to gRPC statuses and back. A binary trailer has the whole error. Status code and details are
// for callers other than skein.
import { Metadata, type StatusObject, status } from '@grpc/grpc-js';
import { type ErrorKind, SkeinError } from '../errors.ts';
import { connectionLost, deadlineExceeded, messageTooLarge } from './errors.ts';
import { MAX_ERROR_TEXT_BYTES } from './limits.ts';
import { membersOf } from './untrusted_json.ts';

const ERROR_TRAILER = 'skein-error-bin';

const STATUS_OF_KIND: Readonly<Record<ErrorKind, status>> = {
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

/** The status for an error. It contains neither cause nor stack. */
export function toStatus(error: SkeinError): StatusObject {
  const message = cut(error.message);
  const data = JSON.stringify(error.data).length > MAX_ERROR_TEXT_BYTES ? {} : error.data;
  const carried = { kind: error.kind, code: error.code, message, retryable: error.retryable, data };
  const metadata = new Metadata();
  metadata.set(ERROR_TRAILER, Buffer.from(JSON.stringify(carried)));
  return { code: STATUS_OF_KIND[error.kind], details: message, metadata };
}

/** The error that a call with this status throws; `address` names the other end in transport errors. */
export function errorOfStatus({ code, details, metadata }: StatusObject, address: string): SkeinError {
  const [trailer] = metadata.get(ERROR_TRAILER);
  const carried = Buffer.isBuffer(trailer) ? parseCarried(trailer) : undefined;
  return carried ?? transportError(code, details, address);
}

function transportError(code: status, details: string, address: string): SkeinError {
  switch (code) {
    // Node.js cancels the streams of a socket that closes. A caller that cancels gets its own reason, not this one.
    case status.CANCELLED:
    case status.UNAVAILABLE:
    case status.INTERNAL:
      return connectionLost(address, details);
    case status.DEADLINE_EXCEEDED:
      return deadlineExceeded(address);
    case status.RESOURCE_EXHAUSTED:
      return messageTooLarge(details);
    case status.UNIMPLEMENTED:
      return new SkeinError('not-implemented', 'method-not-served', `${address} does not serve this call`);
    default:
      return new SkeinError('internal', 'rpc-failed', `${address}: ${details}`);
  }
}

/** The trailer comes from the network. Returns undefined when it is not a valid error. */
function parseCarried(bytes: Buffer): SkeinError | undefined {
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
