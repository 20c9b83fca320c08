// skein service promote: lets an update go past its canaries.
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { toggle } from '../flags/flag.ts';
import { waitForService } from '../progress/wait.ts';

export const command = defineCommand({
  usage: 'service promote [OPTIONS] SERVICE',
  summary: 'Update the tasks that wait behind a canary',
  examples: [['service promote web', 'the canary is good: update the rest']],
  flags: {
    detach: toggle('Exit immediately instead of waiting for the service to converge', 'd'),
    quiet: toggle('Suppress progress output', 'q'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [ref = ''] }) {
    const { api, stdout } = context;
    const service = await api.get<Service>(`/services/${encodeURIComponent(ref)}`);
    await api.post(`/skein/services/${service.ID}/promote`);
    stdout.write(`${ref}\n`);
    return flags.detach ? 0 : waitForService(context, service, { quiet: flags.quiet });
  },
});
