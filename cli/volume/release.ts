// skein volume release: gives up the home of data. The leader words the question and the result.
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { CliError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';

export const command = defineCommand({
  usage: 'volume release [OPTIONS] VOLUME [VOLUME...]',
  summary: 'Let tasks start without their data',
  examples: [
    ['volume release shop_data', 'its node is lost: begin empty on another'],
    ['volume release /srv/db', 'the same for a bound folder'],
    ['volume release --node h2 /srv/db', 'forget the copy that was left on h2'],
  ],
  flags: {
    force: toggle('Do not prompt for confirmation', 'f'),
    node: text('Choose one of several homes, or forget a copy that was left on this node'),
  },
  args: { min: 1 },
  async run(context, { flags, args }) {
    const release = async (dryRun: boolean) => {
      const { Notes } = await context.api.post<{ readonly Notes: readonly string[] }>(
        '/skein/volumes/release',
        {
          query: { dryRun },
          body: { Names: args, Node: flags.node },
        },
      );
      return Notes.map(printable).join('\n');
    };
    if (!flags.force && !(await confirm(context, await release(true)))) {
      throw new CliError('nothing was released');
    }
    context.stdout.write(`${await release(false)}\n`);
    return 0;
  },
});
