// Checks the name of a channel before it is sent. People mistake the address for it, and the daemon logs names.
import { CHANNEL_NAME, CHANNEL_NAME_RULE } from '../../shared/api/alerts.ts';
import { CliError } from '../errors.ts';

export function channelName(word: string): string {
  if (!CHANNEL_NAME.test(word)) {
    throw new CliError(CHANNEL_NAME_RULE);
  }
  return word;
}
