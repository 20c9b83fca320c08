// Describes a service for both ends: the path, the codecs and the allowed callers of each method. shared/wire has
// these tables, and shared/rpc makes servers and clients from them.
import type { CallContext } from '../protocol/peer.ts';

/** The kinds of callers: without a certificate, with that of a worker or a manager, or on the local socket. */
export type Caller = 'stranger' | 'worker' | 'manager' | 'local';

interface MethodBase<Request, Response> {
  /** `/skein.v1.Control/CreateService` */
  readonly path: string;
  readonly allow: readonly Caller[];
  readonly encodeRequest: (request: Request) => Buffer;
  readonly decodeRequest: (bytes: Buffer) => Request;
  readonly encodeResponse: (response: Response) => Buffer;
  readonly decodeResponse: (bytes: Buffer) => Response;
}

export interface UnaryMethod<Request, Response> extends MethodBase<Request, Response> {
  readonly kind: 'unary';
  /** The client gives up after this long. */
  readonly timeoutMs: number;
  /** The call changes nothing, so it may be retried even if it was perhaps carried out. */
  readonly isRead?: true;
}

export interface ServerStreamMethod<Request, Response> extends MethodBase<Request, Response> {
  readonly kind: 'server-stream';
}

export interface ClientStreamMethod<Request, Response> extends MethodBase<Request, Response> {
  readonly kind: 'client-stream';
}

export interface BidiMethod<Request, Response> extends MethodBase<Request, Response> {
  readonly kind: 'bidi';
}

/** Marks a function that takes only the context. At run time nothing else shows that. */
export interface WithoutRequest {
  readonly noRequest: true;
}

/** The method that fits the shape of an interface's function. */
export type MethodFor<F> = F extends (context: CallContext) => AsyncIterable<infer Res>
  ? ServerStreamMethod<Record<string, never>, Res> & WithoutRequest
  : F extends (context: CallContext) => Promise<infer Res>
    ? UnaryMethod<Record<string, never>, Res> & WithoutRequest
    : F extends (messages: AsyncIterable<infer Req>, context: CallContext) => AsyncIterable<infer Res>
      ? BidiMethod<Req, Res>
      : F extends (messages: AsyncIterable<infer Req>, context: CallContext) => Promise<infer Res>
        ? ClientStreamMethod<Req, Res>
        : F extends (request: infer Req, context: CallContext) => AsyncIterable<infer Res>
          ? ServerStreamMethod<Req, Res>
          : F extends (request: infer Req, context: CallContext) => Promise<infer Res>
            ? UnaryMethod<Req, Res>
            : never;

/** One entry for every function of a service. A missing entry does not compile. */
export type MethodTable<Service> = { readonly [Name in keyof Service]: MethodFor<Service[Name]> };
