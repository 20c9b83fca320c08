// Searches this node's access logs of some services, as `node_search.ts` does for their tasks. For a reader that follows,
// the answer goes on after `CaughtUp` with each new line.
import { type LoggedTask, type LogRecord, recordsOf } from '../../shared/api/log_search.ts';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { AsyncQueue } from '../../shared/async/queue.ts';
import type { Clock } from '../../shared/clock.ts';
import { linePattern } from '../../shared/logging/line_pattern.ts';
import type { Id } from '../../shared/model/meta.ts';
import { closeAll } from '../runtime/logs/log_segments.ts';
import type { KeptLogs } from './kept_logs.ts';
import { LineScanner } from './line_scanner.ts';
import { lossText } from './lost_requests.ts';
import {
  type Candidate,
  foundRecords,
  isNamed,
  type LogQuery,
  loggedTask,
  type SearchHead,
  SIGN_OF_LIFE_MS,
} from './node_search.ts';
import type { RequestFiles, RequestSnapshot } from './request_files.ts';
import type { KeptTask } from './task_folder.ts';
import type { TaskLabel } from './task_label.ts';
import { type LineSearch, wantedLines } from './task_lines.ts';

/** A reader that is further behind misses lines, and is told. */
const MAX_BEHIND_BYTES = 16 * 1024 * 1024;

export interface RequestSearchDependencies {
  readonly clock: Clock;
  readonly kept: Pick<KeptLogs, 'list' | 'open'>;
  readonly requests: Pick<RequestFiles, 'snapshot' | 'labelOf' | 'lost'>;
}

export async function* searchRequests(
  { clock, kept, requests }: RequestSearchDependencies,
  query: LogQuery,
  signal: AbortSignal,
): AsyncGenerator<SearchHead | LogRecord, void, undefined> {
  const isWanted = (label: TaskLabel) => label.isRequests === true && isNamed('', label, query);
  const over = new ChildAbort(signal);
  const news = new NewLines();
  const listener = (id: Id, text: string) => {
    const label = requests.labelOf(id);
    if (label !== undefined && isWanted(label)) {
      news.add(loggedTask(id, label), text);
    }
  };
  const snapshot = await requests.snapshot(
    isWanted,
    query.follow ? { listener, signal: over.signal } : undefined,
  );
  try {
    const begunAt = clock.now();
    const older = keptBefore(await kept.list(), snapshot, isWanted);
    const candidates = candidatesOf(older, snapshot);
    yield { Services: [...new Set(candidates.map(({ task }) => task.ServiceName))], FollowAfter: begunAt };
    const search: Omit<LineSearch, 'onDamage'> = {
      clock,
      signal,
      kept: { list: async () => older, open: (id, sequence) => kept.open(id, sequence) },
      openContainerLog: async (id) => [snapshot.files.get(id)?.file].filter((file) => file !== undefined),
      since: query.since,
      until: query.until,
      pattern: linePattern(query.pattern),
      isFollowed: () => false,
    };
    const losses = requests.lost.since(query.since).filter(({ at }) => at <= (query.until || at));
    yield* query.tail === 0 ? [] : losses.map((loss) => ({ Warning: lossText(loss) }));
    yield* foundRecords(search, candidates, query.tail);
    if (query.follow) {
      yield { CaughtUp: true };
      yield* follow(search, news, requests.lost);
    }
  } finally {
    over.abort();
    await closeAll([...snapshot.files.values()].map(({ file }) => file));
  }
}

/** Without the files that began after the snapshot, because a reader that follows gets their lines as new ones. */
function keptBefore(
  kept: ReadonlyMap<Id, KeptTask>,
  { lastSequence }: RequestSnapshot,
  isWanted: (label: TaskLabel) => boolean,
): ReadonlyMap<Id, KeptTask> {
  const older = new Map<Id, KeptTask>();
  for (const [id, { label, files }] of kept) {
    if (label !== undefined && isWanted(label)) {
      older.set(id, { label, files: files.filter(({ sequence }) => sequence <= lastSequence) });
    }
  }
  return older;
}

function candidatesOf(older: ReadonlyMap<Id, KeptTask>, { files }: RequestSnapshot): readonly Candidate[] {
  const candidates = new Map<Id, Candidate>();
  for (const [id, { label, files: keptFiles }] of older) {
    if (label !== undefined) {
      candidates.set(id, { task: loggedTask(id, label), keptFiles });
    }
  }
  for (const [id, { label }] of files) {
    candidates.set(id, { task: loggedTask(id, label), keptFiles: undefined });
  }
  return [...candidates.values()];
}

/** The writes that a reader has not taken yet. */
class NewLines {
  /** An item without a task is a tick of the clock. */
  readonly queue = new AsyncQueue<{ readonly task?: LoggedTask; readonly text: string }>(MAX_BEHIND_BYTES);
  bytes = 0;
  skipped = 0;

  add(task: LoggedTask, text: string): void {
    if (this.bytes > MAX_BEHIND_BYTES) {
      this.skipped += text.split('\n').length - 1;
    } else {
      this.bytes += text.length;
      this.queue.push({ task, text });
    }
  }
}

async function* follow(
  search: Omit<LineSearch, 'onDamage'>,
  news: NewLines,
  lost: RequestFiles['lost'],
): AsyncGenerator<LogRecord, void, undefined> {
  const { clock, signal, pattern } = search;
  const tick = () => news.queue.push({ text: '' });
  let timer = clock.after(SIGN_OF_LIFE_MS, tick);
  let toldLost = lost.total;
  signal.throwIfAborted();
  signal.addEventListener('abort', () => news.queue.close(), { once: true });
  try {
    for await (const { task, text } of news.queue) {
      news.bytes -= text.length;
      if (task !== undefined) {
        const lines = new LineScanner(pattern.required).add(Buffer.from(text, 'latin1'));
        yield* recordsOf(await wantedLines(search, task, lines));
        continue;
      }
      timer = clock.after(SIGN_OF_LIFE_MS, tick);
      const { skipped } = news;
      const loss = lost.total > toldLost ? lost.since(0).at(-1) : undefined;
      const warnings = [
        ...(skipped > 0 ? [`it skipped ${skipped} requests, because the reader is too slow`] : []),
        ...(loss ? [lossText({ ...loss, count: lost.total - toldLost })] : []),
      ];
      news.skipped = 0;
      toldLost = lost.total;
      yield warnings.length === 0 ? {} : { Warning: warnings.join(', and ') };
    }
  } finally {
    timer.cancel();
  }
}
