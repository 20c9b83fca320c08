// Prints logs by Docker's own calls, which show only the tasks that exist. It serves where the cluster cannot search its logs.
import type { Service } from '../client/types.ts';
import type { Context, Output } from '../context.ts';
import { CliError, EXIT_INTERRUPTED, messageOf } from '../errors.ts';
import { oneLine } from '../format/controls.ts';
import { writePaced } from '../paced_write.ts';
import { demultiplex, terminalLines } from './frames.ts';
import { type LogFlags, rangeQuery } from './log_flags.ts';
import { LogPrefix, splitDetails } from './log_prefix.ts';

/** Begins each line if the daemon is asked for timestamps. */
const TIME = /^\d{4}-\d\d-\d\dT[\d:.]+Z /;
const TIME_LENGTH = 31;

export interface LogLine {
  /** In UTC with nine decimals, so the order of the texts is that of the times. */
  readonly time: string;
  readonly out: Output;
  readonly data: Buffer;
}

interface Collector {
  readonly onOpen: () => void;
  /** Gets each line in place of its output. */
  readonly take: (line: LogLine) => Promise<void>;
}

/** @returns the exit code */
export async function printLogs(
  { api, stdout, stderr, now, interrupt }: Context,
  target: Target,
  flags: LogFlags,
  collector?: Collector,
): Promise<number> {
  if (flags.grep) {
    throw new CliError('--grep needs a newer release on the manager that you ask: upgrade it');
  }
  const range = rangeQuery(flags, now());
  const signal = interrupt.signal();
  try {
    const body = await api.stream('GET', `${target.path}/logs`, {
      query: {
        stdout: true,
        stderr: true,
        timestamps: flags.timestamps || collector !== undefined,
        details: !flags.raw || flags.details,
        ...range,
      },
      signal,
      endless: true,
    });
    collector?.onOpen();
    if (target.tty && collector === undefined) {
      for await (const chunk of body) {
        await writePaced(stdout, chunk, signal);
      }
      return 0;
    }
    const options = {
      noResolve: flags['no-resolve'],
      noTaskIds: flags['no-task-ids'],
      noTrunc: flags['no-trunc'],
    };
    const prefix = new LogPrefix(api, options, target.service);
    for await (const { stream, data: sent } of target.tty ? terminalLines(body) : demultiplex(body)) {
      const out: Output = stream === 'stderr' ? stderr : stdout;
      const time =
        collector === undefined ? '' : (TIME.exec(sent.toString('latin1', 0, TIME_LENGTH))?.[0] ?? '');
      const line = flags.timestamps ? sent : sent.subarray(time.length);
      const data = flags.raw ? line : await formatLine(line, prefix, flags);
      await (collector === undefined ? writePaced(out, data, signal) : collector.take({ time, out, data }));
    }
    return 0;
  } catch (error) {
    if (signal.aborted) {
      return EXIT_INTERRUPTED;
    }
    throw error instanceof CliError
      ? error
      : new CliError(`the stream of logs ended: ${messageOf(error)}`, { cause: error });
  }
}

export function serviceTarget(service: Service): Target {
  return {
    path: `/services/${service.ID}`,
    tty: service.Spec.TaskTemplate.ContainerSpec.TTY === true,
    service,
  };
}

export interface Target {
  readonly path: string;
  readonly tty: boolean;
  readonly service: Service | undefined;
}

/** The daemon's line is `[time ]details text`; shown are time, prefix, details if asked for, text. */
async function formatLine(
  data: Buffer,
  prefix: LogPrefix,
  flags: { readonly timestamps: boolean; readonly details: boolean },
): Promise<Buffer> {
  const line = data.toString('utf8');
  const cut = flags.timestamps ? line.indexOf(' ') + 1 : 0;
  const { details, text: message } = splitDetails(line.slice(cut));
  const shownDetails = flags.details ? `${details.rest} ` : '';
  return Buffer.from(oneLine(`${line.slice(0, cut)}${await prefix.of(details)}${shownDetails}`) + message);
}
