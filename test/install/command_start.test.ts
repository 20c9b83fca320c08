// The built command loads the rules for wide letters only when it prints such a letter.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';

const TELL_OF_SEGMENTER = `Intl.Segmenter = class extends Intl.Segmenter {
  constructor() { super(); console.error('loaded'); }
};`;

test.each([
  ['plain', ''],
  ['日本語', 'loaded\n'],
])('a finding with the text %s', async (Problem, stderr) => {
  const Findings = [{ Severity: 'note', Check: 'disk', Node: '', Problem, Command: 'df' }];
  const server = createServer((_request, response) =>
    response.end(JSON.stringify({ Scope: 'node', Findings })),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const host = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(TELL_OF_SEGMENTER)}` };
  expect(await run(`${projectRoot}bin/skein`, ['-H', host, 'doctor'], { env })).toMatchObject({
    stdout: expect.stringContaining(`  ${Problem}\n`),
    stderr,
  });
});
