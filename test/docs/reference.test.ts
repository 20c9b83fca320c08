// Writes docs/reference.md: the limits as the source has them. After a change: npx vitest run test/docs -u
import { expect, it } from 'vitest';
import { FLAGS, USAGE } from '../../daemon/flags/options.ts';
import { flagRows, namesIn } from './daemon_flags.ts';
import { LIMITS, limitValue } from './limits.ts';

const HEAD = `# Limits

Look up what happens when something grows. \`skein COMMAND --help\` and \`skeind --help\` explain the flags.
`;

it('the page of limits says what the source says', async () => {
  let page = HEAD;
  for (const [area, limits] of Object.entries(LIMITS)) {
    page += `\n## ${area}\n\n| limit | value | beyond it |\n| --- | --- | --- |\n`;
    for (const limit of limits) {
      page += `| ${limit[0]} | ${limitValue(limit)} | ${limit[4]} |\n`;
    }
  }
  await expect(page).toMatchFileSnapshot('../../docs/reference.md');
});

it('the help of skeind explains each flag', () => {
  expect(flagRows(USAGE).flatMap(namesIn).sort()).toEqual(Object.keys(FLAGS).sort());
});

it('a flag without an explanation would be missed', () => {
  const rows = flagRows(
    'Usage\n\nOptions:\n      --root DIR               State\n                               of all\n\n',
  );
  expect(rows).toEqual([{ head: '--root DIR', meaning: 'State of all' }]);
  expect(rows.flatMap(namesIn)).not.toContain('host');
});
