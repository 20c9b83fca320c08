// skein stack stop
import { defineCommand } from '../command.ts';
import { REFUSED_BY_STOP } from './daily/compose_flags.ts';
import { beginSwitch, SWITCH_FLAGS, stopServices } from './daily/switch.ts';

export const command = defineCommand({
  usage: 'stack stop [OPTIONS] [STACK] [SERVICE...]',
  summary: 'Stop services, and keep their data, domains and replica counts',
  examples: [
    ['stack stop', "stop all services of this folder's project"],
    ['stack stop shop worker', 'stop one service of the stack shop'],
  ],
  flags: { ...SWITCH_FLAGS, ...REFUSED_BY_STOP },
  args: { min: 0 },
  async run(context, call) {
    const { progress, choice } = await beginSwitch(context, call);
    for (const { Spec } of choice.chosen.filter(({ UpdateStatus }) =>
      UpdateStatus?.State?.endsWith('paused'),
    )) {
      context.stderr.write(
        `The update of ${Spec.Name} is paused. A start may give all replicas the new version.\n`,
      );
    }
    await stopServices(progress, choice);
    return 0;
  },
});
