// Cuts texts from outside before they are stored.
import { stripVTControlCharacters } from 'node:util';

/** Copies the beginning of a text. The result of `slice` would keep the whole text in memory. */
export function beginningOf(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : Buffer.from(text.slice(0, maxLength)).toString();
}

/** The last line of a program's output that says something, without colours and control characters. */
export function lastLineOf(output: string, maxLength: number): string {
  const lines = stripVTControlCharacters(output)
    .split(/[\r\n]/)
    .map((line) => line.replace(/[\p{Cc}\p{Bidi_Control}]/gu, ' ').trim());
  return beginningOf(lines.findLast((line) => line !== '') ?? '', maxLength);
}

/** People paste commands into a root shell. Nodes choose their own names, and a path may have any character. */
export function shellWord(text: string): string {
  return /^[\w@:=./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
