// Alerts through elections, with the real managers and agents. The channel is a list in memory that answers slowly, so that
// a leader can die between a message and its record.
import { expect, it } from 'vitest';
import type { Letter } from '../../manager/watch/alerts/channels/api.ts';
import { titleOf } from '../../manager/watch/alerts/channels/words.ts';
import type { ToldOutage } from '../../manager/watch/alerts/outage.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { soundFacts } from '../support/sound_facts.ts';
import { localContext } from './machine/agent_process.ts';
import type { Host } from './machine/host.ts';
import { APPLICATIONS, specOf } from './operator/applications.ts';
import { serviceSpec, taskSpec } from '../support/objects.ts';
import { Simulation } from './simulation.ts';

const SEEDS = Array.from({ length: Number(process.env['SKEIN_SIM_SEEDS'] ?? 1) }, (_, index) => index + 1);
const ANSWER_MS = 500;
const TWO_MINUTES_MS = 120_000;
const WEB = serviceSpec({
  name: 'web',
  mode: { kind: 'replicated', replicas: 3 },
  task: taskSpec({ restart: { condition: 'any', delayMs: 1_000, maxAttempts: 0 } }),
});

async function scene(seed: number, managers: number, workers: number) {
  const observer = { onManager: () => undefined, onContainer: () => undefined };
  const simulation = new Simulation({
    seed,
    life: true,
    probes: false,
    faults: [],
    size: { managers, workers },
    observer,
  });
  const { fleet, world } = simulation;
  const letters: Letter[] = [];
  const files = new Map<string, ToldOutage | undefined>();
  world.alerting = (nodeId, clock) => ({
    send: async (_channel, letter, signal) => {
      letters.push(...(letter === undefined ? [] : [letter]));
      await clock.sleep(ANSWER_MS, signal);
    },
    loneImages: async () => [],
    findImage: async () => ({ claims: [] }),
    askFacts: async () => soundFacts(clock.now()),
    memory: { read: async () => files.get(nodeId), write: async (outage) => void files.set(nodeId, outage) },
  });
  await simulation.comeUp();
  const pass = (ms: number) => world.run(world.now + ms);
  const leader = () => {
    const host = fleet.leader();
    if (host?.manager === undefined) {
      throw new Error('no manager leads');
    }
    return { host, manager: host.manager, view: host.manager.parts.store.view };
  };
  const answered = async (call: Promise<unknown>) => {
    let isDone = false;
    const done = call.finally(() => {
      isDone = true;
    });
    await Promise.all([done, world.run(world.now + 30_000, () => isDone)]);
  };
  const channel = { name: 'phone', type: 'webhook', address: 'https://a.test', rootPem: '' } as const;
  await answered(leader().manager.alerts.addChannel(channel, localContext()));
  return {
    simulation,
    fleet,
    letters,
    pass,
    leader,
    answered,
    create: (spec: ServiceSpec) => answered(leader().manager.control.createService({ spec }, localContext())),
    titles: () => letters.map(titleOf),
    nextLetter: async () => {
      const count = letters.length;
      await world.run(world.now + TWO_MINUTES_MS, () => letters.length > count);
      expect(letters).toHaveLength(count + 1);
    },
    /** The leader loses power, and is back after a few seconds. */
    elect: async () => {
      const { host } = leader();
      host.powerLoss();
      await pass(4_000 + 3_000 * world.random(`election at ${world.now}`).next());
      host.start();
      await pass(3_000);
    },
  };
}

it.each(SEEDS)(
  'a dead host with a database is one alert, and an election repeats one message (seed %i)',
  async (seed) => {
    const { fleet, letters, pass, create, elect, titles, nextLetter } = await scene(seed, 3, 1);
    const worker = fleet.hosts.find(({ role }) => role === 'worker') as Host;
    const release = { stack: 'shop', service: 'db', version: 1, constraints: ['node.role==worker'] };
    await Promise.all(APPLICATIONS.slice(0, 1).map((database) => create(specOf(database, release))));
    await pass(5_000);
    worker.powerLoss();
    await pass(25_000);
    await elect();
    await nextLetter();
    // The channel has the message, and has not answered yet.
    await elect();
    await pass(30_000);
    await elect();
    await pass(55_000);
    const down = `CRITICAL: node ${letters[0]?.report.subject.name} does not answer`;
    expect(titles()).toEqual([down, down]);
    expect(letters[0]).toEqual(letters[1]);
    expect(letters[0]?.report).toMatchObject({
      services: ['db'],
      findings: [{ check: 'nodes' }, { check: 'data' }],
    });
    worker.start();
    await pass(15_000);
    await elect();
    await nextLetter();
    await pass(10_000);
    expect(titles().slice(2)).toEqual([down.replace('CRITICAL', 'Resolved')]);
  },
);

it.each(SEEDS)('updates, scaling, drains and elections give no message (seed %i)', async (seed) => {
  const { fleet, pass, leader, answered, create, elect, titles } = await scene(seed, 3, 1);
  const update = (over: Partial<ServiceSpec>) => {
    const { manager, view } = leader();
    const version = view.byName('service', 'web')[0]?.meta.version ?? 0;
    const request = { ref: 'web', version, spec: { ...WEB, ...over }, rollback: 'none' } as const;
    return answered(manager.control.updateService(request, localContext()));
  };
  await create(WEB);
  for (const [round, { nodeId }] of fleet.hosts.entries()) {
    await pass(8_000);
    const task = { ...WEB.task, container: { ...WEB.task.container, env: [`V=${round}`] } };
    await update({ task, mode: { kind: 'replicated', replicas: 2 + 3 * (round % 2) } });
    await answered(leader().manager.control.drainNode({ ref: nodeId, withinMs: 20_000 }, localContext()));
    await (round % 2 === 0 ? elect() : undefined);
    await pass(30_000);
    const { manager, view } = leader();
    const { meta, spec } = view.get('node', nodeId) ?? expect.unreachable();
    const request = {
      ref: nodeId,
      version: meta.version,
      spec: { ...spec, availability: 'active' },
    } as const;
    await answered(manager.control.updateNode(request, localContext()));
  }
  await pass(65_000);
  expect(titles()).toEqual([]);
  expect(leader().view.get('alerting', 'watch')).toMatchObject({ watch: { suspects: [], alerts: [] } });
});

it.each(SEEDS)(
  'two managers without a majority send one message, and its end outlives a restart (seed %i)',
  async (seed) => {
    const { fleet, pass, leader, titles, nextLetter } = await scene(seed, 5, 0);
    await pass(2_000);
    const { host } = leader();
    const lost = [host, ...fleet.hosts.filter((one) => one !== host).slice(0, 2)];
    for (const one of lost) {
      one.powerLoss();
    }
    await nextLetter();
    await pass(40_000);
    for (const one of fleet.hosts) {
      one.powerLoss();
      one.start();
    }
    await nextLetter();
    await pass(45_000);
    expect(titles()).toEqual([
      'CRITICAL: the managers have no majority',
      'Resolved: the managers have no majority',
    ]);
  },
);
