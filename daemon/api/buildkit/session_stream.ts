// One streaming call in a client's session. It ends with the build, or when the client has been silent for long.
import { type ClientDuplexStream, type StatusObject, status } from '@grpc/grpc-js';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { clientFailed } from './errors.ts';

/** A silent client holds one of the node's few places for builds. */
export const SILENCE_MS = 10 * 60_000;

export interface Exchange<Sent, Received> {
  /** Undefined after the last message of a call that went well. */
  next(): Promise<Received | undefined>;
  /** Does not wait. */
  post(message: Sent): void;
  /** Waits until the message is on its way. */
  send(message: Sent): Promise<void>;
  /** Sends no more, and waits until the client ends the call. */
  finish(): Promise<void>;
}

export class SessionStream<Sent, Received> implements Exchange<Sent, Received> {
  private readonly call: ClientDuplexStream<Sent, Received>;
  private readonly messages: AsyncIterator<Received>;
  private readonly ending: ChildAbort;
  private isWhole = false;
  private isSilent = false;
  private timer: Timer | undefined;

  constructor(clock: Clock, call: ClientDuplexStream<Sent, Received>, signal: AbortSignal) {
    this.call = call;
    this.messages = call[Symbol.asyncIterator]();
    this.ending = new ChildAbort(signal);
    this.ending.signal.addEventListener('abort', () => call.cancel());
    call.on('error', () => undefined);
    call.once('status', ({ code, details }: StatusObject) => {
      this.isWhole = code === status.OK;
      this.ending.abort(clientFailed(details || 'it ended a transfer early'));
    });
    this.watch(clock);
  }

  async next(): Promise<Received | undefined> {
    const message = await this.messages.next().catch(() => undefined);
    this.isSilent = false;
    if (message?.done !== false && !this.isWhole) {
      throw this.ending.signal.reason;
    }
    return message?.value;
  }

  post(message: Sent): void {
    this.call.write(message);
  }

  async send(message: Sent): Promise<void> {
    await untilAborted(new Promise((sent) => this.call.write(message, sent)), this.ending.signal);
    this.isSilent = false;
  }

  async finish(): Promise<void> {
    this.call.end();
    if ((await this.next()) !== undefined) {
      throw clientFailed('it sent more after the end of a transfer');
    }
  }

  /** Must be called at the end, also after an error. */
  close(): void {
    this.timer?.cancel();
    this.ending.abort();
  }

  private watch(clock: Clock): void {
    this.isSilent = true;
    this.timer = clock.after(SILENCE_MS, () =>
      this.isSilent
        ? this.ending.abort(clientFailed(`it was silent for ${SILENCE_MS / 60_000} minutes`))
        : this.watch(clock),
    );
  }
}
