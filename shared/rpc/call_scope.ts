// One call on the server: the signal that ends it, and how its errors become a status.
import type { StatusObject } from '@grpc/grpc-js';
import { SkeinError } from '../errors.ts';
import type { Logger } from '../log.ts';
import type { CallContext, Peer } from '../protocol/peer.ts';
import { CallEnd } from './call_end.ts';
import { cancelled, messageTooLarge } from './errors.ts';
import type { AllowedCaller } from './guard/gate.ts';
import { MAX_ANSWER_BYTES } from './limits.ts';
import type { AnyMethod } from './method_entries.ts';
import { toStatus } from './status.ts';

export class CallScope {
  private readonly method: AnyMethod;
  private readonly log: Logger;
  private readonly ending = new CallEnd();
  private finished = false;

  constructor(dependencies: { readonly log: Logger }, options: { readonly method: AnyMethod }) {
    this.log = dependencies.log;
    this.method = options.method;
  }

  get signal(): AbortSignal {
    return this.ending.signal;
  }

  contextFor(caller: AllowedCaller): CallContext {
    return new ReceivedContext(caller, this.ending);
  }

  decodeRequest(bytes: Buffer): unknown {
    try {
      return this.method.decodeRequest(bytes);
    } catch (error) {
      if (error instanceof SkeinError) {
        throw error;
      }
      throw new SkeinError(
        'invalid',
        'request-malformed',
        `${this.method.path}: the request does not parse`,
        {
          cause: error,
        },
      );
    }
  }

  /** Throws `message-too-large`. */
  encodeResponse(response: unknown): Buffer {
    const bytes = this.method.encodeResponse(response);
    if (bytes.length > MAX_ANSWER_BYTES) {
      throw messageTooLarge(`the answer has ${bytes.length} bytes, at most ${MAX_ANSWER_BYTES} can be sent`);
    }
    return bytes;
  }

  /** The status for any error. An error that is not a SkeinError is logged here, and the caller gets no details. */
  statusOf(error: unknown): StatusObject {
    if (error instanceof SkeinError) {
      return toStatus(error);
    }
    const fields = { path: this.method.path, error: error instanceof Error ? error.stack : String(error) };
    this.log.error(fields, 'call failed unexpectedly');
    return toStatus(
      new SkeinError(
        'internal',
        'internal',
        `${this.method.path} failed unexpectedly: see the log of this manager`,
      ),
    );
  }

  /** The caller went away. */
  cancel(): void {
    if (!this.finished) {
      this.ending.end(cancelled());
    }
  }

  /** The server is stopping. */
  stop(): void {
    this.ending.end(
      new SkeinError('unavailable', 'server-stopping', 'this manager is stopping: ask another one'),
    );
  }

  finish(): void {
    this.finished = true;
  }
}

/** Makes its signal only when it is needed. A copy made by spreading has neither `signal` nor `whenEnded`. */
class ReceivedContext implements CallContext {
  readonly peer: Peer;
  readonly forwarded?: boolean;
  private readonly ending: CallEnd;

  constructor(caller: AllowedCaller, ending: CallEnd) {
    this.peer = caller.peer;
    if (caller.forwarded) {
      this.forwarded = true;
    }
    this.ending = ending;
  }

  get signal(): AbortSignal {
    return this.ending.signal;
  }

  whenEnded(listener: (reason: unknown) => void): () => void {
    return this.ending.whenEnded(listener);
  }
}
