import { expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { childResult } from './child_result.ts';
import { spawnProcess } from './spawn.ts';

const streams = { stdoutMaxBytes: 1000, stderrMaxBytes: 1000 };

function shell(script: string) {
  const env = { PATH: '/usr/bin:/bin' };
  return spawnProcess({ file: '/bin/sh', args: ['-c', script], env, readFrom: [1, 2], writeTo: [0] });
}

it('gives a child its input, and returns its output and exit code', async () => {
  const child = shell('cat; echo problem >&2; exit 3');
  const result = await childResult(
    child,
    { clock: systemClock, limitMs: 30_000 },
    { ...streams, input: 'hello' },
  );
  expect(result).toEqual({ code: 3, stdout: 'hello', stderr: 'problem\n' });
});

it('does not wait for a child that its own child survives', async () => {
  const late = (): Error => new Error('too slow');
  // It holds the pipes as long as this process lives.
  const child = shell(`tail --pid=${process.pid} -f /dev/null & wait`);
  await expect(childResult(child, { clock: systemClock, limitMs: 10, late }, streams)).rejects.toThrow(
    'too slow',
  );
  expect(await child.exited).toEqual({ signal: 9 });
});

it('ends with the signal of its caller', async () => {
  const signal = AbortSignal.abort(new Error('nobody waits'));
  const child = shell('sleep 1000');
  await expect(childResult(child, { clock: systemClock, limitMs: 30_000, signal }, streams)).rejects.toThrow(
    'nobody waits',
  );
  expect(await child.exited).toEqual({ signal: 9 });
});
