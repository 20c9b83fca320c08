// The flags that `service logs` and `stack logs` share.
import { UsageError } from '../errors.ts';
import { text, toggle, type Values } from '../flags/flag.ts';
import { parseTime } from '../opts/time.ts';

export const LOG_FLAGS = {
  details: toggle('Show extra details provided to logs'),
  follow: toggle('Follow log output', 'f'),
  format: text('Print each request of --requests as "json"'),
  grep: text(
    'Show only lines that match this regular expression ("(?i)" first ignores case)',
    undefined,
    'pattern',
  ),
  'no-resolve': toggle('Do not map IDs to Names in output'),
  'no-task-ids': toggle('Do not include task IDs in output'),
  'no-trunc': toggle('Do not truncate output'),
  raw: toggle('Do not neatly format logs'),
  requests: toggle('Show the access log of the domains, from all entry nodes'),
  since: text('Show logs since a time (e.g. "2013-01-02T13:23:37Z"), or of the last "42m" or "3d"'),
  summary: toggle('With --requests: only count them, and show percentiles of their durations'),
  tail: text('Number of lines to show from the end of the logs (default "all")', 'n'),
  timestamps: toggle('Show timestamps', 't'),
  until: text('Show logs up to a time, written as for --since'),
};

export type LogFlags = Values<typeof LOG_FLAGS>;

/** The parameters that choose the lines by their place. @throws UsageError */
export function rangeQuery(flags: Pick<LogFlags, 'follow' | 'tail' | 'since' | 'until'>, nowMs: number) {
  const { follow, tail = 'all' } = flags;
  if (tail !== 'all' && !/^\d+$/.test(tail)) {
    throw new UsageError(`invalid --tail ${tail}: it takes a number of lines, or all`);
  }
  const since = flags.since === undefined ? undefined : parseTime(flags.since, nowMs);
  const until = flags.until === undefined ? undefined : parseTime(flags.until, nowMs);
  if (Number(until) > 0 && Number(since) > Number(until)) {
    throw new UsageError(`the range is empty: since ${flags.since} is later than until ${flags.until}`);
  }
  return { follow, tail, since, until };
}
