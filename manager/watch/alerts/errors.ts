// The errors of alerts. None has the address of a channel, or a word that its server wrote.
import { SkeinError } from '../../../shared/errors.ts';

/** `bad-channel`: the name, the address or the root certificate cannot be used. */
export function badChannel(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-channel', message);
}

/** `channel-failed`: the channel has not taken a message. The reason is a clause. */
export function channelFailed(reason: string): SkeinError {
  return new SkeinError('conflict', 'channel-failed', reason);
}

/** `message-refused`: the server works, and will never take this message. It may take the next one. */
export function messageRefused(reason: string): SkeinError {
  return new SkeinError('conflict', 'message-refused', reason);
}

export function isRefusal(error: unknown): boolean {
  return error instanceof SkeinError && error.code === 'message-refused';
}

/** `channel-not-found` */
export function noSuchChannel(name: string): SkeinError {
  return new SkeinError(
    'not-found',
    'channel-not-found',
    `there is no channel ${name}: see \`skein alert ls\``,
  );
}

/** `bad-mute`: the time or the subject of a mute is wrong, or there is nothing to mute. */
export function badMute(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-mute', message);
}
