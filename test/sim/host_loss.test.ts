// How long other nodes still send new connections to the replicas of a machine that died. The times are virtual, so
// they hold for idle machines. bench/failover.ts measures real ones.
import { expect, it } from 'vitest';
import { network, service, serviceSpec, taskSpec } from '../support/objects.ts';
import type { Host } from './machine/host.ts';
import { Simulation } from './simulation.ts';

const HISTORIES = Number(process.env['SKEIN_SIM_SEEDS'] ?? 12);
/** The promise is 4 s. The rest of the time is for slow kernels. */
const LIMIT_MS = 3_500;
const SETTLE_MS = 5_000;
const PATIENCE_MS = 30_000;

type Victim = 'the leader' | 'another manager' | 'a worker';

/** Virtual ms until no other node has an endpoint on the lost machine in its views. */
async function lossOf(victim: Victim, seed: number): Promise<number> {
  const simulation = new Simulation({ seed, life: false, faults: [], size: { managers: 3, workers: 1 } });
  const { fleet, network: wires, world } = simulation;
  await simulation.comeUp();
  const leader = fleet.leader();
  void leader?.manager?.parts.store.update((tx) => tx.create('service', EVERYWHERE));
  await simulation.until(PATIENCE_MS, 'all nodes know all endpoints', () =>
    fleet.hosts.every((host) => fleet.hosts.every((other) => leadsTo(host, other))) ? undefined : 'not yet',
  );
  // A random moment between two heartbeats.
  await world.run(world.now + SETTLE_MS * (1 + world.random('moment').next()));
  const lost = {
    'the leader': leader,
    'another manager': fleet.hosts.find((host) => host.role === 'manager' && host !== leader),
    'a worker': fleet.hosts.find((host) => host.role === 'worker'),
  }[victim];
  if (lost === undefined) {
    throw new Error(`there is no machine to lose: ${victim}`);
  }
  const others = fleet.hosts.filter((host) => host !== lost);
  for (const { place } of others) {
    wires.cut(lost.place, place);
    wires.cut(place, lost.place);
  }
  lost.powerLoss();
  const lostAt = world.now;
  await world.run(lostAt + PATIENCE_MS, () => others.every((host) => !leadsTo(host, lost)));
  return world.now - lostAt;
}

const blue = network({ id: 'net-blue' });
const EVERYWHERE = service({
  id: 'everywhere',
  spec: serviceSpec({
    name: 'everywhere',
    mode: { kind: 'global' },
    task: taskSpec({ networks: [{ target: blue.id, aliases: [], driverOptions: {} }] }),
  }),
});

/** True when the views of a node have an endpoint on the other one. */
function leadsTo(host: Host, other: Host): boolean {
  const views = [...(host.agent?.assignments?.views.values() ?? [])];
  return views.some(({ services }) =>
    services.some(({ endpoints }) =>
      endpoints.some(({ nodeId, state }) => nodeId === other.nodeId && state === 'serving'),
    ),
  );
}

it.each(['the leader', 'another manager', 'a worker'] as const)(
  'no node sends connections to %s three and a half seconds after its death',
  async (victim) => {
    const losses: number[] = [];
    for (let seed = 1; seed <= HISTORIES; seed += 1) {
      losses.push(await lossOf(victim, seed));
    }
    const sorted = losses.toSorted((a, b) => a - b).map(Math.round);
    process.stderr.write(`measured: endpoints on ${victim} gone after ${sorted.join(', ')} ms\n`);
    expect(sorted.at(-1)).toBeLessThan(LIMIT_MS);
  },
);
