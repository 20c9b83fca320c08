// Reads a range of the history, and reads it again as time goes on.
import { useRef } from 'preact/hooks';
import { HISTORY_SPAN_MS, type HistoryRange } from '../../shared/api/history.ts';
import { useNow } from './clock.ts';
import { useAnswer } from './world.ts';

const DAY_MS = 24 * 3_600_000;
/** The history has one point in five minutes, and the last of them still grows. */
const REFRESH_MS = 60_000;

export interface Span {
  readonly name: string;
  readonly title: string;
  readonly ms: number;
}

export const SPANS: readonly Span[] = [
  { name: 'Day', title: 'Last day', ms: DAY_MS },
  { name: 'Week', title: 'Last week', ms: 7 * DAY_MS },
  { name: '14 days', title: 'Last 14 days', ms: HISTORY_SPAN_MS },
];

export interface Past {
  readonly span: Span;
  /** Absent until the first answer. */
  readonly range: HistoryRange | undefined;
  readonly trouble: string | undefined;
}

/**
 * Asks nothing without a span. A hidden tab keeps its last answer.
 * @param subject `service=ID`, `node=ID`, or empty for the whole cluster
 */
export function usePast(span: Span | undefined, subject: string): Past | undefined {
  const now = useNow(REFRESH_MS);
  const askedAt = useRef(now);
  if (!document.hidden && Math.abs(now - askedAt.current) >= REFRESH_MS / 2) {
    askedAt.current = now;
  }
  const path = span && `range?since=${Math.floor((askedAt.current - span.ms) / 1000)}&${subject}`;
  const { answer, trouble } = useAnswer<HistoryRange>(path, []);
  return span && { span, range: answer, trouble };
}
