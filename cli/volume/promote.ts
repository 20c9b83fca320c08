// skein volume promote: goes on with one copy of a mirrored volume. The leader words the question and the result.
import type { MirrorAnswerJson } from '../../shared/api/mirrors.ts';
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { CliError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';

export const command = defineCommand({
  usage: 'volume promote [OPTIONS] VOLUME',
  summary: 'Go on with a mirror that may lack writes',
  examples: [
    ['volume promote shop_data', 'its home is lost, and the mirror was behind'],
    ['volume promote --node h2 shop_data', 'choose one of two copies'],
  ],
  flags: {
    force: toggle('Do not prompt for confirmation', 'f'),
    node: text('Go on with the copy on this node'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [name = ''] }) {
    const promote = async (dryRun: boolean) => {
      const { Notes } = await context.api.post<MirrorAnswerJson>('/skein/mirrors/promote', {
        query: { dryRun },
        body: { Name: name, Node: flags.node },
      });
      return Notes.map(printable).join('\n');
    };
    if (!flags.force && !(await confirm(context, await promote(true)))) {
      throw new CliError('nothing was promoted');
    }
    context.stdout.write(`${await promote(false)}\n`);
    return 0;
  },
});
