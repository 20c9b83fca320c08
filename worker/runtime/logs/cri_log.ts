// Parses the log that conmon writes. Each line of the file is a piece of output: `<RFC 3339 time> <stream> <F|P> <text>`. P
// marks a piece whose line continues. conmon does not end the last line of a run, so skeind writes a mark between two runs.
// Pure.
import { MAX_LOG_LINE_BYTES } from '../../../shared/protocol/logs.ts';

export interface LogLine {
  /** When the line began, in whole epoch milliseconds. */
  readonly timestamp: number;
  /** Nanoseconds after the millisecond. */
  readonly nanos: number;
  readonly stream: 'stdout' | 'stderr';
  /** Without the line feed. */
  readonly data: Uint8Array;
  /** More of this line follows. Lines over MAX_LOG_LINE_BYTES come in parts. */
  readonly isOpen?: true;
  /** The container ended without a line feed after it. */
  readonly isUnended?: true;
  /** Continues the last part of the same stream. */
  readonly continues?: true;
}

export interface LogPiece {
  readonly timestamp: number;
  readonly nanos: number;
  readonly stream: LogLine['stream'];
  readonly data: Buffer;
  readonly partial: boolean;
}

/** Stands between two runs of a container. Its first line feed ends a line that a killed conmon left unfinished. */
export const RUN_MARK = '\nend of run\n';

const RUN_MARK_LINE = Buffer.from(RUN_MARK.trim());
/** Makes the rest of a line unparsable, because no line of conmon begins so. */
const CUT_LINE = Buffer.from('-');
const NOTHING = Buffer.alloc(0);
const LINE_FEED = 0x0a;
const SPACE = 0x20;
/** A time with nanoseconds and zone, a stream and a tag take 44 bytes. */
const HEAD_MAX_BYTES = 64;
/** conmon writes pieces of 8 KiB. A longer line is damage, and is skipped. */
const FILE_LINE_MAX_BYTES = 1024 * 1024;

/** The fields before the text of a piece. */
type Head = Omit<LogPiece, 'data'>;

/** Parses a line of the file, without its line feed. Undefined if conmon did not write it. */
export function parseLogLine(line: Buffer): LogPiece | undefined {
  const end = endOfHead(line);
  const head = end < 0 ? undefined : parseHead(line.toString('latin1', 0, end));
  return head && { ...head, data: line.subarray(end + 1) };
}

/**
 * The stream whose line continues after the piece that holds the byte `at`. Undefined if that piece ends its line.
 * @param bytes a part of a file, with room for a whole piece on either side of `at`
 */
export function unfinishedStream(bytes: Buffer, at: number): LogLine['stream'] | undefined {
  const piece = parseLogLine(bytes.subarray(at === 0 ? 0 : bytes.lastIndexOf(LINE_FEED, at - 1) + 1));
  return piece?.partial === true ? piece.stream : undefined;
}

/** The place of the third space. -1 if there is none in the first bytes. */
function endOfHead(line: Buffer): number {
  const first = line.indexOf(SPACE);
  const second = first < 0 ? -1 : line.indexOf(SPACE, first + 1);
  const third = second < 0 ? -1 : line.indexOf(SPACE, second + 1);
  return third > HEAD_MAX_BYTES ? -1 : third;
}

function parseHead(text: string): Head | undefined {
  const [time = '', stream, tag] = text.split(' ');
  const moment = parseTime(time);
  return moment === undefined || (stream !== 'stdout' && stream !== 'stderr') || (tag !== 'F' && tag !== 'P')
    ? undefined
    : { ...moment, stream, partial: tag === 'P' };
}

/** Returns milliseconds and nanoseconds apart, because a double cannot hold both. */
function parseTime(text: string): Pick<LogLine, 'timestamp' | 'nanos'> | undefined {
  const match = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/.exec(text);
  if (match === null) {
    return undefined;
  }
  const [, seconds = '', fraction = '', zone = ''] = match;
  const epoch = Date.parse(`${seconds}${zone}`);
  const nanos = Number(fraction.padEnd(9, '0'));
  return Number.isNaN(epoch) ? undefined : { timestamp: epoch + Math.floor(nanos / 1e6), nanos: nanos % 1e6 };
}

/** RFC 3339 in UTC, with nine digits after the second. */
export function formatTime({ timestamp, nanos }: Pick<LogLine, 'timestamp' | 'nanos'>): string {
  return `${new Date(timestamp).toISOString().slice(0, -1)}${String(nanos).padStart(6, '0')}Z`;
}

/** Turns the bytes of a container's log into lines. The bytes come file by file, in chunks of any size. */
export class LogParser {
  private readonly joiner = new LineJoiner();
  private rest = NOTHING;
  private last: { readonly head: Head; readonly bytes: Buffer } | undefined;
  private headless: LogLine['stream'] | undefined;

  /**
   * Begins the next file. A line may continue there, a piece never does.
   * @param place.isWithinLine reading begins in the middle of the file, where the first line is not complete
   */
  nextFile(place: { readonly isWithinLine: boolean }): void {
    this.rest = place.isWithinLine ? CUT_LINE : NOTHING;
  }

  /** The next piece of this stream continues a line whose beginning is gone. If it only ends that line, it is left out. */
  skipEndOfLine(stream: LogLine['stream']): void {
    this.headless = stream;
  }

  /** Returns the lines that these bytes complete. */
  add(chunk: Buffer): readonly LogLine[] {
    const lines: LogLine[] = [];
    const bytes = this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk]);
    let at = 0;
    for (let end = bytes.indexOf(LINE_FEED); end >= 0; end = bytes.indexOf(LINE_FEED, at)) {
      const text = bytes.subarray(at, end);
      at = end + 1;
      const piece = this.pieceOf(text);
      if (piece !== undefined) {
        this.addPiece(piece, lines);
      } else if (RUN_MARK_LINE.equals(text)) {
        this.headless = undefined;
        lines.push(...this.joiner.end());
      }
    }
    // Copied, because the caller reads the next chunk into the same memory.
    this.rest = bytes.length - at > FILE_LINE_MAX_BYTES ? NOTHING : Buffer.from(bytes.subarray(at));
    return lines;
  }

  private addPiece(piece: LogPiece, lines: LogLine[]): void {
    if (piece.stream === this.headless) {
      this.headless = undefined;
      if (!piece.partial) {
        return;
      }
    }
    this.joiner.add(piece, lines);
  }

  /** Parses a head only if it differs from the last one. conmon gives all lines of one read the same head. */
  private pieceOf(line: Buffer): LogPiece | undefined {
    const { last } = this;
    const length = last?.bytes.length ?? 0;
    if (last !== undefined && length <= line.length && last.bytes.compare(line, 0, length) === 0) {
      return { ...last.head, data: line.subarray(length) };
    }
    const piece = parseLogLine(line);
    if (piece !== undefined) {
      const { data, ...head } = piece;
      this.last = { head, bytes: Buffer.from(line.subarray(0, line.length - data.length)) };
    }
    return piece;
  }

  /** True while a line has a part that was not returned yet. */
  get isWithin(): boolean {
    return this.joiner.isWithin;
  }

  /** True while the next piece of a stream would continue a line. */
  get hasOpenLine(): boolean {
    return this.joiner.hasOpenLine;
  }

  /**
   * The parts of unfinished lines that were not returned yet.
   * @param before only of lines that have not grown since this time, epoch ms
   */
  begun(before = Number.POSITIVE_INFINITY): readonly LogLine[] {
    return this.joiner.begun(before);
  }

  /** What was added but not returned yet, in the form of the file. A new parser that is given this goes on like this one. */
  held(): Buffer {
    return Buffer.concat([...this.joiner.held(), this.rest]);
  }

  /** Ends the log. Returns the lines that have no line feed. */
  end(): readonly LogLine[] {
    return this.joiner.end();
  }
}

interface OpenLine {
  readonly first: LogPiece;
  /** Many small ones if the program writes its line byte by byte. */
  readonly parts: Uint8Array[];
  bytes: number;
  /** Time of the newest piece, epoch ms. */
  grownAt: number;
  /** An earlier part was returned. */
  readonly isContinued: boolean;
}

/** Joins the pieces of each stream into lines. */
class LineJoiner {
  private readonly open = new Map<LogLine['stream'], OpenLine>();

  get isWithin(): boolean {
    return [...this.open.values()].some(({ bytes }) => bytes > 0);
  }

  get hasOpenLine(): boolean {
    return this.open.size > 0;
  }

  /** Appends the lines that the piece completes to `lines`. */
  add(piece: LogPiece, lines: LogLine[]): void {
    // Copied, because the line would keep the whole chunk in memory.
    const data = Buffer.from(piece.data);
    let line = this.open.get(piece.stream);
    if (line === undefined && !piece.partial) {
      const { timestamp, nanos, stream } = piece;
      lines.push({ timestamp, nanos, stream, data });
      return;
    }
    line ??= newLine(piece, false);
    if (line.bytes + data.length > MAX_LOG_LINE_BYTES) {
      lines.push(this.take(line));
      line = newLine(line.first, true);
    }
    line.parts.push(data);
    line.bytes += data.length;
    line.grownAt = piece.timestamp;
    if (piece.partial) {
      this.open.set(piece.stream, line);
    } else {
      this.open.delete(piece.stream);
      lines.push(lineOf(line));
    }
  }

  held(): readonly Uint8Array[] {
    return [...this.open.values()].flatMap(({ first, parts }) => [
      Buffer.from(`${formatTime(first)} ${first.stream} P `),
      ...parts,
      Buffer.of(LINE_FEED),
    ]);
  }

  begun(before: number): readonly LogLine[] {
    return [...this.open.values()]
      .filter(({ bytes, grownAt }) => bytes > 0 && grownAt <= before)
      .map((line) => this.take(line));
  }

  end(): readonly LogLine[] {
    const lines = [...this.open.values()].map((line): LogLine => ({ ...lineOf(line), isUnended: true }));
    this.open.clear();
    return lines;
  }

  /** Returns the part of the line that is there now. */
  private take(line: OpenLine): LogLine {
    this.open.set(line.first.stream, newLine(line.first, true));
    return { ...lineOf(line), isOpen: true };
  }
}

function newLine(first: LogPiece, isContinued: boolean): OpenLine {
  return { first, parts: [], bytes: 0, grownAt: first.timestamp, isContinued };
}

function lineOf({ first, parts, isContinued }: OpenLine): LogLine {
  const { timestamp, nanos, stream } = first;
  return { timestamp, nanos, stream, data: Buffer.concat(parts), ...(isContinued && { continues: true }) };
}
