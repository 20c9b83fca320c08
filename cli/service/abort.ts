// skein service abort: a rollback that never undoes a completed update.
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { waitForService } from '../progress/wait.ts';

export const command = defineCommand({
  usage: 'service abort [OPTIONS] SERVICE',
  summary: 'Take back an update that has not completed',
  examples: [['service abort web', 'the canary is bad: replace it with the version before']],
  flags: {
    detach: toggle('Exit immediately instead of waiting for the service to converge', 'd'),
    quiet: toggle('Suppress progress output', 'q'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [ref = ''] }) {
    const { api, stdout } = context;
    const service = await api.get<Service>(`/services/${encodeURIComponent(ref)}`);
    if (!['updating', 'paused'].includes(service.UpdateStatus?.State ?? '')) {
      throw new CliError(
        `${ref} is not being updated: \`skein service rollback ${ref}\` undoes its last update`,
      );
    }
    await api.post(`/services/${service.ID}/update`, {
      query: { version: service.Version.Index, rollback: 'previous' },
      body: service.Spec,
    });
    stdout.write(`${ref}\n`);
    return flags.detach ? 0 : waitForService(context, service, { quiet: flags.quiet, rollbackAsked: true });
  },
});
