// skein service rollback: back to the spec before the last update.
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { toggle, unsigned } from '../flags/flag.ts';
import { waitForService } from '../progress/wait.ts';
import { DRY_RUN, dryRun } from './spec/dry_run_flag.ts';

export const command = defineCommand({
  usage: 'service rollback [OPTIONS] SERVICE',
  summary: "Revert changes to a service's configuration",
  examples: [
    ['service rollback web', 'go back to what ran before the last update'],
    ['service rollback --to 4 web', 'go back to version 4'],
  ],
  flags: {
    detach: toggle('Exit immediately instead of waiting for the service to converge', 'd'),
    'dry-run': DRY_RUN,
    quiet: toggle('Suppress progress output', 'q'),
    to: unsigned('Return to this version of `service history`'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [ref = ''] }) {
    const { api, stdout, stderr } = context;
    const service = await api.get<Service>(`/services/${encodeURIComponent(ref)}`);
    const call = {
      query: { version: service.Version.Index, rollback: String(flags.to ?? 'previous') },
      body: service.Spec,
    };
    if (flags['dry-run']) {
      return dryRun(context, service, call);
    }
    const answer = await api.post<{ readonly Warnings?: readonly string[] | null } | undefined>(
      `/services/${service.ID}/update`,
      call,
    );
    for (const warning of answer?.Warnings ?? []) {
      stderr.write(`${warning}\n`);
    }
    stdout.write(`${ref}\n`);
    return flags.detach
      ? 0
      : waitForService(context, service, { quiet: flags.quiet, rollbackAsked: flags.to === undefined });
  },
});
