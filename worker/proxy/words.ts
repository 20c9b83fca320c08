// Encodings that make any text one harmless word of a map, a command or the configuration.
import { createHash } from 'node:crypto';

export function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 32);
}

/** An id of the store stays as it is. */
export function idWord(id: string): string {
  return /^[a-z0-9]{1,31}$/.test(id) ? id : digest(id);
}

/** As HAProxy's converter `hex` writes it. */
export function hex(text: string, encoding: BufferEncoding = 'utf8'): string {
  return Buffer.from(text, encoding).toString('hex').toUpperCase();
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
