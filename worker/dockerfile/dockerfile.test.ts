// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of Dockerfiles look like this.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseDockerfile } from './parse.ts';
import { expandWord, expandWords, splitWords } from './words.ts';

const VARIABLES = new Map([
  ['NAME', 'skein'],
  ['TWO', 'a b'],
  ['EMPTY', ''],
  ['FILE', 'web.tar.gz'],
]);
const OPTIONS = { escapeSign: '\\', variables: VARIABLES };

describe('instructions', () => {
  it('join continued lines without comments and empty lines, and keep flags apart', () => {
    const text = `# syntax=docker/dockerfile:1
# a comment
FROM --platform=linux/amd64 alpine AS base
RUN --mount=type=cache,target=/x --network=none a \\
  # inner comment

  && b
copy --chown="1:2" --link a b/
`;
    expect(parseDockerfile(text).instructions).toMatchObject([
      {
        keyword: 'FROM',
        flags: [{ name: 'platform', value: 'linux/amd64' }],
        text: 'alpine AS base',
        line: 3,
      },
      {
        keyword: 'RUN',
        flags: [
          { name: 'mount', value: 'type=cache,target=/x' },
          { name: 'network', value: 'none' },
        ],
        text: 'a   && b',
      },
      { keyword: 'COPY', flags: [{ name: 'chown', value: '1:2' }, { name: 'link' }], text: 'a b/', line: 8 },
    ]);
  });

  it('have here-documents, with tabs removed where asked', () => {
    const text =
      'FROM a\nCOPY <<-"ONE" <<TWO /dst/\n\tfirst $A\n\tONE\nsecond\nTWO\nRUN <<EOF\necho\nEOF\nUSER b\n';
    expect(parseDockerfile(text).instructions).toMatchObject([
      { keyword: 'FROM' },
      {
        heredocs: [
          { name: 'ONE', text: 'first $A\n', isExpanded: false },
          { name: 'TWO', text: 'second\n', isExpanded: true },
        ],
      },
      { keyword: 'RUN', heredocs: [{ text: 'echo\n' }] },
      { keyword: 'USER', text: 'b', line: 10 },
    ]);
  });

  it('may use a backtick to escape', () => {
    const { escapeSign, instructions } = parseDockerfile('# escape=`\nFROM a\nRUN dir c:\\ `\n && b\n');
    expect([escapeSign, instructions[1]?.text]).toEqual(['`', 'dir c:\\  && b']);
  });

  it.each([
    ['FROM', 'line 1: FROM requires at least one argument'],
    ['FROM a\nRUN <<EOF\necho', 'line 2: the here-document EOF does not end'],
    ['# escape=x\nFROM a', 'line 1: invalid escape'],
  ])('%j is refused with its line', (text, problem) => {
    expect(() => parseDockerfile(text)).toThrow(problem);
  });

  it('never fail in another way than by a sentence', async () => {
    const pieces = [
      'FROM a',
      'RUN',
      ' \\',
      '\n',
      '<<EOF',
      'EOF',
      '#',
      '"',
      "'",
      '--x=',
      ' ',
      '$',
      '\t',
      'COPY a b',
    ];
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...pieces), { maxLength: 40 }), (parts) => {
        try {
          for (const { line } of parseDockerfile(parts.join('')).instructions) {
            expect(line).toBeGreaterThan(0);
          }
        } catch (error) {
          expect(String(error)).toContain('dockerfile parse error on line');
        }
      }),
      { seed: 16, numRuns: 500 },
    );
  });
});

describe('words', () => {
  it.each([
    ['$NAME-x', 'skein-x'],
    ['${NAME}1', 'skein1'],
    ['\'$NAME\' "$NAME" \\$NAME', '$NAME skein $NAME'],
    ['${NONE:-a ${NAME}}', 'a skein'],
    ['${EMPTY-x}${EMPTY:-y}', 'y'],
    ['${NAME:+z}${EMPTY:+z}', 'z'],
    ['${FILE%.*} ${FILE%%.*} ${FILE#*.} ${FILE##*.}', 'web.tar web tar.gz gz'],
    ['${FILE%x} ${FILE%} [${FILE%%*}] ${FILE%*?*?*?*?*?*?*?*?*?}', 'web.tar.gz web.tar.gz [] w'],
    ['${FILE/./-} ${FILE//./-}', 'web-tar.gz web-tar-gz'],
    ['a$', 'a$'],
  ])('%s is %s', (text, expected) => {
    expect(expandWord(text, OPTIONS)).toBe(expected);
  });

  it('are apart by spaces outside quotes', () => {
    expect(expandWords('a $TWO "$TWO" c\\ d', OPTIONS)).toEqual(['a', 'a', 'b', 'a b', 'c d']);
    expect(splitWords('A="b c" D=e\\ f G=\'h i\'', '\\')).toEqual(['A="b c"', 'D=e\\ f', "G='h i'"]);
  });

  it.each(['${NAME', "it's", '"x', '${NAME!}'])('%s is refused', (text) => {
    expect(() => expandWord(text, OPTIONS)).toThrow('failed to process');
  });
});
