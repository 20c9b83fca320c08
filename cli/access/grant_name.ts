// Checks the name of a grant before it is sent. A key may stand in its place by mistake, and the daemon logs names.
import { GRANT_NAME, GRANT_NAME_RULE } from '../../shared/api/access.ts';
import { CliError } from '../errors.ts';

export function grantName(word: string): string {
  if (!GRANT_NAME.test(word)) {
    throw new CliError(GRANT_NAME_RULE);
  }
  return word;
}
