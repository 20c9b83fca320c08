// Lists processes by the host's ps, with the options that the user chooses, as Docker does. Only processes of one container
// are shown.
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { childResult, type ChildResult } from '../../kernel/process/child_result.ts';
import { spawnProcess } from '../../kernel/process/spawn.ts';
import { runtimeMissing } from '../errors.ts';
import { findProgram } from './host_facts.ts';

const DEFAULT_OPTIONS = '-ef';
/** ps answers within a second also with 10,000 processes. */
const PS_LIMIT_MS = 20_000;
/** 30,000 processes with long command lines. */
const PS_OUTPUT_MAX_BYTES = 16 * 1024 * 1024;
const PS_ERROR_MAX_BYTES = 4096;

export interface ProcessList {
  readonly titles: readonly string[];
  /** For each process a text for each title. */
  readonly processes: readonly (readonly string[])[];
}

export async function listProcesses(
  { clock }: { readonly clock: Clock },
  options: string,
  pids: ReadonlySet<number>,
): Promise<ProcessList> {
  const words = psOptions(options);
  const file = await findProgram('ps');
  if (file === undefined) {
    throw runtimeMissing('ps', 'procps');
  }
  const run = (args: readonly string[]): Promise<ChildResult> =>
    childResult(
      spawnProcess({ file, args, env: environment(), readFrom: [1, 2] }),
      { clock, limitMs: PS_LIMIT_MS },
      { stdoutMaxBytes: PS_OUTPUT_MAX_BYTES, stderrMaxBytes: PS_ERROR_MAX_BYTES },
    );
  const chosen = await run([...words, `-q${[...pids].join(',')}`]);
  // Some options, such as `f`, do not go together with -q.
  const { code, stdout, stderr } = chosen.code === 0 ? chosen : await run(words);
  if (code !== 0) {
    throw psFailed(stderr.trim().split('\n')[0] || `exit code ${code}`);
  }
  return parseProcesses(stdout, pids);
}

/** @throws SkeinError `bad-ps-options` for a column that has the title PID and shows something else */
export function psOptions(options: string): readonly string[] {
  const words = (options.trim() || DEFAULT_OPTIONS).split(/\s+/);
  const renamed = /(?:^|[\s,])([^\s,=]*)=\s*(PID\S*)/.exec(words.join(' '));
  if (renamed !== null && renamed[1]?.replace(/^-?o/, '') !== 'pid') {
    throw new SkeinError(
      'invalid',
      'bad-ps-options',
      `specifying "${renamed[1]}=${renamed[2]}" is not allowed: the column PID tells which processes are the container's`,
    );
  }
  return words;
}

/**
 * Reads the table of ps, whose first line has the titles.
 * @throws SkeinError `ps-failed` if it has no column PID
 */
export function parseProcesses(output: string, pids: ReadonlySet<number>): ProcessList {
  const [titles = [], ...rows] = output
    .split('\n')
    .map(wordsOf)
    .filter((words) => words.length > 0);
  const column = titles.indexOf('PID');
  if (column === -1) {
    throw psFailed("Couldn't find PID field in ps output");
  }
  // A row without a process id is a thread of the process above it.
  let isShown = false;
  const processes = rows.filter((row) => {
    isShown = row[column] === '-' ? isShown : pids.has(Number(row[column]));
    return isShown;
  });
  const last = titles.length - 1;
  // The last column is the command line, which has blanks.
  return { titles, processes: processes.map((row) => [...row.slice(0, last), row.slice(last).join(' ')]) };
}

/** Only blanks of ASCII part the columns. */
function wordsOf(line: string): readonly string[] {
  return line.split(/[\t\f\r ]+/).filter((word) => word !== '');
}

function environment(): Readonly<Record<string, string>> {
  const { TZ } = process.env;
  return {
    PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
    LC_ALL: 'C.UTF-8',
    ...(TZ !== undefined && { TZ }),
  };
}

function psFailed(reason: string): SkeinError {
  return new SkeinError('internal', 'ps-failed', `ps: ${reason}`);
}
