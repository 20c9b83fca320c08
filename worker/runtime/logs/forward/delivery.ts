// Hands lines to a sink, and retries until it takes them. Knows why a sink fails, and warns the operator.
import { setImmediate } from 'node:timers/promises';
import { BackOff } from '../../../../shared/async/back_off.ts';
import { readableMessage } from '../../../../shared/errors.ts';
import type { Logger } from '../../../../shared/log.ts';
import { hasErrno } from '../../../../shared/system_calls/errors.ts';
import type { LogLine } from '../cri_log.ts';
import type { LogSink, SinkDependencies } from '../drivers/api.ts';
import { type LogMessage, MessageCutter } from '../drivers/message.ts';

/** Messages that are formatted at once. More would hold up the event loop. */
const BATCH_MESSAGES = 128;
const FIRST_RETRY_MS = 100;
const LAST_RETRY_MS = 5_000;
/** Least time between two warnings about one container. */
const WARNING_GAP_MS = 60_000;

export interface DeliveryDependencies extends SinkDependencies {
  readonly log: Logger;
  /** Called when the first line is there. */
  readonly openSink: () => Promise<LogSink>;
}

export class Delivery {
  /** The target, and why it takes no lines now. */
  problem: string | undefined;
  private readonly dependencies: DeliveryDependencies;
  private readonly cutter: MessageCutter;
  private sink: LogSink | undefined;
  private warnedAt = Number.NEGATIVE_INFINITY;

  constructor(dependencies: DeliveryDependencies) {
    this.dependencies = dependencies;
    this.cutter = new MessageCutter(dependencies.random);
  }

  /** @throws the signal's reason */
  async deliver(lines: readonly LogLine[], signal: AbortSignal): Promise<void> {
    const messages = lines.flatMap((line) => this.cutter.cut(line));
    for (let at = 0; at < messages.length; at += BATCH_MESSAGES) {
      this.sink ??= await this.dependencies.openSink();
      await this.send(this.sink, messages.slice(at, at + BATCH_MESSAGES), signal);
      await setImmediate();
    }
  }

  async close(): Promise<void> {
    await this.sink?.close();
  }

  private async send(sink: LogSink, messages: readonly LogMessage[], signal: AbortSignal): Promise<void> {
    const { clock, random } = this.dependencies;
    const firstMs = Math.max(sink.retryWaitMs ?? 0, FIRST_RETRY_MS);
    const backOff = new BackOff({ firstMs, lastMs: Math.max(firstMs, LAST_RETRY_MS), random });
    for (let retries = 0; ; retries += 1) {
      try {
        await sink.send(messages, signal);
        this.problem = undefined;
        return;
      } catch (error) {
        await sink.close();
        signal.throwIfAborted();
        const isDropped = retries === sink.maxRetries || hasErrno(error, 'EMSGSIZE');
        this.report(
          sink,
          error,
          isDropped ? 'log lines are dropped' : 'cannot send a log: its lines wait on disk',
        );
        if (isDropped) {
          return;
        }
      }
      await clock.sleep(backOff.next(), signal);
    }
  }

  private report({ target }: LogSink, failure: unknown, message: string): void {
    const { clock, log } = this.dependencies;
    // Node reports one error for each address of a name. An error of TLS may quote the server's certificate.
    const first: unknown = failure instanceof AggregateError ? failure.errors[0] : failure;
    const error = readableMessage(first).replace(/\p{Cc}/gu, ' ');
    this.problem = `${target}: ${error}`;
    if (clock.monotonic() - this.warnedAt >= WARNING_GAP_MS) {
      this.warnedAt = clock.monotonic();
      log.warn({ target, error }, message);
    }
  }
}
