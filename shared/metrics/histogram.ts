// Counts durations in buckets, and writes them as a histogram of Prometheus. Pure.
import { labelText } from './exposition.ts';

export class Histogram {
  /** Rising. Each is the longest duration of its bucket. */
  readonly boundsMs: readonly number[];
  /** The last one is for what exceeds all bounds. */
  readonly counts: number[];
  sumMs = 0;

  constructor(boundsMs: readonly number[]) {
    this.boundsMs = boundsMs;
    this.counts = new Array<number>(boundsMs.length + 1).fill(0);
  }

  add(ms: number): void {
    let at = 0;
    while (ms > (this.boundsMs[at] ?? Number.POSITIVE_INFINITY)) {
      at += 1;
    }
    this.counts[at] = (this.counts[at] ?? 0) + 1;
    this.sumMs += ms;
  }
}

/** In seconds. @param histograms by the value of the label */
export function histogramMetric(
  name: string,
  help: string,
  label: string,
  histograms: ReadonlyMap<string, Histogram>,
): string {
  const lines = [`# HELP ${name} ${help}`, `# TYPE ${name} histogram`];
  for (const [value, { boundsMs, counts, sumMs }] of histograms) {
    const labels = labelText({ [label]: value });
    let total = 0;
    for (const [at, count] of counts.entries()) {
      const boundMs = boundsMs[at];
      total += count;
      lines.push(
        `${name}_bucket{${labels},le="${boundMs === undefined ? '+Inf' : boundMs / 1000}"} ${total}`,
      );
    }
    lines.push(`${name}_sum{${labels}} ${sumMs / 1000}`, `${name}_count{${labels}} ${total}`);
  }
  return `${lines.join('\n')}\n`;
}
