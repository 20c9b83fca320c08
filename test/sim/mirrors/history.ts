// One history of a mirrored database: it starts, meets faults and commands, heals, and outlives a host.
// docs/design/simulator.md has the rules.
import type { Commit } from '../../../manager/store/api.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { playOut } from '../operator/history.ts';
import { Ledger } from '../operator/ledger.ts';
import { recordLines } from '../operator/record_lines.ts';
import { Terminal } from '../operator/terminal.ts';
import { Simulation } from '../simulation.ts';
import { MirrorDay } from './day.ts';
import { TICK_MS } from './drbd/drbd.ts';
import { Evening } from './evening.ts';
import { MirrorNodes } from './nodes.ts';
import { Servers } from './servers.ts';
import { drawMirrorSteps, type MirrorStep } from './steps.ts';

export interface MirrorOptions {
  readonly seed: number;
  /** Replaces the steps of the seed. */
  readonly steps?: readonly MirrorStep[];
  readonly onLine?: (line: string) => void;
}

const VICTIMS = ['home', 'home', 'home', 'mirror', 'leader'] as const;

/** Runs one history to its end or its first violation. Any other error is a defect of the simulator. */
export async function mirrorHistory({ seed, steps: given, onLine }: MirrorOptions) {
  const simulation: Simulation = new Simulation({
    seed,
    life: true,
    probes: false,
    faults: [],
    size: { managers: 3, workers: seed % 2 === 0 ? 0 : 2 },
    observer: {
      onContainer: (task) => servers.started(task),
      onManager: (_host, manager) =>
        manager.parts.store.watch((event) => {
          if (event.kind === 'commit' && manager.leads) {
            follow(event.commit);
          }
        }),
    },
    ...(onLine && { onLine }),
  });
  const { world } = simulation;
  const nodes = new MirrorNodes(simulation);
  const servers = new Servers(simulation, nodes);
  const day = new MirrorDay(new Terminal(simulation, new Ledger(simulation)), nodes);
  const evening = new Evening(day, servers);
  const steps = given ?? drawMirrorSteps(world.random('steps'));
  const follow = (commit: Commit) => {
    for (const line of onLine ? recordLines(commit) : []) {
      onLine?.(`${world.now.toFixed(2).padStart(10)} record     ${line}`);
    }
  };
  const tick = () => {
    const view = simulation.fleet.leader()?.manager?.parts.store.view;
    const record = view ? [...view.all('mirror')].find(({ state }) => state !== 'ended') : day.record;
    if (lineOf(record) !== lineOf(day.record)) {
      world.log('record', lineOf(record));
    }
    day.record = record;
    if (record?.needsFullCopy) {
      servers.fragile.clear();
    }
    nodes.tick();
    servers.write();
  };
  let restMs = 0;
  const violation = await playOut(simulation, { everyMs: TICK_MS, tick }, async () => {
    await day.commands.deploy(seed % 3 === 0);
    await evening.untilWell();
    await day.state.save();
    for (const step of steps) {
      await day.take(step);
    }
    const begin = world.now;
    await evening.play(VICTIMS[seed % VICTIMS.length] ?? 'home');
    restMs = Math.round(world.now - begin);
  });
  const stats = {
    events: world.events,
    virtualMs: Math.round(world.now),
    restMs,
    ...servers.counts,
    promotions: evening.promotions,
    choices: evening.choices,
    restoredStates: day.state.restored,
  };
  return { seed, fingerprint: world.fingerprint, steps, violation, stats };
}

function lineOf(record: Mirror | undefined): string {
  if (record === undefined) {
    return 'no mirror';
  }
  const { state, epoch, home, mirror, former, wasCurrent, needsFullCopy, held } = record;
  const facts = { wasCurrent, needsFullCopy, held: held.length, former: former.map(({ nodeId }) => nodeId) };
  return `${state} at ${epoch}, home ${home.nodeId}, mirror ${mirror?.nodeId} ${JSON.stringify(facts)}`;
}
