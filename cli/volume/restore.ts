// skein volume restore: brings data back from a backup. It never overwrites a file.
import { MOMENT_FLAGS, readMoment } from '../backup/flags.ts';
import { follow } from '../backup/follow.ts';
import { defineCommand } from '../command.ts';
import { text } from '../flags/flag.ts';

export const command = defineCommand({
  usage: 'volume restore [OPTIONS] VOLUME [VOLUME...]',
  summary: 'Bring data back from a backup',
  examples: [
    ['volume restore shop_data', 'its node is lost: go on from the last backup on another'],
    ['volume restore --at 24h --as old_data shop_data', "yesterday's files, beside the present ones"],
  ],
  flags: {
    ...MOMENT_FLAGS,
    as: text('Restore into this new volume or folder, and leave the services alone'),
    node: text('Restore on this node'),
  },
  args: { min: 1 },
  async run(context, { flags, args }) {
    await follow(context, 'restore', {
      ...readMoment(flags, context.now()),
      Names: args,
      Node: flags.node,
      As: flags.as,
    });
    return 0;
  },
});
