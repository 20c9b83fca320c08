// Fits text from outside into the cells of a terminal. Control characters become blanks, so that a label cannot move the
// cursor. Pure.
import stringWidth from 'string-width';
import type { Output } from '../context.ts';

const ASCII = /^[ -~]*$/;

export function printable(text: string): string {
  return ASCII.test(text) ? text : text.replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, ' ');
}

export function cellsOf(text: string): number {
  return ASCII.test(text) ? text.length : stringWidth(printable(text));
}

/** The longest beginning that fits. */
function beginning(text: string, width: number): string {
  let kept = '';
  for (const letter of text) {
    if (cellsOf(kept + letter) > width) {
      break;
    }
    kept += letter;
  }
  return kept;
}

/** Exactly `width` cells: filled with blanks, or cut and ended with `~`. */
export function fitted(text: string, width: number): string {
  const clean = printable(text);
  const cut = cellsOf(clean) <= width ? clean : `${beginning(clean, width - 1)}~`;
  return width <= 0 ? '' : cut + ' '.repeat(width - cellsOf(cut));
}

/** Lines of at most `width` cells, broken at blanks where there are any. The first begins with `head`, the others below its end. */
export function wrapped(text: string, width: number, head = ''): readonly string[] {
  const indent = ' '.repeat(cellsOf(head));
  const room = Math.max(2, width - indent.length);
  const lines: string[] = [];
  let rest = printable(text);
  while (cellsOf(rest) > room) {
    const most = beginning(rest, room).length;
    const blank = rest.lastIndexOf(' ', most);
    const end = blank > 0 && rest.slice(0, blank).trim() !== '' ? blank : Math.max(1, most);
    lines.push(rest.slice(0, end));
    rest = rest.slice(end).trimStart();
  }
  return [...lines, rest].map((line, index) => (index === 0 ? head : indent) + line);
}

/** A pipe has no limit. */
export function widthOf({ isTTY, columns }: Output): number {
  return (isTTY && columns) || Infinity;
}
