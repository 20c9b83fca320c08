// What a log driver is: a sink that takes the messages of one container. The forwarder reads the log, and retries.
import type { Clock } from '../../../../shared/clock.ts';
import type { Random } from '../../../../shared/random.ts';
import type { LogMessage } from './message.ts';

export interface SinkDependencies {
  readonly clock: Clock;
  readonly random: Random;
}

export interface LogSink {
  /** Where the messages go, for warnings. */
  readonly target: string;
  /** The first wait after a failure. */
  readonly retryWaitMs?: number | undefined;
  /** Messages are dropped after this many retries. Absent: never. */
  readonly maxRetries?: number | undefined;
  /** Connects if needed. One call at a time. After a failure, some of the messages may have arrived. */
  send(messages: readonly LogMessage[], signal: AbortSignal): Promise<void>;
  /** Frees the connection or file. The next `send` opens it again. */
  close(): Promise<void> | undefined;
}
