// Every node follows a replica's health and its death. This runs the bench with few samples, and does not judge its times.
import { afterAll, expect, test } from 'vitest';
import { quantile } from '../../bench/support/numbers.ts';
import { run } from './support/command.ts';
import { lab, labName, projectRoot, subnet } from './support/lab.ts';
import { measured } from './support/measures.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
/** Each is seen in six places: three are 18 figures, twenty 120. */
const SAMPLES = isLong ? 20 : 3;
const BENCH_LIMIT_MS = 300_000;

afterAll(() => lab.down());

test('a healthy replica is reached from every node, and a dead one left alone', {
  timeout: BENCH_LIMIT_MS + 10_000,
}, async () => {
  const bench = [`${projectRoot}dist/bench/propagation.js`, '--samples', String(SAMPLES), '--format', 'json'];
  const { stdout } = await run(process.execPath, bench, {
    env: { SKEIN_LAB: labName, SKEIN_LAB_SUBNET: subnet },
    timeoutMs: BENCH_LIMIT_MS,
  });
  const { healthyMs, deadMs } = JSON.parse(stdout) as Record<'healthyMs' | 'deadMs', readonly number[]>;
  for (const [what, values] of [
    ['replica healthy, first answer', healthyMs],
    ['replica dead, last connection led to it', deadMs],
  ] as const) {
    measured(`${what}, median`, quantile(values, 0.5));
    expect(values.length).toBe(SAMPLES * 6);
  }
});
