// Times in filters, such as `until`: a duration before now (`10m`, `1h30m`), a date, or Unix seconds.
import { SkeinError } from '../../shared/errors.ts';
import { durationNs } from '../../shared/formats/duration.ts';

const DATE = /^\d{4}-\d{2}-\d{2}(?:T\d{2}:\d{2}(?::\d{2}(?:\.\d{1,9})?)?(?:Z|[+-]\d{2}:\d{2})?)?$/;

/** @returns epoch ms. A date without a zone is in this host's. @throws SkeinError `bad-time` */
export function parseTimeText(text: string, now: number): number {
  if (/^\d+(?:\.\d+)?$/.test(text)) {
    return Number(text) * 1000;
  }
  const agoNs = durationNs(text);
  if (agoNs !== undefined) {
    return now - agoNs / 1e6;
  }
  const date = DATE.test(text) ? Date.parse(text.includes('T') ? text : `${text}T00:00`) : Number.NaN;
  if (Number.isNaN(date)) {
    throw new SkeinError(
      'invalid',
      'bad-time',
      `invalid time '${text}': write a duration (10m), a date (2026-01-02T13:23:37Z) or Unix seconds`,
    );
  }
  return date;
}
