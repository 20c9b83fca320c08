// Reads the wanted lines of one task, from its kept files and then from those of its container. It skips files outside the
// range of time, and holds one chunk at a time.
import type { FoundLine, LoggedTask } from '../../shared/api/log_search.ts';
import { Slice } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import type { LinePattern } from '../../shared/logging/line_pattern.ts';
import { formatTime, type LogLine } from '../runtime/logs/cri_log.ts';
import { isInRange } from '../runtime/logs/log_reader.ts';
import { closeAll, type LogFile, streamWithin } from '../runtime/logs/log_segments.ts';
import type { KeptLogs } from './kept_logs.ts';
import { LineScanner } from './line_scanner.ts';
import { logChunks } from './log_chunks.ts';
import type { TimeSpan } from './task_folder.ts';

/** The kernel stamps files with a coarse clock, so a line may be a little newer than its file. */
const FILE_TIME_SLACK_MS = 1_000;

export interface LineSearch {
  readonly clock: Clock;
  readonly kept: Pick<KeptLogs, 'list' | 'open'>;
  /** Opens the files of a task's container. None if it has no container. */
  readonly openContainerLog: (id: string) => Promise<readonly LogFile[]>;
  /** Epoch ms, 0 for no bound. */
  readonly since: number;
  readonly until: number;
  readonly pattern: LinePattern;
  /** True for a task whose unfinished line the reader will get by following it. */
  readonly isFollowed: (id: string) => boolean;
  readonly onDamage: (task: LoggedTask) => void;
  readonly signal: AbortSignal;
}

/** A file of the log. It has `live` while the container has it. */
interface Part {
  readonly sequence: number;
  readonly live?: LogFile;
}

type Batches = AsyncGenerator<readonly FoundLine[], void, undefined>;

export function overlaps({ firstAt, lastAt }: TimeSpan, { since, until }: LineSearch): boolean {
  return lastAt + FILE_TIME_SLACK_MS >= since && (until === 0 || firstAt <= until);
}

export async function* taskLines(search: LineSearch, task: LoggedTask): Batches {
  const live = await search.openContainerLog(task.ID);
  try {
    yield* linesIn(search, task, await partsOf(search, task, live));
  } finally {
    await closeAll(live);
  }
}

/**
 * Reads the newest file, and then twice as many, until it has enough lines. Meanwhile it yields empty batches.
 * @returns the last `count` lines
 */
export async function* lastLines(
  search: LineSearch,
  task: LoggedTask,
  count: number,
): AsyncGenerator<readonly FoundLine[], readonly FoundLine[], undefined> {
  const live = await search.openContainerLog(task.ID);
  try {
    const parts = await partsOf(search, task, live);
    for (let files = 1; ; files *= 2) {
      let last: FoundLine[] = [];
      for await (const lines of linesIn(search, task, parts.slice(-files))) {
        last.push(...lines);
        // Cut rarely, because each cut copies the array.
        last = last.length > 2 * (count + 1) ? last.slice(-count - 1) : last;
        yield [];
      }
      // One more, because the first line may have begun in an earlier file.
      if (last.length > count || files >= parts.length) {
        return last.slice(-count);
      }
    }
  } finally {
    await closeAll(live);
  }
}

/** The container's files are opened first. A file that it gives up meanwhile is then in both lists, and counts once. */
async function partsOf(
  search: LineSearch,
  task: LoggedTask,
  live: readonly LogFile[],
): Promise<readonly Part[]> {
  const { label, files = [] } = (await search.kept.list()).get(task.ID) ?? {};
  const parts = new Map<number, Part>();
  for (const { sequence } of files.filter((file) => overlaps(file, search))) {
    parts.set(sequence, { sequence });
  }
  for (const file of label?.isComplete === true ? [] : live) {
    const { mtimeMs } = await file.handle.stat();
    if (overlaps({ firstAt: 0, lastAt: mtimeMs }, search)) {
      parts.set(file.sequence, { sequence: file.sequence, live: file });
    }
  }
  return [...parts.values()].sort((a, b) => a.sequence - b.sequence);
}

async function* linesIn(search: LineSearch, task: LoggedTask, parts: readonly Part[]): Batches {
  const scanner = new LineScanner(search.pattern.required);
  let before: number | undefined;
  for (const { sequence, live } of parts) {
    if (before !== sequence - 1) {
      // No line continues across a gap.
      yield await wantedLines(search, task, scanner.parser.end());
      const within = live && (await streamWithin(live));
      if (within !== undefined && search.pattern.required === undefined) {
        scanner.parser.skipEndOfLine(within);
      }
    }
    before = sequence;
    const file = live ?? (await search.kept.open(task.ID, sequence));
    try {
      for await (const chunk of file ? logChunks(file, () => search.onDamage(task)) : []) {
        search.signal.throwIfAborted();
        yield await wantedLines(search, task, scanner.add(chunk));
      }
    } finally {
      if (live === undefined) {
        await file?.handle.close();
      }
    }
  }
  const unended = await wantedLines(search, task, scanner.parser.end());
  yield search.isFollowed(task.ID) ? unended.map((line) => ({ ...line, IsOpen: true })) : unended;
}

/** A slow pattern must not hold the thread, which also answers DNS and sends heartbeats. */
export async function wantedLines(
  search: Pick<LineSearch, 'clock' | 'since' | 'until' | 'pattern' | 'signal'>,
  task: LoggedTask,
  lines: readonly LogLine[],
): Promise<readonly FoundLine[]> {
  const slice = new Slice(search.clock);
  const found: FoundLine[] = [];
  for (const line of lines) {
    const match = isInRange(line, search) ? matchingLine(line, task, search.pattern) : undefined;
    if (match !== undefined) {
      found.push(match);
    }
    if (slice.isOver) {
      await slice.next();
      search.signal.throwIfAborted();
    }
  }
  // A line in pieces has the time of its first piece, so the other stream may have overtaken it.
  return found.sort((a, b) => Number(a.Time > b.Time) - Number(a.Time < b.Time));
}

/** Undefined unless the line matches. */
export function matchingLine(line: LogLine, task: LoggedTask, pattern: LinePattern): FoundLine | undefined {
  const bytes = Buffer.from(line.data.buffer, line.data.byteOffset, line.data.length);
  const text = bytes.toString();
  if (!pattern.matches(text)) {
    return undefined;
  }
  const found = { Time: formatTime(line), Task: task, Stream: line.stream, Text: text };
  return text.includes('\ufffd') ? { ...found, Base64: bytes.toString('base64') } : found;
}
