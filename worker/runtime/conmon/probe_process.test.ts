import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '../../../shared/clock.ts';
import { runProbe } from './probe_process.ts';

function sleeper() {
  const child = spawn('sleep', ['100']);
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

it('kills a probe that the runtime names late, and not the process with the id of the last probe', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'skein-probe-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const pidFile = join(directory, 'pid');
  const [probe, bystander] = [sleeper(), sleeper()];
  writeFileSync(pidFile, String(bystander.pid));
  const over = new AbortController();

  async function run(signal: AbortSignal) {
    over.abort();
    for (const text of ['', String(probe.pid)]) {
      await delay(50, undefined, { signal });
      writeFileSync(pidFile, text);
    }
    await once(signal, 'abort');
    return { exitCode: -1, output: '', timedOut: true };
  }

  expect(await runProbe({ clock, pidFile, run }, over.signal)).toMatchObject({ timedOut: true });
  await expect.poll(() => probe.signalCode).toBe('SIGKILL');
  expect(bystander.signalCode).toBeNull();
});
