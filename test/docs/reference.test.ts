// Writes docs/reference.md: the flags of skeind as its --help explains them, and the limits as the source has them. After a
// change: npx vitest run test/docs -u
import { expect, it } from 'vitest';
import { FLAGS, USAGE } from '../../daemon/flags/options.ts';
import { flagRows, namesIn } from './daemon_flags.ts';
import { LIMITS, limitValue } from './limits.ts';

const HEAD = `# Flags and limits

Look up a flag of skeind here, or what happens when something grows. \`skein COMMAND --help\` explains the flags of the command. A
test writes this page from the source.

## Flags of skeind

Most are also keys of the [settings file](settings.md). With systemd, write flags into \`/etc/skein/skeind.env\` and restart the daemon. Containers run on:

\`\`\`
mkdir -p /etc/skein
echo 'SKEIND_FLAGS="--label zone=east --log-level debug"' >> /etc/skein/skeind.env
systemctl restart skeind
\`\`\`

The same file takes \`HTTP_PROXY\`, \`HTTPS_PROXY\` and \`NO_PROXY\` for [registries](images.md#registries).

| flag | what it does |
| --- | --- |
`;

/** Text in a cell of a table. */
const cell = (text: string) => text.replace(/[<|]/g, '\\$&');

it('the page of flags and limits says what the source says', async () => {
  const rows = flagRows(USAGE);
  expect(rows.flatMap(namesIn).sort()).toEqual(Object.keys(FLAGS).sort());
  const flags = rows.map(({ head, meaning }) => `| \`${head}\` | ${cell(meaning)} |\n`).join('');
  const limits = Object.entries(LIMITS)
    .flatMap(([area, list]) =>
      list.map((limit) => `| ${area} | ${limit[0]} | ${limitValue(limit)} | ${limit[4]} |\n`),
    )
    .join('');
  const page = `${HEAD}${flags}
## Limits

| area | limit | value | beyond it |
| --- | --- | --- | --- |
${limits}`;
  await expect(page).toMatchFileSnapshot('../../docs/reference.md');
});

it('a flag without an explanation would be missed', () => {
  const rows = flagRows(
    'Usage\n\nOptions:\n      --root DIR               State\n                               of all\n\n',
  );
  expect(rows).toEqual([{ head: '--root DIR', meaning: 'State of all' }]);
  expect(rows.flatMap(namesIn)).not.toContain('host');
});
