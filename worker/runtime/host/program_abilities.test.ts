import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askRuntime, checkMonitor } from './program_abilities.ts';

async function programSaying(text: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'skt-program-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'program');
  await writeFile(path, `#!/bin/sh\necho '${text}'\n`, { mode: 0o700 });
  return path;
}

it.each([
  ['crun version 0.17', false, false],
  ['crun version 1.4', true, false],
  ['crun version 1.8.1', true, true],
  ['crun version 1.21', true, true],
  ['crun version UNKNOWN', false, false],
  ['runc version 1.0.0~rc93+ds1', false, false],
  ['runc version 1.1.5+ds1', true, false],
  ['runc version 2.0.0', true, false],
])('%s: rro %s, compiled filters %s', async (text, recursiveReadOnly, compiledFilters) => {
  expect(await askRuntime(await programSaying(text))).toMatchObject({ recursiveReadOnly, compiledFilters });
});

it('an old conmon is refused with the options that it lacks', async () => {
  const help = '--api-version --exec-attach --log-size-max --no-sync-log --persist-dir --runtime-arg';
  await expect(checkMonitor(await programSaying(help))).rejects.toThrow('lacks --full-attach, --sync');
  await expect(checkMonitor(await programSaying(`${help} --full-attach --sync`))).resolves.toBeUndefined();
});
