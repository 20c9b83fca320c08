// Measures how long new connections to replicas fail after the leader's host dies. Clients connect from outside through
// every other host's port, and from inside through the virtual IP. SKEIN_LONG_TESTS=1 adds the death of another host, and
// repeats each five times.
import { afterAll, expect, test } from 'vitest';
import { run } from './support/command.ts';
import { lab, labName, projectRoot, subnet } from './support/lab.ts';
import { measured } from './support/measures.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const ROUNDS = isLong ? ['--rounds', '5'] : ['--rounds', '1', '--leader-only'];
const LOSSES = isLong ? 10 : 1;
/** The bench watches for 12 s, and a connection has 2.5 s. A failure after this means that failures do not end. */
const NEVER_MS = 9_000;
const BENCH_LIMIT_MS = 600_000;

afterAll(() => lab.down());

test("new connections avoid a dead host's replicas", {
  timeout: BENCH_LIMIT_MS + 10_000,
}, async () => {
  const bench = [`${projectRoot}dist/bench/failover.js`, ...ROUNDS, '--format', 'json'];
  const { stdout } = await run(process.execPath, bench, {
    env: { SKEIN_LAB: labName, SKEIN_LAB_SUBNET: subnet },
    timeoutMs: BENCH_LIMIT_MS,
  });
  const losses = JSON.parse(stdout) as readonly {
    readonly victim: string;
    readonly failedMs: number;
    readonly disturbedMs: number;
    readonly wait: number;
  }[];
  expect(losses).toHaveLength(LOSSES);
  for (const { victim, failedMs, disturbedMs, wait } of losses) {
    measured(`${victim} lost, last connection that failed (waited ${wait.toFixed(1)} times)`, failedMs);
    // The clients must have met the dead host. None need fail, because a second SYN may reach another replica.
    expect(disturbedMs).toBeGreaterThan(0);
    expect(failedMs).toBeLessThan(NEVER_MS);
  }
});
