// Makes a client's text fit for a record: short, and without what looks like a password or a key. Pure.
import { isPrivateKey } from '../../../shared/formats/ssh_key.ts';
import { beginningOf } from '../../../shared/text.ts';

const MAX_TEXT_LENGTH = 500;

/** People try `user:password@registry/image`. The password is masked first, because a cut could remove its `@`. */
export function shown(text: string): string {
  const words = beginningOf(text, 4 * MAX_TEXT_LENGTH).split(/([\s/])/);
  const masked = words.map((word) => word.replace(/^.*(?:@|%40)(?!sha256)/, '***@')).join('');
  return isPrivateKey(text) ? '***' : beginningOf(masked, MAX_TEXT_LENGTH);
}
