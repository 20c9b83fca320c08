// Finds a number in Prometheus's text format, or in OpenMetrics. The text comes from a container, so it may be anything. Pure.
import { type MetricQuery, parseSeries } from '../../shared/autoscale/metric_query.ts';

/** Real series are far shorter. */
const LINE_MAX_LENGTH = 16 * 1024;
/** Lines with the metric's name. Reading so many takes the daemon some 20 ms. */
const LINES_MAX = 10_000;

/** The sum of all series that match, or the highest for `max`. Undefined if there is none, or if there are too many. */
export function metricValue(text: string, query: MetricQuery): number | undefined {
  let result: number | undefined;
  let lines = 0;
  // The name has no character that means something in a pattern.
  for (const [line] of text.matchAll(new RegExp(`^[ \\t\\uFEFF]*${query.name}[ \\t{][^\\r\\n]*`, 'gm'))) {
    lines += 1;
    if (lines > LINES_MAX) {
      return undefined;
    }
    const value = line.length > LINE_MAX_LENGTH ? Number.NaN : lineValue(line.trim(), query);
    if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) {
      result = query.kind === 'max' ? Math.max(result ?? value, value) : (result ?? 0) + value;
    }
  }
  return result === undefined ? undefined : Math.max(0, result);
}

/** NaN for a line that does not match. A time or an exemplar may follow the value. */
function lineValue(line: string, { labels }: MetricQuery): number {
  const series = parseSeries(line);
  const isMatch = series !== undefined && labels.every((label) => series.labels.includes(label));
  return isMatch ? Number(/^\S+/.exec(series.rest)?.[0]) : Number.NaN;
}
