// skein service runs
import type { JobRun } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { formatDuration } from '../flags/duration.ts';
import { text } from '../flags/flag.ts';
import { printList, type RowFields } from '../format/list.ts';
import { localTime, truncateText } from '../../shared/formats/units.ts';
import { getJob } from './job.ts';

const HEADERS = {
  Run: 'RUN',
  Started: 'STARTED',
  Took: 'TOOK',
  Cause: 'CAUSE',
  State: 'STATE',
  ExitCode: 'EXIT',
  Error: 'ERROR',
};
const COLUMNS = { headers: HEADERS, table: Object.keys(HEADERS), quiet: 'Run' };
const ERROR_WIDTH = 30;

export const command = defineCommand({
  usage: 'service runs [OPTIONS] SERVICE',
  summary: 'List the runs of a job',
  examples: [['service runs backup', 'show when it ran, how it ended, and when it runs next']],
  flags: { format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE') },
  args: { min: 1, max: 1 },
  async run(context, { flags: { format }, args: [ref = ''] }) {
    const { JobStatus: job, ScheduleStatus: schedule } = await getJob(context, ref, 'service ps');
    const rows = (job?.Runs ?? []).map((run) => runRow(run, format === undefined));
    printList(context.stdout, COLUMNS, { format, quiet: false }, rows);
    const notes = [
      ['next run', schedule?.NextAt],
      ['last skipped, because a run had not ended', schedule?.SkippedAt],
      ['last missed, because no manager led', schedule?.MissedAt],
    ];
    for (const [what, time] of format === undefined ? notes : []) {
      if (time !== undefined) {
        context.stdout.write(`${what}: ${localTime(time)}\n`);
      }
    }
    return 0;
  },
});

function runRow(run: JobRun, isShort: boolean): RowFields {
  const { StartedAt: start, EndedAt: end, Err: error = '' } = run;
  return {
    Run: run.Iteration,
    Started: localTime(start),
    Took:
      end === undefined ? '' : formatDuration(Math.round((Date.parse(end) - Date.parse(start)) / 100) * 1e8),
    Cause: run.Cause,
    State: run.State,
    ExitCode: String(run.ExitCode ?? ''),
    Error: isShort && error !== '' ? JSON.stringify(truncateText(error, ERROR_WIDTH)) : error,
  };
}
