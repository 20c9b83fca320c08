// Writes Prometheus's text format, version 0.0.4. Labels are written once and shared by all metrics of an object,
// because a container has some thirty metrics with the same ten labels. Pure.
import type { Tally } from './tally.ts';

export const EXPOSITION_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** One line: the result of `labelText`, and the value. */
export type Series = readonly [labels: string, value: number];

/** Characters that a name may not have become `_`. Of names that are then equal, the last one counts. */
export function labelText(labels: Readonly<Record<string, string>>): string {
  const named = new Map(Object.entries(labels).map(([name, value]) => [name.replace(/\W/g, '_'), value]));
  return [...named]
    .map(([name, value]) => `${name}="${value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`)
    .join(',');
}

/** One metric. By Prometheus's convention a name that ends in `_total` is a counter. All others here are gauges. */
export function metric(name: string, help: string, values: number | readonly Series[]): string {
  const series: readonly Series[] = typeof values === 'number' ? [['', values]] : values;
  const lines = series.map(([labels, value]) =>
    labels === '' ? `${name} ${value}\n` : `${name}{${labels}} ${value}\n`,
  );
  return `# HELP ${name} ${help}\n# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}\n${lines.join('')}`;
}

/** One series for each value of one label. */
export function seriesBy(label: string, values: Readonly<Record<string, number>>): readonly Series[] {
  return Object.entries(values).map(([text, value]) => [labelText({ [label]: text }), value]);
}

/** @example tallyMetrics('skein_image_pull', 'Pulls', pulls) // skein_image_pulls_total, skein_image_pull_seconds_total … */
export function tallyMetrics(name: string, what: string, { running, done, failed, totalMs }: Tally): string {
  return [
    metric(`${name}s_total`, `${what} that have ended.`, seriesBy('result', { done, failed })),
    metric(`${name}_seconds_total`, `${what} took this long together.`, totalMs / 1000),
    metric(`${name}s_in_progress`, `${what} that have not ended yet.`, running),
  ].join('');
}
