// What a deploy says about the second copy of its image.
import { expect, it, onTestFinished } from 'vitest';
import { Client } from '../client/client.ts';
import type { Context } from '../context.ts';
import { type Answer, FakeDaemon } from '../test/fake_daemon.ts';
import { awaitSecondCopies } from './second_copies.ts';

const COMING = { Image: 'app:1', Service: 'web', Node: 'h1', Obstacle: '' };
const LONE = 'image app:1 of web is only on h1, and would be lost with that node.';

/** The last answer is repeated. Each pause takes a minute. */
async function outputAfter(answers: readonly Answer[]): Promise<string> {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  let pauses = 0;
  let text = '';
  daemon.answers = { 'GET /skein/images/lone': () => answers[pauses] ?? answers.at(-1) ?? {} };
  const context: Pick<Context, 'api' | 'stderr' | 'now' | 'sleep' | 'interrupt'> = {
    api: new Client({ kind: 'unix', address: daemon.host, path: daemon.socket }),
    stderr: {
      write: (chunk) => {
        text += chunk;
        return true;
      },
      once: () => undefined,
    },
    now: () => pauses * 60_000,
    sleep: async () => {
      pauses += 1;
    },
    interrupt: { signal: () => new AbortController().signal },
  };
  await awaitSecondCopies(context, ['web'], false);
  return text;
}

it.each([
  ['a quick copy', [{ json: [COMING] }, { json: [] }], ''],
  ['a slow copy', [{ json: [COMING] }, { json: [COMING] }, { json: [] }], 'Copying app:1 to a second node\n'],
  [
    'a copy that does not end',
    [{ json: [COMING] }],
    `Copying app:1 to a second node\n${LONE} Its copy is on its way.\n`,
  ],
  ['an obstacle', [{ json: [{ ...COMING, Obstacle: 'h2 is full' }] }], `${LONE} h2 is full\n`],
  ["another service's image", [{ json: [{ ...COMING, Service: 'db' }] }], ''],
  ['an earlier release', [{ status: 404, json: { message: 'page not found' } }], ''],
])('the command ends after %s', async (_title, answers, expected) => {
  expect(await outputAfter(answers)).toBe(expected);
});
