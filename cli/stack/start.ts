// skein stack start
import { defineCommand } from '../command.ts';
import { REFUSED_BY_START } from './daily/compose_flags.ts';
import { beginSwitch, START_FLAGS, startServices } from './daily/switch.ts';

export const command = defineCommand({
  usage: 'stack start [OPTIONS] [STACK] [SERVICE...]',
  summary: 'Start stopped services',
  examples: [
    ['stack start', "start all services of this folder's project"],
    ['stack start web', 'start web, and the services that it depends on'],
  ],
  flags: { ...START_FLAGS, ...REFUSED_BY_START },
  args: { min: 0 },
  async run(context, call) {
    const { progress, choice } = await beginSwitch(context, call);
    await startServices(progress, choice, call.flags);
    return 0;
  },
});
