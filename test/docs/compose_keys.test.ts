// Writes docs/compose-keys.md from the verdicts of the deploy. After a change: npx vitest run test/docs -u
import { expect, it } from 'vitest';
import { PROJECT_VERDICTS, type Verdict } from '../../cli/stack/specs/verdicts.ts';

const HEAD = `# Keys of a compose file

What [\`skein stack deploy\`](stacks.md) does with each key. It warns of an ignored key, and a refused key stops it before anything changes.
The [loader](compose-files.md) has resolved \`include\`, \`extends\`, \`env_file\`, \`version\` and other programs' \`x-\` keys by then. A test writes this page from the source.
`;

function sections(table: Readonly<Record<string, Verdict>>, path: string): string {
  const entries = Object.entries(table);
  const plain = entries.filter(([, { note }]) => note === '').map(([key]) => `\`${key}\``);
  const keysByVerdict = new Map<string, readonly string[]>();
  for (const [key, { kind, note }] of entries.filter(([, { note }]) => note !== '')) {
    const verdict = `${kind} | ${note}`;
    keysByVerdict.set(verdict, [...(keysByVerdict.get(verdict) ?? []), `\`${key}\``]);
  }
  const rows = [...keysByVerdict].map(([verdict, keys]) => `| ${keys.join(', ')} | ${verdict} |\n`);
  return [
    `\n## ${path.slice(1) || 'The top of the file'}\n\nHonoured: ${plain.join(', ')}.\n`,
    ...(rows.length === 0 ? [] : ['\n| key | verdict | note |\n| --- | --- | --- |\n', ...rows]),
    ...entries.map(([key, { inner, isMap }]) =>
      inner ? sections(inner, `${path}.${key}${isMap ? '.NAME' : ''}`) : '',
    ),
  ].join('');
}

it('the page of compose keys says what the source says', async () => {
  await expect(HEAD + sections(PROJECT_VERDICTS, '')).toMatchFileSnapshot('../../docs/compose-keys.md');
});
