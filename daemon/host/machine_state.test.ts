// systemctl is simulated by a script.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { isMachineStopping } from './machine_state.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skt-systemd-'));
  vi.stubEnv('PATH', directory);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(directory, { recursive: true, force: true });
});

it.each([
  ['echo stopping; exit 1', true],
  ['echo degraded; exit 1', false],
  ['echo running', false],
  ['exec /bin/sleep 600', false],
])('systemd that says `%s`: %s', async (script, isStopping) => {
  await writeFile(join(directory, 'systemctl'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  expect(await isMachineStopping(script.includes('sleep') ? 100 : undefined)).toBe(isStopping);
});

it('a machine without systemd never is', async () => {
  expect(await isMachineStopping()).toBe(false);
});
