import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readTypedText, typedLines } from './typed_text.ts';

const utf16be = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();

describe('text as people save it', () => {
  it('is read the same in every encoding with a byte-order mark, and with every line end', async () => {
    const character = fc.constantFrom('a', '=', '#', ' ', 'é', '中', '🦢', '\ufffd', '\t');
    const line = fc.string({ unit: character });
    await fc.assert(
      fc.property(fc.array(line, { minLength: 1 }), fc.constantFrom('\n', '\r\n', '\r'), (lines, end) => {
        const text = lines.join(end);
        const saved = [
          Buffer.from(text),
          Buffer.from(`\ufeff${text}`),
          Buffer.from(`\ufeff${text}`, 'utf16le'),
          utf16be(`\ufeff${text}`),
        ];
        for (const bytes of saved) {
          expect(typedLines(readTypedText(bytes))).toEqual(lines);
        }
      }),
      { seed: 3 },
    );
  });

  it('keeps a carriage return inside a line of a Unix file', () => {
    expect(typedLines('a=1\rb\nc=2\r\n')).toEqual(['a=1\rb', 'c=2', '']);
  });

  it.each([
    ['Windows-1252', Buffer.from('a=1\nb=caf\xe9\n', 'latin1'), 'invalid utf8 bytes at line 2'],
    ['Windows-1252 of an old Mac', Buffer.from('a=\ufffd\rb=1\rc=caf', 'utf8'), undefined],
    ['the same, damaged', Buffer.concat([Buffer.from('a=\ufffd\rb=1\rc='), Buffer.from([0xe9])]), 'line 3'],
    ['UTF-16 without a mark', Buffer.from('a=1\nb=2\n', 'utf16le'), 'a zero byte at line 1'],
    ['half a letter of UTF-16', Buffer.concat([utf16be('\ufeffa=1\n'), Buffer.from([0])]), 'line 2'],
  ])('%s', (_name, bytes, problem) => {
    if (problem === undefined) {
      expect(readTypedText(bytes)).toBe(bytes.toString());
    } else {
      expect(() => readTypedText(bytes)).toThrow(problem);
    }
  });
});
