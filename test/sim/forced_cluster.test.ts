// The majority of the managers is lost, and the operator forces a new cluster on a remaining one. It must continue
// the old cluster with all its objects, and the old nodes must return to it.
import { expect, it } from 'vitest';
import { randomInt } from '../../shared/random.ts';
import type { Host } from './machine/host.ts';
import { Simulation } from './simulation.ts';

const HISTORIES = Number(process.env['SKEIN_SIM_SEEDS'] ?? 12) / 2;
const PATIENCE_MS = 30_000;

/** The part of the cluster object that no restart and no new leader may change. */
function identityOf(host: Host | undefined) {
  const cluster = [...(host?.manager?.parts.store.view.all('cluster') ?? [])][0];
  return { ...cluster, meta: undefined };
}

/**
 * Two of three managers lose their power, at a moment when the third has every acknowledged change. One of the two
 * is lost for good. The other returns and still counts itself as a member.
 */
async function loseMajority(simulation: Simulation): Promise<void> {
  const { fleet, world, raftChecks, operator } = simulation;
  const random = world.random('disaster');
  const managers = fleet.hosts.filter(({ role }) => role === 'manager');
  const survivor = managers[randomInt(random, 0, managers.length - 1)];
  const others = managers.filter((host) => host !== survivor);
  const [burned, back] = others;
  if (survivor === undefined || burned === undefined || back === undefined) {
    throw new Error('three managers are needed');
  }
  const isCurrent = () => (survivor.manager?.core?.status().stable ?? 0) >= raftChecks.commits;
  await world.run(world.now + PATIENCE_MS, isCurrent);
  for (const host of others) {
    host.powerLoss();
  }
  const before = identityOf(survivor);
  await world.run(world.now + randomInt(random, 10, 5_000));
  survivor.forceNewCluster();
  await simulation.until(PATIENCE_MS, 'the survivor leads', () =>
    fleet.leader() === survivor ? undefined : 'not yet',
  );
  expect(identityOf(survivor)).toEqual(before);
  operator.setUpAnew(burned, random.next() < 0.5);
  await world.run(world.now + randomInt(random, 10, 5_000));
  back.down = false;
  back.supervise();
}

it('a new cluster that is forced after the loss of the majority continues the old one', async () => {
  for (let seed = 1; seed <= HISTORIES; seed += 1) {
    const simulation = new Simulation({ seed, life: false, faults: [], size: { managers: 3, workers: 1 } });
    const violation = await simulation.run(() => loseMajority(simulation));
    expect(violation, `seed ${seed}`).toBeUndefined();
  }
});

it('a worker that searches among lost managers is not given up', async () => {
  const simulation = new Simulation({ seed: 1, life: false, faults: [], size: { managers: 5, workers: 6 } });
  const { fleet, world, raftChecks } = simulation;
  const states = new Set<string | undefined>();
  const violation = await simulation.run(async () => {
    const [survivor, ...lost] = fleet.hosts.filter(({ role }) => role === 'manager');
    const isCurrent = () => (survivor?.manager?.core?.status().stable ?? 0) >= raftChecks.commits;
    await world.run(world.now + PATIENCE_MS, isCurrent);
    for (const host of lost) {
      host.powerLoss();
    }
    await world.run(world.now + 10_000);
    survivor?.forceNewCluster();
    await world.run(world.now + 3 * PATIENCE_MS, () => {
      const nodes = fleet.leader()?.manager?.parts.store.view.all('node') ?? [];
      const workers = [...nodes].filter(({ role }) => role === 'worker');
      for (const { status } of workers) {
        states.add(status.state);
      }
      return states.has('unknown') && workers.every(({ status }) => status.state === 'ready');
    });
    for (const host of lost) {
      simulation.operator.setUpAnew(host, false);
    }
  });
  expect(states).toEqual(new Set(['unknown', 'ready']));
  expect(violation).toBeUndefined();
});
