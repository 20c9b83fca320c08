// Makes text that others wrote fit for one line of a finding or an alert.
import { truncateText } from '../formats/units.ts';
import { beginningOf } from '../text.ts';

/** One line. Nodes and programs write parts of it, and must not forge a line with a command. */
export function plain(text: string, maxCharacters: number): string {
  const line = beginningOf(text, 4 * maxCharacters).replace(
    /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu,
    ' ',
  );
  return truncateText(line, maxCharacters);
}
