// The last hour of a machine and of the containers that run on it. A container takes 3 KB. Pure.
import { FIGURES_PERIOD_MS, type MachineFigures, type Use } from '../../shared/model/figures.ts';

/** An hour. */
const SAMPLES_MAX = 3_600_000 / FIGURES_PERIOD_MS;

export interface NodeSample {
  readonly machine: MachineFigures;
  /** By the id that the runtime knows a container by. */
  readonly containers: ReadonlyMap<string, Use>;
}

/** Sample number N is at index N modulo SAMPLES_MAX. */
interface Ring {
  /** Number of the container's first sample. */
  readonly first: number;
  readonly nanoCpus: Float32Array;
  readonly memoryBytes: Float32Array;
}

export class History {
  private readonly machines: MachineFigures[] = [];
  private rings = new Map<string, Ring>();
  private count = 0;

  /** Forgets the containers that the sample lacks. */
  add({ machine, containers }: NodeSample): void {
    const rings = new Map<string, Ring>();
    for (const [id, use] of containers) {
      const ring = this.rings.get(id) ?? {
        first: this.count,
        nanoCpus: new Float32Array(SAMPLES_MAX),
        memoryBytes: new Float32Array(SAMPLES_MAX),
      };
      ring.nanoCpus[this.count % SAMPLES_MAX] = use.nanoCpus;
      ring.memoryBytes[this.count % SAMPLES_MAX] = use.memoryBytes;
      rings.set(id, ring);
    }
    this.rings = rings;
    this.count += 1;
    if (this.machines.push(machine) > SAMPLES_MAX) {
      this.machines.shift();
    }
  }

  /** Oldest first. */
  ofMachine(): readonly MachineFigures[] {
    return this.machines;
  }

  /** Oldest first. Empty for a container that does not run. */
  ofContainer(id: string): readonly (Use & { readonly at: number })[] {
    const ring = this.rings.get(id);
    return this.machines.flatMap(({ at }, index) => {
      const number = this.count - this.machines.length + index;
      const place = number % SAMPLES_MAX;
      return ring === undefined || number < ring.first
        ? []
        : [{ at, nanoCpus: ring.nanoCpus[place] ?? 0, memoryBytes: ring.memoryBytes[place] ?? 0 }];
    });
  }
}
