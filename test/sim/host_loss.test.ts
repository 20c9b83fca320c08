// How soon a cluster acts on a dead machine, and that it leaves living ones alone. The times are virtual, so they hold
// for idle machines. bench/failover.ts measures real ones.
import { describe, expect, it } from 'vitest';
import { network, service, serviceSpec, taskSpec } from '../support/objects.ts';
import type { Host } from './machine/host.ts';
import { Simulation } from './simulation.ts';

const SEEDS = Array.from({ length: Number(process.env['SKEIN_SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);
/** Paths have proved themselves by then. */
const SETTLE_MS = 5_000;
const PATIENCE_MS = 30_000;
const VICTIMS = ['the leader', 'another manager', 'a worker'] as const;

const blue = network({ id: 'net-blue' });
const EVERYWHERE = service({
  id: 'everywhere',
  spec: serviceSpec({
    name: 'everywhere',
    mode: { kind: 'global' },
    task: taskSpec({ networks: [{ target: blue.id, aliases: [], driverOptions: {} }] }),
  }),
});

/** True when the views of a node have a serving replica on the other one. */
function leadsTo(host: Host, other: Host): boolean {
  const views = [...(host.agent?.assignments?.views.values() ?? [])];
  return views.some(({ services }) =>
    services.some(
      ({ serviceId, endpoints }) =>
        serviceId === EVERYWHERE.id &&
        endpoints.some(({ nodeId, state }) => nodeId === other.nodeId && state === 'serving'),
    ),
  );
}

/** A cluster at rest with a replica on each machine, at a random moment between two heartbeats. */
async function scene(which: (typeof VICTIMS)[number], seed: number, hasFirewalls = false) {
  const size = { managers: 3, workers: 1 };
  const simulation = new Simulation({ seed, life: false, probes: true, faults: [], size });
  const { fleet, network: wires, world } = simulation;
  await simulation.comeUp();
  for (const { place } of hasFirewalls ? fleet.hosts : []) {
    wires.firewalled.add(place);
  }
  const leader = fleet.leader();
  void leader?.manager?.parts.store.update((tx) => tx.create('service', EVERYWHERE));
  await simulation.until(PATIENCE_MS, 'all nodes know all endpoints', () =>
    fleet.hosts.every((host) => fleet.hosts.every((other) => leadsTo(host, other))) ? undefined : 'not yet',
  );
  await world.run(world.now + SETTLE_MS + 1_000 * world.random('moment').next());
  const victim = {
    'the leader': leader,
    'another manager': fleet.hosts.find((host) => host.role === 'manager' && host !== leader),
    'a worker': fleet.hosts.find((host) => host.role === 'worker'),
  }[which];
  if (victim === undefined) {
    throw new Error(`there is no such machine: ${which}`);
  }
  const others = fleet.hosts.filter((host) => host !== victim);
  const began = world.now;
  return {
    wires,
    world,
    victim,
    cutOff: () => {
      for (const { place } of others) {
        wires.cut(victim.place, place);
        wires.cut(place, victim.place);
      }
    },
    /** Virtual ms from the scene's beginning until the condition holds; infinite when it does not within the time. */
    when: async (holds: () => boolean, withinMs = PATIENCE_MS) => {
      if (!holds()) {
        await world.run(world.now + withinMs, holds);
      }
      return holds() ? Math.round(world.now - began) : NEVER;
    },
    isLed: () => others.some((host) => host.manager?.leads),
    isAvoided: () => others.every((host) => !leadsTo(host, victim)),
    isUsed: () => others.every((host) => leadsTo(host, victim)),
    isDown: () =>
      others.some(
        (host) => host.manager?.parts.store.view.get('node', victim.nodeId)?.status.state === 'down',
      ),
  };
}

const NEVER = Number.POSITIVE_INFINITY;

describe.each(VICTIMS)('%s', (which) => {
  it.each(SEEDS)('gets no connections a second after its death (seed %i)', async (seed) => {
    const { victim, cutOff, when, isLed, isAvoided, isDown } = await scene(which, seed);
    cutOff();
    victim.powerLoss();
    const times = { led: await when(isLed), avoided: await when(isAvoided), down: await when(isDown) };
    process.stderr.write(`measured: ms after the death of ${which}: ${JSON.stringify(times)}\n`);
    expect(times.led).toBeLessThan(800);
    expect(times.avoided).toBeLessThan(1_000);
    expect(times.down).toBeLessThan(1_700);
  });

  it.each(SEEDS)('is found dead by heartbeats when firewalls drop probes (seed %i)', async (seed) => {
    const { victim, cutOff, when, isAvoided } = await scene(which, seed, true);
    cutOff();
    victim.powerLoss();
    expect(await when(isAvoided, 1_000)).toBe(NEVER);
    expect(await when(isAvoided)).toBeLessThan(3_500);
  });

  it.each(SEEDS)('keeps its tasks when it is cut off for a second (seed %i)', async (seed) => {
    const { wires, cutOff, when, isDown, isUsed } = await scene(which, seed);
    cutOff();
    expect(await when(isDown, 1_000)).toBe(NEVER);
    wires.healAll();
    expect(await when(isUsed)).toBeLessThan(1_600);
    expect(await when(isDown, 4_000)).toBe(NEVER);
  });

  it.each(SEEDS)('keeps its tasks through starvation and a new firewall (seed %i)', async (seed) => {
    const { wires, world, victim, when, isDown, isUsed } = await scene(which, seed);
    victim.pause(world.now + 1_400);
    expect(await when(() => !isUsed(), 3_000)).toBe(NEVER);
    wires.firewalled.add(victim.place);
    expect(await when(isDown, 6_000)).toBe(NEVER);
    expect(isUsed()).toBe(true);
  });
});
