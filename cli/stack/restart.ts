// skein stack restart
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { REFUSED_BY_RESTART } from './daily/compose_flags.ts';
import { beginSwitch, restartServices, START_FLAGS, startServices } from './daily/switch.ts';
import { isJob, isScheduled, isStopped } from './model.ts';

export const command = defineCommand({
  usage: 'stack restart [OPTIONS] [STACK] [SERVICE...]',
  summary: 'Replace the tasks of services',
  examples: [
    ['stack restart web', "restart one service of this folder's project"],
    ['stack restart shop', 'restart all services of the stack shop, but run no job'],
  ],
  flags: { ...START_FLAGS, ...REFUSED_BY_RESTART },
  args: { min: 0 },
  async run(context, call) {
    const { progress, choice, isWhole } = await beginSwitch(context, call);
    // A migration or a nightly job runs again only if the user names it.
    const isReplaced = ({ Spec }: Service) =>
      isJob(Spec) || isScheduled(Spec) ? !isWhole : !isStopped(Spec);
    const stopped = choice.chosen.filter(({ Spec }) => isStopped(Spec));
    await startServices(progress, { ...choice, chosen: stopped }, call.flags);
    await restartServices(progress, { ...choice, chosen: choice.chosen.filter(isReplaced) }, call.flags);
    return 0;
  },
});
