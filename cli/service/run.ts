// skein service run: a forced update of a job that never stops a run.
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { waitForService } from '../progress/wait.ts';
import { getJob } from './job.ts';

export const command = defineCommand({
  usage: 'service run [OPTIONS] SERVICE',
  summary: 'Run a job now',
  examples: [['service run backup', 'run it, and fail if it fails']],
  flags: {
    detach: toggle('Exit immediately instead of waiting for the job to end', 'd'),
    quiet: toggle('Suppress progress output', 'q'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [ref = ''] }) {
    const job = await getJob(context, ref, 'service update --force');
    const { Labels: labels, TaskTemplate: task } = job.Spec;
    const open = job.JobStatus?.Runs?.find((run) => run.State === 'running');
    if (open !== undefined && labels?.['skein.schedule.overlap'] !== 'allow') {
      throw new CliError(
        `run ${open.Iteration} has not ended: wait, or replace it with \`skein service update --force ${ref}\``,
      );
    }
    await context.api.post(`/services/${job.ID}/update`, {
      query: { version: job.Version.Index },
      body: { ...job.Spec, TaskTemplate: { ...task, ForceUpdate: (task.ForceUpdate ?? 0) + 1 } },
    });
    context.stdout.write(`${ref}\n`);
    return flags.detach ? 0 : waitForService(context, job, { quiet: flags.quiet });
  },
});
