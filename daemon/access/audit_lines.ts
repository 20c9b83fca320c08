// Reads lines of the audit from JSON, and picks those that a question asks for. Pure.
import { matchesStack } from '../../shared/api/access.ts';
import { type AuditLine, OUTCOMES, WAYS_IN } from '../../shared/api/audit.ts';
import type { Fields } from '../../shared/json_fields.ts';

/** Managers send it to each other as it is. An empty text matches all. */
export interface AuditQuestion {
  /** In the form of a line's time. `Since` is included, and `Until` is not. */
  readonly Since: string;
  readonly Until: string;
  readonly Who: string;
  /** A pattern. */
  readonly Stack: string;
  readonly Refused: boolean;
  readonly Limit: number;
}

/** @throws SkeinError `bad-field` */
export function readAuditLine(json: Fields): AuditLine {
  return {
    Time: json.string('Time'),
    Manager: json.string('Manager'),
    Who: json.string('Who'),
    Via: json.word('Via', WAYS_IN),
    As: json.string('As'),
    Action: json.string('Action'),
    Object: json.string('Object'),
    Stack: json.string('Stack'),
    Outcome: json.word('Outcome', OUTCOMES),
    Detail: json.string('Detail'),
  };
}

export function answers(line: AuditLine, { Since, Until, Who, Stack, Refused }: AuditQuestion): boolean {
  return (
    line.Time >= Since &&
    (Until === '' || line.Time < Until) &&
    (Who === '' || line.Who === Who || line.As === Who) &&
    (Stack === '' || isOfStack(line, Stack)) &&
    (!Refused || line.Outcome === 'refused')
  );
}

/** Volumes and images are known only by their names, which begin with their stack's. */
function isOfStack(line: AuditLine, pattern: string): boolean {
  return line.Stack === ''
    ? line.Object.includes('_') && matchesStack(pattern.endsWith('*') ? pattern : `${pattern}_*`, line.Object)
    : matchesStack(pattern, line.Stack);
}

/** Oldest first. Lines of one moment keep their order. */
export function newestLines(lines: readonly AuditLine[], count: number): readonly AuditLine[] {
  const sorted = lines.toSorted(
    (one, other) => Number(one.Time > other.Time) - Number(one.Time < other.Time),
  );
  return sorted.slice(Math.max(0, sorted.length - count));
}
