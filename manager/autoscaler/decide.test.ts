import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readPolicy } from '../../shared/autoscale/policy.ts';
import { assert } from '../../shared/errors.ts';
import type { TaskFigures } from '../../shared/model/figures.ts';
import type { Labels } from '../../shared/model/meta.ts';
import { taskFigures } from '../../test/support/figures.ts';
import { serviceSpec } from '../../test/support/objects.ts';
import { decide, type Observation, type Trend } from './decide.ts';

function policyOf(labels: Labels) {
  const { policy } = readPolicy(serviceSpec({ labels }));
  assert(policy !== undefined, 'the labels are right');
  return policy;
}

const on = (rules: string, more: Labels = {}) =>
  policyOf({ 'skein.replicas-max': '10', 'skein.scale-on': rules, 'skein.scale-cooldown': '30s', ...more });
const CPU = on('cpu=70%');
const cpu = (...percents: readonly number[]) => percents.map((one) => taskFigures({ nanoCpus: one * 1e7 }));

/** A decision long after the last change. */
function settled(
  policy: typeof CPU,
  replicas: number,
  figures: readonly TaskFigures[],
  over: Partial<Observation> = {},
) {
  const seen = { now: 1e6, replicas, running: replicas, figures, isUpdating: false, ...over };
  return decide(policy, seen, { replicas, changedAt: 0, peaks: [] });
}

/** The replicas after each round. @param loads percent of one processor, for all replicas together */
function follow(policy: typeof CPU, first: number, loads: readonly number[]): readonly number[] {
  let trend: Trend | undefined;
  return loads.map((load, round) => {
    const replicas = trend?.replicas ?? first;
    const figures = cpu(...Array.from({ length: replicas }, () => Math.min(100, load / replicas)));
    trend = decide(
      policy,
      { now: round * 10_000, replicas, running: replicas, figures, isUpdating: false },
      trend,
    ).trend;
    return trend.replicas;
  });
}

it.each([
  ['a use near the target changes nothing', 2, [76, 76], 2, ''],
  ['a high use adds replicas', 2, [90, 100], 3, 'cpu at 95% per replica, above 70%'],
  ['a low use removes replicas', 4, [20, 20, 20, 20], 2, 'cpu at 20% per replica, below 63%'],
  ['a replica stays if the others would be near the target', 2, [34, 34], 2, ''],
  ['one absurd figure adds only a step', 1, [1e6], 5, 'cpu at 1000000% per replica, above 70%'],
  ['silent replicas do not count as busy for adding', 4, [100, 100], 4, ''],
  ['silent replicas do not count as idle for removing', 4, [0], 4, ''],
  ['no figures change nothing', 4, [], 4, ''],
  ['too many replicas are removed without figures', 12, [], 10, 'the maximum is 10'],
  ['a service that was scaled to zero stays there', 0, [], 0, ''],
])('%s', (_title, from, percents, replicas, reason) => {
  expect(settled(CPU, from, cpu(...percents))).toMatchObject({ replicas, reason });
});

it.each([
  ['jobs', 6],
  ['max(jobs)', 3],
])('two replicas that each report 30 for %s=10 become %i', (query, replicas) => {
  const task = taskFigures({ readings: [{ query, value: 30 }] });
  expect(settled(on(`cpu=70%,${query}=10`, { 'skein.scale-metrics': '80' }), 2, [task, task]).replicas).toBe(
    replicas,
  );
});

it('a metric that cannot be read keeps the replicas, and says why', () => {
  const task = taskFigures({ problem: 'nothing listens' });
  expect(settled(on('cpu=70%,jobs=10', { 'skein.scale-metrics': '80' }), 2, [task, task])).toMatchObject({
    replicas: 2,
    note: 'cannot read jobs: nothing listens',
  });
});

it('memory counts in the unit of its rule', () => {
  expect(settled(on('memory=100M'), 1, [taskFigures({ memoryBytes: 250 * 2 ** 20 })])).toMatchObject({
    replicas: 3,
    reason: 'memory at 250M per replica, above 100M',
  });
});

it('an update may gain replicas, but loses none', () => {
  expect([0, 100].map((use) => settled(CPU, 2, cpu(use, use), { isUpdating: true }).replicas)).toEqual([
    2, 3,
  ]);
});

it('replicas that find no node stop the growth, and go when the load falls', () => {
  expect([900, 10].map((use) => settled(CPU, 5, cpu(use), { running: 1 }).replicas)).toEqual([5, 1]);
});

it('a service under load returns in one step after a deploy has reset its replicas', () => {
  const seen = { now: 10_000, replicas: 2, running: 2, figures: cpu(100, 100), isUpdating: true };
  expect(decide(CPU, seen, { replicas: 9, changedAt: 0, peaks: [{ at: 0, replicas: 9 }] }).replicas).toBe(9);
});

it('replicas go only after a whole cool-down of low use', () => {
  expect(follow(CPU, 4, [0, 0, 280, 0, 100, 0, 0, 0])).toEqual([4, 4, 4, 4, 4, 2, 2, 1]);
});

it('swarm.autoscaler changes one replica a minute, above 85% and below 25%', () => {
  const policy = policyOf({ 'swarm.autoscaler': 'true' });
  const minutes = (load: number) =>
    follow(policy, 4, new Array(13).fill(load)).filter((_, round) => round % 6 === 0);
  expect([900, 330, 110, 0].map(minutes)).toEqual([
    [4, 5, 6],
    [4, 4, 4],
    [4, 4, 4],
    [4, 3, 2],
  ]);
});

it('a steady load with 9% of noise never brings back a replica that was removed', async () => {
  const noise = fc.array(fc.integer({ min: 91, max: 109 }), { minLength: 60, maxLength: 60 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 10 }), fc.nat(800), noise, (first, load, shares) => {
      const steps = [
        first,
        ...follow(
          CPU,
          first,
          shares.map((share) => (load * share) / 100),
        ),
      ];
      const turns = steps.map((to, at) => Math.sign(to - (steps[at - 1] ?? to))).filter((sign) => sign !== 0);
      expect(turns).toEqual(turns.toSorted((a, b) => b - a));
    }),
    { seed: 1, numRuns: 300 },
  );
});
