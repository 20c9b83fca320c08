// One history of an operator with data: a small cluster starts, the operator types commands beside faults, and in the end
// every database must serve. docs/design/simulator.md has the rules.
import type { FleetSize } from '../fleet.ts';
import { Simulation } from '../simulation.ts';
import { Violation } from '../world.ts';
import { drawApplications } from './applications.ts';
import { Day } from './day.ts';
import { endDay } from './evening.ts';
import { Ledger } from './ledger.ts';
import { recordLines } from './record_lines.ts';
import { drawSteps, type Step } from './steps.ts';
import { Terminal } from './terminal.ts';

export interface OperatorOptions {
  readonly seed: number;
  /** Replaces the steps of the seed. */
  readonly steps?: readonly Step[];
  readonly onLine?: (line: string) => void;
}

const SIZES: readonly FleetSize[] = [
  { managers: 1, workers: 2 },
  { managers: 1, workers: 2 },
  { managers: 1, workers: 3 },
  { managers: 3, workers: 1 },
];
const WRITE_MS = 150;
/** Every wait of the operator has a shorter limit of its own. */
const HISTORY_MS = 3_600_000;

/** Runs one history to its end or its first violation. Any other error is a defect of the simulator. */
export async function operate({ seed, steps: given, onLine }: OperatorOptions) {
  const simulation: Simulation = new Simulation({
    seed,
    life: true,
    probes: false,
    faults: [],
    size: SIZES[seed % SIZES.length] ?? { managers: 1, workers: 2 },
    observer: {
      onContainer: (task) => ledger.started(task),
      onManager: (host, manager) => {
        day.backups.serve(manager);
        manager.parts.store.watch((event) => {
          if (event.kind === 'commit') {
            ledger.follow(event.commit);
            for (const line of onLine && manager.leads ? recordLines(event.commit) : []) {
              onLine?.(`${world.now.toFixed(2).padStart(10)} ${host.name.padEnd(10)} record: ${line}`);
            }
          }
        });
      },
    },
    ...(onLine && { onLine }),
  });
  const { world } = simulation;
  const ledger = new Ledger(simulation);
  const terminal = new Terminal(simulation, ledger);
  const day = new Day(terminal, drawApplications(world.random('applications')));
  const steps = given ?? drawSteps(world.random('steps'));
  let restMs = 0;
  const work = async () => {
    await day.begin();
    for (const step of steps) {
      await day.take(step);
    }
    const begin = world.now;
    await endDay(day);
    restMs = Math.round(world.now - begin);
  };
  const violation = await playOut(simulation, { everyMs: WRITE_MS, tick: () => ledger.write() }, work);
  const stats = {
    events: world.events,
    virtualMs: Math.round(world.now),
    restMs,
    ...terminal.counts,
    ...ledger.counts,
    ...day.counts,
  };
  return { seed, fingerprint: world.fingerprint, steps, violation, stats };
}

/** What the servers do all the time. */
interface Beat {
  readonly everyMs: number;
  readonly tick: () => void;
}

/** Starts the cluster, and runs the operator's work to its end or the first violation. */
export function playOut(
  simulation: Simulation,
  beat: Beat,
  work: () => Promise<void>,
): Promise<Violation | undefined> {
  return run(simulation, beat, work).then(
    () => undefined,
    (error: unknown) => (error instanceof Violation ? error : Promise.reject(error)),
  );
}

async function run(
  simulation: Simulation,
  { everyMs, tick }: Beat,
  work: () => Promise<void>,
): Promise<void> {
  const { world, fleet } = simulation;
  await simulation.comeUp();
  for (const { plainContainers } of fleet.hosts) {
    plainContainers.stopped = true;
  }
  simulation.poll(everyMs, () => {
    tick();
    return false;
  });
  let isOver = false;
  const end = () => {
    isOver = true;
  };
  const worked = work();
  worked.then(end, end);
  await world.run(HISTORY_MS, () => isOver);
  if (!isOver) {
    throw new Violation('bounded', 'a command of the operator never ends');
  }
  await worked;
}
