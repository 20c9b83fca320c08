// Names a link without giving away its key. Pure.
import { createHash } from 'node:crypto';

const ID_LENGTH = 24;

export function linkIdOf(linkKey: string): string {
  return createHash('sha256').update(`link ${linkKey}`).digest('hex').slice(0, ID_LENGTH);
}
