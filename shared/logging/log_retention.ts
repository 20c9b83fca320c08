// How long and how much each node keeps of the logs of removed tasks. Two labels of the cluster say it. Pure.
import { bytesOf } from '../formats/amount_text.ts';
import { durationMs, UNITS_WITH_DAYS } from '../formats/duration.ts';
import type { LogRetention } from '../model/cluster.ts';
import type { Labels } from '../model/meta.ts';

const AGE_LABEL = 'skein.log-keep';
const SIZE_LABEL = 'skein.log-keep-size';

const DEFAULT_KEPT_MS = 14 * 24 * 3_600_000;
/** Logs shrink to about a tenth, so this holds some gigabytes of lines. */
const DEFAULT_KEPT_BYTES = 1024 * 1024 * 1024;
/** Less is a slip, such as `500` for `500m`. It would delete all logs. */
const MIN_KEPT_BYTES = 64 * 1024;
/** A hundred years. */
const MAX_KEPT_MS = 36_500 * 24 * 3_600_000;

export const DEFAULT_RETENTION: LogRetention = { maxAgeMs: DEFAULT_KEPT_MS, maxBytes: DEFAULT_KEPT_BYTES };

type Label = readonly [name: string, value: string];

export function retentionLabels(labels: Labels): readonly Label[] {
  return Object.entries(labels).filter(([name]) => name === AGE_LABEL || name === SIZE_LABEL);
}

/** Undefined without the labels. An earlier release may have stored a wrong value, which counts as the default. */
export function retentionOf(labels: Labels): LogRetention | undefined {
  return retentionLabels(labels).length === 0
    ? undefined
    : {
        maxAgeMs: ageOf(labels[AGE_LABEL]) ?? DEFAULT_KEPT_MS,
        maxBytes: sizeOf(labels[SIZE_LABEL]) ?? DEFAULT_KEPT_BYTES,
      };
}

export function retentionMistake([name, value]: Label): string | undefined {
  if (name === AGE_LABEL) {
    return ageOf(value) === undefined
      ? `invalid log-keep '${value}': write a time such as 14d or 36h, or 0 to keep no logs`
      : undefined;
  }
  return sizeOf(value) === undefined
    ? `invalid log-keep-size '${value}': write a size of at least 64k, such as 500m or 2g, or 0 to keep no logs`
    : undefined;
}

function ageOf(text = ''): number | undefined {
  const ms = durationMs(text, UNITS_WITH_DAYS);
  return ms !== undefined && ms <= MAX_KEPT_MS ? Math.ceil(ms) : undefined;
}

function sizeOf(text = ''): number | undefined {
  const bytes = bytesOf(text) ?? 0;
  return text === '0' || bytes >= MIN_KEPT_BYTES ? bytes : undefined;
}
