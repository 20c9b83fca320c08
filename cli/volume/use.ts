// skein volume use: makes a chosen copy the home of data. The leader words the question and the result.
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { askThenAct } from './ask_then_act.ts';

export const command = defineCommand({
  usage: 'volume use [OPTIONS] VOLUME [VOLUME...]',
  summary: 'Go on with another copy of data',
  examples: [
    ['volume use --node h1 shop_data', 'go on with the files that h1 has'],
    ['volume use shop_data.before-k3v9x0m2', 'go back to a copy that a restore has set aside'],
    ['volume use --node h2 /srv/db', 'you have stopped its service, and copied this folder to h2'],
  ],
  flags: {
    force: toggle('Do not prompt for confirmation', 'f'),
    node: text('Use the copy on this node'),
  },
  args: { min: 1 },
  run: (context, { flags, args }) =>
    askThenAct(context, {
      path: '/skein/volumes/use',
      body: { Names: args, Node: flags.node },
      force: flags.force,
      declined: 'nothing was changed',
    }),
});
