// Answers a query for a range from this manager's own files. The answer has a limited number of points and moments,
// however long the range is. It asks no leader.
import {
  HISTORY_SPAN_MS,
  type HistoryPoint,
  type HistoryQuery,
  type HistoryRange,
} from '../../../shared/api/history.ts';
import { inSlices, visited } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Store } from '../../store/api.ts';
import type { Archive } from './archive.ts';
import { badHistoryQuery, noHistory } from './errors.ts';
import { FoldedMoments } from './folded_moments.ts';
import { type Entry, type Figure, HOUR_MS, isFigure, readLines } from './lines.ts';
import { joined, SLOT_MS, startOfStep } from './points.ts';
import type { Recorder } from './recorder.ts';
import { type Subject, subjectOf } from './subject.ts';

const DEFAULT_SPAN_MS = 24 * HOUR_MS;
/** About one for every three pixels of a curve. */
const MAX_HISTORY_POINTS = 360;
/** A day has steps of 5 minutes, and a week of 30. The longest range fits with steps of an hour. */
const STEPS_MS = [1, 2, 6].map((slots) => slots * SLOT_MS);

export interface RangeDependencies {
  readonly clock: Clock;
  readonly store: Pick<Store, 'view'>;
  readonly archive: Pick<Archive, 'texts'>;
  readonly recorder: Pick<Recorder, 'flush' | 'openPoint'>;
}

type Steps = Pick<HistoryRange, 'Since' | 'Until' | 'Step'>;

/** @throws SkeinError `bad-history-query`, `no-history` */
export async function readRange(
  dependencies: RangeDependencies,
  query: HistoryQuery,
  signal: AbortSignal,
): Promise<HistoryRange> {
  const { clock, store, archive, recorder } = dependencies;
  const steps = stepsOf(query, clock.now());
  const subject = subjectOf(store.view, query);
  const isInRange = ({ Time }: Entry) => Time >= steps.Since && Time < steps.Until;
  const scan = async (of: 'figures' | 'moments', part: string, visit: (entry: Entry) => void) => {
    for await (const text of archive.texts(of, steps.Since, steps.Until)) {
      signal.throwIfAborted();
      await inSlices(clock, visited(readLines(text, part), visit));
    }
  };
  // Before the flush, because the slot may end while the files are read.
  const open = subject && recorder.openPoint(subject.series);
  await recorder.flush();

  const points = new Map<number, HistoryPoint>();
  if (subject !== undefined) {
    const add = (entry: Entry | undefined) => {
      if (entry !== undefined && isFigure(entry) && entry.Of === subject.series && isInRange(entry)) {
        addPoint(points, entry, steps.Step);
      }
    };
    await scan('figures', JSON.stringify(subject.series), add);
    add(open);
  }

  const moments = new FoldedMoments(steps.Step);
  await scan('moments', '', (entry) => {
    if (!isFigure(entry) && isInRange(entry) && (subject === undefined || subject.shows(entry))) {
      moments.add(entry);
    }
  });
  requireKnown(subject, points.size > 0);
  return { ...steps, Points: [...points.values()].sort((a, b) => a.Time - b.Time), ...moments.result() };
}

function stepsOf({ since, until }: HistoryQuery, now: number): Steps {
  const end = Math.min(until ?? now, now);
  if (since !== undefined && since > end) {
    throw badHistoryQuery('since is later than until, or than now: both take Unix seconds');
  }
  const begin = Math.max(since ?? end - DEFAULT_SPAN_MS, end - HISTORY_SPAN_MS);
  const Step = STEPS_MS.find((stepMs) => (end - begin) / stepMs <= MAX_HISTORY_POINTS - 1) ?? HOUR_MS;
  return { Since: startOfStep(begin, Step), Until: startOfStep(end, Step) + Step, Step };
}

function addPoint(points: Map<number, HistoryPoint>, { Of: _, ...point }: Figure, stepMs: number): void {
  const Time = startOfStep(point.Time, stepMs);
  points.set(Time, joined(points.get(Time), { ...point, Time }));
}

function requireKnown(subject: Subject | undefined, hasPoints: boolean): void {
  if (subject !== undefined && !subject.exists && !hasPoints) {
    throw noHistory(subject.noun, subject.name);
  }
}
