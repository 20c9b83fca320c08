// The range of time and the pattern that a reader of logs has typed, as a query and as flags of the command. Pure.

export interface LogRange {
  /** As for `--since`. Empty for no bound. */
  readonly since: string;
  readonly until: string;
  readonly grep: string;
}

export const WHOLE_RANGE: LogRange = { since: '', until: '', grep: '' };

interface Subject {
  readonly of: 'service' | 'stack';
  readonly name: string;
  readonly serviceIds: readonly string[];
}

export function logQuery({ of, name, serviceIds }: Subject, range: LogRange): string {
  return new URLSearchParams([
    [of === 'stack' ? 'stack' : 'name', name],
    ...serviceIds.map((id) => ['service', id]),
    ...given(range),
  ]).toString();
}

export function rangeFlags(range: LogRange): string {
  return given(range)
    .map(
      ([name, value]) =>
        `--${name} ${/^[\w:.-]+$/.test(value) ? value : `'${value.replaceAll("'", "'\\''")}'`}`,
    )
    .join(' ');
}

function given({ since, until, grep }: LogRange): [string, string][] {
  const values = { since: withZone(since.trim()), until: withZone(until.trim()), grep };
  return Object.entries(values).filter(([, value]) => value !== '');
}

/** A date means the reader's local time, which may not be that of the page's server. */
function withZone(text: string): string {
  const [, day, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?))?$/.exec(text) ?? [];
  const date = new Date(`${day}T${time}`);
  return day === undefined || Number.isNaN(date.getTime()) ? text : date.toISOString();
}
