// The short form of the scale bench: the leader's work must grow no faster than the number of tasks.
import { afterAll, expect, test } from 'vitest';
import type { Cost } from '../../bench/scale/simulated_cluster.ts';
import { run } from './support/command.ts';
import { lab, labName, projectRoot, subnet } from './support/lab.ts';

/** The first service only warms the leader up. The last is two doublings of the second, which makes noise count half. */
const REPLICAS = [1_000, 4_000, 16_000];
const RATIO_MAX = 2.2;

afterAll(() => lab.down());

test('twice the tasks cost the leader at most 2.2 times the processor time', async () => {
  const options = ['--nodes=50', `--replicas=${REPLICAS}`, '--requests', '--rotate', '--format=json'];
  const { stdout } = await run(process.execPath, [`${projectRoot}dist/bench/scale.js`, ...options], {
    env: { SKEIN_LAB: labName, SKEIN_LAB_SUBNET: subnet },
    timeoutMs: 110_000,
  });
  const costs: readonly Cost[] = JSON.parse(stdout);
  const [, , small = 0, large = 0] = costs.map(({ processorSeconds }) => processorSeconds);
  expect(Math.sqrt(large / small)).toBeLessThanOrEqual(RATIO_MAX);
  expect(costs.filter(({ downMarks }) => downMarks !== 0)).toEqual([]);
  expect(costs.at(-1)).toMatchObject({ what: 'the root certificate is rotated', lostSessions: 0 });
});
