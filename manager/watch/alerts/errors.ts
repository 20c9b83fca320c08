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
