import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { serviceSpec, taskSpec } from '../../test/support/objects.ts';
import type { Labels } from '../model/meta.ts';
import { readPolicy } from './policy.ts';

const resources = {
  limits: { nanoCpus: 5e8, memoryBytes: 0, pids: 0 },
  reservations: { nanoCpus: 0, memoryBytes: 0, generic: [] },
};

function read(settings: Labels) {
  const labels = Object.entries({ 'replicas-max': '5', ...settings }).map(([name, value]) => [
    `skein.${name}`,
    value,
  ]);
  return readPolicy(serviceSpec({ labels: Object.fromEntries(labels), task: taskSpec({ resources }) }));
}

it('a maximum alone scales on 70% of the processor limit', () => {
  expect(read({}).policy).toMatchObject({
    min: 1,
    max: 5,
    cooldownMs: 300_000,
    rules: [{ kind: 'cpu', target: 70, unit: { size: 5e6 } }],
  });
});

it('reads several rules, with commas between labels', () => {
  const { policy } = read({
    'scale-on': 'cpu=96%, max(jobs{a="1",b="x=y"})=2.5,memory=1GiB',
    'scale-metrics': ':90',
    'scale-cooldown': '1m30s',
  });
  expect(policy).toMatchObject({
    cooldownMs: 90_000,
    endpoint: { port: 90, path: '/metrics' },
    rules: [{ upAbove: 98 }, { kind: 'max', target: 2.5 }, { unit: { size: 2 ** 30 } }],
  });
});

it.each([
  ['replicas-min', '6', 'a number from 6'],
  ['replicas-min', '-1', 'a number from 1'],
  ['scale-on', 'cpu=70', 'takes cpu=70%'],
  ['scale-on', 'cpu=0%', 'takes cpu=70%'],
  ['scale-on', 'avg(x)=1', 'takes cpu=70%'],
  ['scale-on', 'cpu=100%', "not below the service's limit"],
  ['scale-on', 'memory=80%', 'needs --limit-memory'],
  ['scale-on', 'x{a="\u001b"}=1', 'on one line'],
  ['scale-on', 'jobs=1', 'must name the port'],
  ['scale-metrics', '80', 'has no use'],
  ['scale-cooldown', '300', 'from 20s to 24h'],
])('refuses %s %j', (name, value, words) => {
  expect(read({ [name]: value }).problem?.message).toContain(words);
});

it('any text gives a problem, or rules that can be reached', async () => {
  const name = fc.oneof(fc.constantFrom('cpu', 'memory', 'rate(x)', 'max(x{a="b"})'), fc.string());
  await fc.assert(
    fc.property(name, fc.nat(200), fc.constantFrom('', '%', 'M', '.5'), (signal, target, unit) => {
      const { policy, problem } = read({
        'scale-on': `y=1,${signal}=${target}${unit}`,
        'scale-metrics': '80',
      });
      expect(
        policy?.rules.every((rule) => rule.fillTo > 0 && rule.upAbove > rule.target) ??
          problem?.kind === 'invalid',
      ).toBe(true);
    }),
    { seed: 1, numRuns: 500 },
  );
});
