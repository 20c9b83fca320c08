// skein node rm
import { copyText, homesOn } from '../client/cluster_data.ts';
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { toggle } from '../flags/flag.ts';

export const command = defineCommand({
  usage: 'node rm [OPTIONS] NODE [NODE...]',
  summary: 'Remove one or more nodes from the swarm',
  aliases: ['node rm', 'node remove'],
  examples: [
    ['node rm h3', 'forget a node that has left or is down'],
    ['node rm --force h3', 'remove a node that cannot leave by itself'],
  ],
  flags: {
    force: toggle(
      'Force remove a node from the swarm, though it may still run: its containers then run on beside their ' +
        'replacements until it leaves the swarm too',
      'f',
    ),
  },
  args: { min: 1 },
  run: ({ api, stdout, stderr }, { flags, args }) =>
    forEach(args, async (ref) => {
      const homes = await homesOn(api, ref);
      await api.delete(`/nodes/${encodeURIComponent(ref)}`, { query: { force: flags.force } });
      for (const home of homes) {
        stderr.write(
          `Gave up ${copyText(home)}. Its files stay on ${ref}, and new tasks start without them.\n`,
        );
      }
      stdout.write(`${ref}\n`);
    }),
});
