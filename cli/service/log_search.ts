// Prints a search of the cluster's logs. The lines come in order of time and with the names of their tasks.
import { type FoundLine, type LoggedTask, type LogRecord, linesOf } from '../../shared/api/log_search.ts';
import { ApiError } from '../client/client.ts';
import { jsonLines } from '../client/json_lines.ts';
import type { Service } from '../client/types.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_INTERRUPTED, messageOf } from '../errors.ts';
import { oneLine } from '../format/controls.ts';
import { writePaced } from '../paced_write.ts';
import { type LogFlags, rangeQuery } from './log_flags.ts';
import { prefixText } from './log_prefix.ts';
import { checkRequestFlags, RequestPrinter } from './request_log.ts';

const NOT_FOUND = 404;
const NOT_IMPLEMENTED = 501;
const LINE_FEED = Buffer.from('\n');

interface Subject {
  readonly stack?: string;
  readonly service: readonly string[];
}

/** True if the daemon knows neither the call nor the name, or if the cluster cannot search now. */
export function cannotSearch(error: unknown): error is ApiError {
  return error instanceof ApiError && (error.status === NOT_FOUND || error.status === NOT_IMPLEMENTED);
}

/**
 * @param services those that exist, for the width of their prefixes
 * @returns the exit code, or undefined if the caller should try Docker's own calls
 */
export async function printSearch(
  context: Context,
  subject: Subject,
  flags: LogFlags,
  services: readonly Service[],
): Promise<number | undefined> {
  const { api, stderr, now, interrupt } = context;
  checkRequestFlags(flags);
  const query = {
    ...subject,
    ...rangeQuery(flags, now()),
    grep: flags.grep,
    requests: flags.requests || undefined,
  };
  const printer = flags.requests ? new RequestPrinter(flags) : undefined;
  const signal = interrupt.signal();
  try {
    const body = await api.stream('GET', '/skein/logs', { query, signal, endless: true });
    for await (const record of jsonLines<LogRecord>(body)) {
      if (record.Error !== undefined) {
        throw new CliError(`error from daemon in stream: error reading the logs: ${record.Error}`);
      }
      if (record.Warning !== undefined) {
        stderr.write(`${oneLine(record.Warning)}\n`);
      }
      if (printer !== undefined) {
        await writePaced(context.stdout, Buffer.from(printer.take(linesOf(record))), signal);
        continue;
      }
      const heads = new Map(record.Tasks?.map((task) => [task, headOf(task, flags, services)]));
      for (const run of runsOf(linesOf(record))) {
        const parts = run.flatMap((line) => bytesOf(line, heads.get(line.Task) ?? '', flags));
        await writePaced(context[run[0]?.Stream ?? 'stdout'], Buffer.concat(parts), signal);
      }
    }
    context.stdout.write(printer?.end() ?? '');
    return 0;
  } catch (error) {
    if (signal.aborted) {
      return EXIT_INTERRUPTED;
    }
    if (cannotSearch(error) && flags.requests) {
      // Docker's calls have no access log. A daemon of an earlier release does not know the path.
      const isUnknownCall = error.message.includes('page not found');
      throw isUnknownCall ? new CliError('the access log needs skein 1.2.0: upgrade this manager') : error;
    }
    if (cannotSearch(error) && error.status === NOT_FOUND) {
      return undefined;
    }
    if (cannotSearch(error) && !flags.grep) {
      stderr.write(`Warning: only the tasks that exist are shown. ${error.message}\n`);
      return undefined;
    }
    throw error instanceof CliError
      ? error
      : new CliError(`the stream of logs ended: ${messageOf(error)}`, { cause: error });
  }
}

/** Neighbours on one stream, which take one write. */
function runsOf(lines: readonly FoundLine[]): readonly (readonly FoundLine[])[] {
  const runs: FoundLine[][] = [];
  for (const line of lines) {
    const run = runs.at(-1);
    if (run?.[0]?.Stream === line.Stream) {
      run.push(line);
    } else {
      runs.push([line]);
    }
  }
  return runs;
}

function bytesOf({ Time, Task, Text, Base64 }: FoundLine, head: string, flags: LogFlags): readonly Buffer[] {
  const before = flags.timestamps ? `${Time} ${head}` : head;
  if (flags.raw && Base64 !== undefined) {
    return [Buffer.from(before), Buffer.from(Base64, 'base64'), LINE_FEED];
  }
  // A terminal ends each line with a carriage return.
  const text = Task.Tty && !flags.raw ? Text.replace(/\r$/, '') : Text;
  return [Buffer.from(`${before}${text}\n`)];
}

/** What stands between a line's time and its text. */
function headOf(task: LoggedTask, flags: LogFlags, services: readonly Service[]): string {
  if (flags.raw) {
    const details = [
      `com.docker.swarm.node.id=${task.NodeID}`,
      `com.docker.swarm.service.id=${task.ServiceID}`,
      `com.docker.swarm.task.id=${task.ID}`,
      task.Details,
    ];
    return flags.details ? `${details.filter((one) => one !== '').join(',')} ` : '';
  }
  const prefix = prefixText(
    {
      service: flags['no-resolve'] ? task.ServiceID : task.ServiceName,
      slot: task.Slot > 0 ? String(task.Slot) : task.NodeID,
      taskId: task.ID,
      node: flags['no-resolve'] ? task.NodeID : task.NodeName,
    },
    services.find(({ Spec }) => Spec.Name === task.ServiceName),
    { noTaskIds: flags['no-task-ids'], noTrunc: flags['no-trunc'] },
  );
  return oneLine(flags.details ? `${prefix}${task.Details} ` : prefix);
}
