// The answer of `GET /skein/logs`: lines of JSON, each a `LogRecord`. A node answers its manager in the same form. Pure.

export interface LoggedTask {
  readonly ID: string;
  readonly ServiceID: string;
  readonly ServiceName: string;
  /** 0 in a global service. */
  readonly Slot: number;
  /** The manager fills in both. */
  readonly NodeID: string;
  readonly NodeName: string;
  readonly Tty: boolean;
  /** What the log driver's options choose: `key=value,…`, escaped as in a URL. */
  readonly Details: string;
}

export interface FoundLine {
  /** In UTC with nine decimals, so the order of the texts is that of the times. */
  readonly Time: string;
  readonly Task: LoggedTask;
  readonly Stream: 'stdout' | 'stderr';
  /** Without the line feed. */
  readonly Text: string;
  /** The exact bytes, if `Text` has a replacement character. */
  readonly Base64?: string;
  /** Only from a node, for a reader that follows: the task is still writing this line. */
  readonly IsOpen?: true;
}

export interface LogRecord {
  /** The tasks of this record's lines. */
  readonly Tasks?: readonly LoggedTask[];
  /** `Task` is a position in `Tasks`. */
  readonly Lines?: readonly (Omit<FoundLine, 'Task'> & { readonly Task: number })[];
  /** Says which lines are missing, and why. */
  readonly Warning?: string;
  /** All lines from before the request were sent. */
  readonly CaughtUp?: true;
  /** Why the answer ends early. */
  readonly Error?: string;
}

/** A record ends after so many characters of text. */
const RECORD_CHARACTERS = 128 * 1024;
/** What a line and its task take besides their texts. */
const LINE_CHARACTERS = 100;

export function* recordsOf(lines: readonly FoundLine[]): Generator<LogRecord, void, undefined> {
  let begin = 0;
  let characters = 0;
  for (const [index, { Text, Task }] of lines.entries()) {
    characters += Text.length + Task.Details.length + LINE_CHARACTERS;
    if (characters >= RECORD_CHARACTERS || index === lines.length - 1) {
      yield recordOf(lines.slice(begin, index + 1));
      begin = index + 1;
      characters = 0;
    }
  }
}

function recordOf(lines: readonly FoundLine[]): LogRecord {
  const tasks = [...new Set(lines.map(({ Task }) => Task))];
  return { Tasks: tasks, Lines: lines.map((line) => ({ ...line, Task: tasks.indexOf(line.Task) })) };
}

export function linesOf({ Tasks = [], Lines = [] }: LogRecord): readonly FoundLine[] {
  return Lines.map((line) => {
    const task = Tasks[line.Task];
    if (task === undefined) {
      throw new Error('a log line names no task');
    }
    return { ...line, Task: task };
  });
}
