// skein node rm: names the data that goes with the node, and asks on a terminal. The leader decides which homes stay.
import { copyText, type DataCopy, homesIn, homesOn, waysText } from '../client/cluster_data.ts';
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import type { Context } from '../context.ts';
import { forEach } from '../each.ts';
import { CliError } from '../errors.ts';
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
    yes: toggle('Do not ask before data without a backup or copy is given up', 'y'),
  },
  args: { min: 1 },
  run: (context, { flags, args }) =>
    forEach(args, async (ref) => {
      const { api, stdin, stdout, stderr } = context;
      const homes = await homesOn(api, ref);
      const lost = homes.filter(({ OutlivesNode }) => !OutlivesNode);
      const asks = lost.length > 0 && stdin.isTTY && stderr.isTTY && !flags.yes;
      if (asks && !(await confirm(context, question(ref, lost)))) {
        throw new CliError(`${ref} was not removed`);
      }
      await api.delete(`/nodes/${encodeURIComponent(ref)}`, { query: { force: flags.force } });
      await report(context, ref, homes);
      stdout.write(`${ref}\n`);
    }),
});

function question(ref: string, lost: readonly DataCopy[]): string {
  const lines = lost.map((home) => `  - ${copyText(home)}`);
  return `This gives up data that only ${ref} has. It has no backup, and new tasks start without it:\n${lines.join('\n')}`;
}

async function report({ api, stderr }: Context, ref: string, homes: readonly DataCopy[]): Promise<void> {
  const remaining = homes.some(({ OutlivesNode }) => OutlivesNode) ? await homesIn(api) : [];
  for (const home of homes) {
    const kept = remaining.find(({ Name, NodeID }) => Name === home.Name && NodeID === home.NodeID);
    if (kept !== undefined) {
      stderr.write(`Kept ${copyText(home)}. Its tasks wait: ${waysText(kept)}.\n`);
    } else if (!home.OutlivesNode) {
      stderr.write(
        `Gave up ${copyText(home)}. Its files stay on ${home.Hostname || ref}, and new tasks start without them.\n`,
      );
    }
  }
}
