// Runs a client as a process of its own, so that the simulated nodes go on. Node's own spawn would fork their large process,
// and the time of the fork would count as the client's.
import { systemClock as clock } from '../../shared/clock.ts';
import { childResult } from '../../worker/kernel/process/child_result.ts';
import { spawnProcess } from '../../worker/kernel/process/spawn.ts';

const LIMIT_MS = 120_000;
const OUTPUT = { stdoutMaxBytes: 1 << 24, stderrMaxBytes: 1 << 16 };

export async function runClient(file: string, args: readonly string[]): Promise<string> {
  const child = spawnProcess({ file, args, env: { PATH: process.env['PATH'] ?? '' }, readFrom: [1, 2] });
  const { code, stdout, stderr } = await childResult(child, { clock, limitMs: LIMIT_MS }, OUTPUT);
  if (code !== 0) {
    throw new Error(`${file} failed: ${stderr}`);
  }
  return stdout;
}
