// Reads two private fields of a call of grpc-js. The library inflates compressed messages and keeps unfinished ones before an
// interceptor sees them, and has no option against either. Without these fields, a stranger could fill a manager's memory.
// package.json pins the version. If another one lacks a field, every call is refused.
import { Duplex } from 'node:stream';
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { assert } from '../../errors.ts';

export interface CallInternals {
  /** The call's stream of HTTP/2. */
  readonly stream: Duplex;
  readonly isCompressed: boolean;
}

/** @param call as the first interceptor gets it */
export function internalsOf(call: ServerInterceptingCallInterface): CallInternals {
  const stream: unknown = Reflect.get(call, 'stream');
  const encoding: unknown = Reflect.get(call, 'incomingEncoding');
  assert(
    stream instanceof Duplex && typeof encoding === 'string',
    'grpc-js has the fields of its pinned version',
  );
  return { stream, isCompressed: encoding !== 'identity' };
}
