// Reads texts that people type and save in files: environment files, certificates, passphrases. The encoding is UTF-8, or
// what a byte-order mark declares. Anything else is refused with its line, because a wrong guess changes letters silently.
// Pure.
import { isUtf8 } from 'node:buffer';

const MARKS: readonly (readonly [encoding: string, mark: readonly number[]])[] = [
  ['utf-8', [0xef, 0xbb, 0xbf]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
];

/** The file cannot be read as text. The message says why, where and what to do; put the file's name before it. */
export class NotText extends Error {
  override readonly name = 'NotText';

  /** @param line from 1 */
  constructor(what: string, line: number) {
    super(`contains ${what} at line ${line}: save it as UTF-8`);
  }
}

/** The text without its byte-order mark. @throws NotText */
export function readTypedText(bytes: Uint8Array): string {
  const [encoding = 'utf-8'] = MARKS.find(([, mark]) => mark.every((byte, at) => bytes[at] === byte)) ?? [];
  const text = decode(bytes, encoding);
  const zero = text.indexOf('\0');
  if (zero >= 0) {
    throw new NotText('a zero byte', typedLines(text.slice(0, zero)).length);
  }
  return text;
}

function decode(bytes: Uint8Array, encoding: string): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const line = encoding === 'utf-8' ? lineOfBadUtf8(bytes) : lineOfReplacement(bytes, encoding);
    throw new NotText(`invalid ${encoding.replace('-', '')} bytes`, line);
  }
}

/** The text with `\n` as the only line end, for readers that know no other. @throws NotText */
export function readUnixText(bytes: Uint8Array): string {
  return typedLines(readTypedText(bytes)).join('\n');
}

/** Lines as Unix, Windows and old Macs end them. A carriage return inside a line of a Unix file stays. */
export function typedLines(text: string): readonly string[] {
  return text.includes('\n') ? text.split(/\r?\n/) : text.split('\r');
}

function lineOfReplacement(bytes: Uint8Array, encoding: string): number {
  const text = new TextDecoder(encoding).decode(bytes);
  return typedLines(text.slice(0, text.indexOf('\ufffd'))).length;
}

/** Searches the bytes, because the replacement character may be in the text itself. */
function lineOfBadUtf8(bytes: Uint8Array): number {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const end = buffer.includes('\n') ? '\n' : '\r';
  let line = 1;
  for (let from = 0; from < buffer.length; line += 1) {
    const at = buffer.indexOf(end, from);
    const next = at < 0 ? buffer.length : at + 1;
    if (!isUtf8(buffer.subarray(from, next))) {
      break;
    }
    from = next;
  }
  return line;
}
