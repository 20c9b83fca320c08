// Merges streams of log lines by their time. It holds one batch of each open stream, and reads no faster than its reader.
// The lines of one stream keep their order, also if its clock went back.

interface Timed {
  /** Compared as text. */
  readonly Time: string;
}

export interface TimedSource<Line> {
  /** No line is earlier. The source stays closed until then, so thousands of short tasks are not open at once. */
  readonly from: string;
  readonly open: () => AsyncIterable<readonly Line[]>;
}

interface Cursor<Line> {
  readonly batches: AsyncIterator<readonly Line[]>;
  lines: readonly Line[];
  at: number;
}

/** An empty batch of a source is passed on, as a sign of life. */
export async function* mergeByTime<Line extends Timed>(
  sources: readonly TimedSource<Line>[],
): AsyncGenerator<readonly Line[], void, undefined> {
  const closed = sources.toSorted((a, b) => Number(a.from > b.from) - Number(a.from < b.from)).reverse();
  const open = new Set<Cursor<Line>>();
  try {
    while (open.size + closed.length > 0) {
      for (const cursor of open) {
        while (cursor.at === cursor.lines.length && open.has(cursor)) {
          const next = await cursor.batches.next();
          if (next.done === true) {
            open.delete(cursor);
          } else if (next.value.length === 0) {
            yield [];
          } else {
            cursor.lines = next.value;
            cursor.at = 0;
          }
        }
      }
      const ready = takeReady(open, closed.at(-1)?.from);
      const source = ready.length === 0 ? closed.pop() : undefined;
      if (source === undefined) {
        yield ready;
      } else {
        open.add({ batches: source.open()[Symbol.asyncIterator](), lines: [], at: 0 });
      }
    }
  } finally {
    await Promise.all([...open].map(({ batches }) => batches.return?.()));
  }
}

/** Takes lines until a cursor is empty, or until the next closed source may have an earlier one. */
function takeReady<Line extends Timed>(
  open: ReadonlySet<Cursor<Line>>,
  before: string | undefined,
): readonly Line[] {
  const ready: Line[] = [];
  for (;;) {
    let first: { readonly cursor: Cursor<Line>; readonly line: Line } | undefined;
    for (const cursor of open) {
      const line = cursor.lines[cursor.at];
      if (line === undefined) {
        return ready;
      }
      if (first === undefined || line.Time < first.line.Time) {
        first = { cursor, line };
      }
    }
    if (first === undefined || (before !== undefined && first.line.Time >= before)) {
      return ready;
    }
    ready.push(first.line);
    first.cursor.at += 1;
  }
}
