// The short form of the scale bench: a leader with thousands of tasks keeps all its nodes.
import { afterAll, expect, test } from 'vitest';
import type { Cost } from '../../bench/scale/simulated_cluster.ts';
import { run } from './support/command.ts';
import { lab, labName, projectRoot, subnet } from './support/lab.ts';

const REPLICAS = 4_000;

afterAll(() => lab.down());

test('no node is marked down or loses its session while the leader is busy', async () => {
  const options = ['--nodes=50', `--replicas=${REPLICAS}`, '--requests', '--rotate', '--format=json'];
  const { stdout } = await run(process.execPath, [`${projectRoot}dist/bench/scale.js`, ...options], {
    env: { SKEIN_LAB: labName, SKEIN_LAB_SUBNET: subnet },
    timeoutMs: 220_000,
  });
  const costs: readonly Cost[] = JSON.parse(stdout);
  expect(costs.filter(({ downMarks }) => downMarks !== 0)).toEqual([]);
  expect(costs.at(-1)).toMatchObject({ what: 'the root certificate is rotated', lostSessions: 0 });
});
