// Every `skein` line in the pages for users is typed once, page by page and in order, against the real API. A mistyped flag, a
// name that is taken, or something that is not built fails here.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { EXIT_USAGE } from '../../cli/errors.ts';
import { shellWords } from '../../cli/opts/resources.ts';
import { skein } from '../../cli/test/fake_daemon.ts';
import { ROOT } from '../rules/sources.ts';
import { apiBed } from '../support/api/api_bed.ts';

const WRONG = /not implemented|not supported|already exists|conflicts with|in use by/;
/** Writes a file into the folder of the test. */
const WRITES = /^skein swarm backup/;
/** Would call the page's hosts by ssh. test/install runs it on hosts of its own. */
const CALLS_HOSTS = /^skein (?:cluster up|context create)/;
/** The headline of a screen. */
const OUTPUT = /^skein \w+:/;

const pages = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs'))
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
];

/** The lines of code blocks that begin with `skein`, or feed it by a pipe. */
function commandsIn(page: string): readonly string[] {
  const text = readFileSync(join(ROOT, page), 'utf8');
  const blocks = [...text.matchAll(/^```\w*\n([\s\S]*?)^```/gm)].map(([, block = '']) => block);
  return (
    blocks
      .flatMap((block) => block.replace(/\\\n\s*/g, '').split('\n'))
      .flatMap((line) => /^(?:(?:\w+#|[a-z]+ .*\|) +)?(skein .*)$/.exec(line)?.[1] ?? [])
      .map((line) => line.replace(/ +[#<>] .*$/, ''))
      // The daemon is the test's own, also where a page names another host.
      .map((line) => line.replace(/ (?:-H|--context) \S+/, ''))
      .filter((line) => !WRITES.test(line) && !CALLS_HOSTS.test(line) && !OUTPUT.test(line))
  );
}

/** Types the lines in order. @returns those that fail for a mistake in them, each with its error */
async function mistakesIn(lines: readonly string[]): Promise<readonly string[]> {
  const bed = await apiBed();
  // No node sends lines: a stream of logs ends at once.
  bed.node.logMessages.close();
  const directory = mkdtempSync(join(tmpdir(), 'skt-pages-'));
  try {
    const socket = join(directory, 'api.sock');
    await bed.app.listen({ path: socket });
    const options = { host: `unix://${socket}`, stdin: 'long enough\n', interruptAfterMs: 1 };
    const mistakes: string[] = [];
    for (const line of lines) {
      const { code, stderr } = await skein(shellWords(line).slice(1), options);
      if (code === EXIT_USAGE || WRONG.test(stderr)) {
        mistakes.push(`${line}: ${stderr}`);
      }
    }
    return mistakes;
  } finally {
    await bed.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

it.each(pages.filter((page) => commandsIn(page).length > 0))('the commands of %s work', async (page) => {
  expect(await mistakesIn(commandsIn(page))).toEqual([]);
});

it('a mistyped flag, a name that is taken and what is not built are mistakes', async () => {
  const create = 'skein network create -d overlay twice';
  expect(
    await mistakesIn(['skein node ls --nope', create, create, 'skein secret create --driver vault s2 -']),
  ).toHaveLength(3);
});
