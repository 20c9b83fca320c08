// What the rest of the manager knows of channels: one function that sends. The simulator brings its own.
import type { AlertMessage, ChannelSpec } from '../../../../shared/model/alert.ts';

/** A message on its way to one channel. Its serial number is 0 if it was never stored. */
export interface Letter extends AlertMessage {
  readonly clusterId: string;
  /** Earlier messages that this channel has refused, or that were dropped while it was down. */
  readonly missed: number;
  /** The end of the log of the site that the title names. */
  readonly lastWords?: readonly string[];
}

/**
 * Ends within a limit. A heartbeat needs no letter.
 * @throws SkeinError `channel-failed` or `message-refused`, whose message has no part of the address
 */
export type Send = (channel: ChannelSpec, letter: Letter | undefined, signal: AbortSignal) => Promise<void>;
