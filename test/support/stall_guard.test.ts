import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { ROOT } from '../rules/sources.ts';

const LIMIT_MS = 60_000;

it('a file that stands still is ended and counts as failed', { timeout: LIMIT_MS }, async () => {
  const root = mkdtempSync(join(tmpdir(), 'skt-stall-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const test = { globals: true, maxWorkers: 2, setupFiles: [join(ROOT, 'test/support/stall_guard.ts')] };
  writeFileSync(join(root, 'vitest.config.mjs'), `export default ${JSON.stringify({ test })};`);
  writeFileSync(join(root, 'loading.test.js'), 'await new Promise(() => {});');
  writeFileSync(
    join(root, 'running.test.js'),
    "it('waits', () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); });",
  );
  const report = join(root, 'report.json');
  const { stderr } = await run(
    join(ROOT, 'node_modules/.bin/vitest'),
    ['run', `--root=${root}`, '--reporter=json', `--outputFile=${report}`],
    { env: { SKEIN_TEST_STALL_MS: '1000' }, mayFail: true, timeoutMs: LIMIT_MS },
  );
  expect(stderr).toMatch(/STALLED: .*loading.test.js was not loaded/);
  expect(stderr).toMatch(/STALLED: .*running.test.js/);
  const tally = await run(process.execPath, [join(ROOT, 'test/tally.mjs'), 'counts', report]);
  expect(tally.stdout).toBe('0 2 0\n');
});
