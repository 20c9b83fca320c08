// Turns the figures of one moment into points, and sums points up to longer ones. Pure.
import type { HistoryPoint, Level } from '../../../shared/api/history.ts';
import { FIGURES_PERIOD_MS, type NodeFigures, type Use } from '../../../shared/model/figures.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ReadView } from '../../store/api.ts';
import type { Figure } from './lines.ts';

/** The time that one line on disk sums up. */
export const SLOT_MS = 300_000;
/** Each divides a slot, so that all managers sample at the same times and share the leader's rounds. */
const PERIODS_MS = [1, 2, 3, 6, 15].map((rounds) => rounds * FIGURES_PERIOD_MS);
/** A larger cluster is sampled less often, so that its leader has no more to do. */
const NODES_PER_SECOND = 1;
/** So many tasks cost the leader as much as one node. */
const TASKS_PER_NODE = 100;

export function samplePeriodMs(view: Pick<ReadView, 'count'>): number {
  const nodes = view.count('node') + Math.floor(view.count('task') / TASKS_PER_NODE);
  return PERIODS_MS.find((periodMs) => periodMs >= (1000 * nodes) / NODES_PER_SECOND) ?? SLOT_MS;
}

export function startOfStep(time: number, stepMs: number): number {
  return Math.floor(time / stepMs) * stepMs;
}

/** By its name, so that a service that is made again keeps its curve. */
export const serviceSeries = (name: string) => `service/${name}`;
/** By its id, because nodes may share a name. */
export const nodeSeries = (id: Id) => `node/${id}`;

/** A service that runs nothing uses nothing. One that runs only on nodes without a report gets no point. */
export function* pointsOf(view: ReadView, nodes: readonly NodeFigures[], Time: number): Generator<Figure> {
  const uses = new Map<Id, Use>();
  for (const { nodeId, machine, tasks } of nodes) {
    yield {
      Time,
      Of: nodeSeries(nodeId),
      Samples: 1,
      NanoCPUs: { ...steady(machine.nanoCpus), Total: machine.totalNanoCpus },
      MemoryBytes: { ...steady(machine.memoryBytes), Total: machine.totalMemoryBytes },
      DiskBytes: { ...steady(machine.diskBytes), Total: machine.totalDiskBytes },
    };
    for (const { serviceId, nanoCpus, memoryBytes } of tasks) {
      const sum = uses.get(serviceId) ?? NO_USE;
      uses.set(serviceId, { nanoCpus: sum.nanoCpus + nanoCpus, memoryBytes: sum.memoryBytes + memoryBytes });
    }
  }
  for (const { id, spec } of view.all('service')) {
    const use = uses.get(id) ?? (view.taskCounts(id).running === 0 ? NO_USE : undefined);
    if (use !== undefined) {
      yield {
        Time,
        Of: serviceSeries(spec.name),
        Samples: 1,
        NanoCPUs: steady(use.nanoCpus),
        MemoryBytes: steady(use.memoryBytes),
      };
    }
  }
}

const NO_USE: Use = { nanoCpus: 0, memoryBytes: 0 };

function steady(amount: number): Level {
  return { Mean: amount, Peak: amount };
}

/** One point for the samples of both. All else is of the later one. */
export function joined<Point extends HistoryPoint>(earlier: HistoryPoint | undefined, later: Point): Point {
  if (earlier === undefined) {
    return later;
  }
  const Samples = earlier.Samples + later.Samples;
  const level = (first: Level, second: Level): Level => ({
    ...second,
    Mean: Math.round((first.Mean * earlier.Samples + second.Mean * later.Samples) / Samples),
    Peak: Math.max(first.Peak, second.Peak),
  });
  return {
    ...later,
    Samples,
    NanoCPUs: level(earlier.NanoCPUs, later.NanoCPUs),
    MemoryBytes: level(earlier.MemoryBytes, later.MemoryBytes),
    ...(earlier.DiskBytes && later.DiskBytes && { DiskBytes: level(earlier.DiskBytes, later.DiskBytes) }),
  };
}
