// skein volume promote: goes on with one copy of a mirrored volume. The leader words the question and the result.
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { askThenAct } from './ask_then_act.ts';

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
  run: (context, { flags, args: [name = ''] }) =>
    askThenAct(context, {
      path: '/skein/mirrors/promote',
      body: { Name: name, Node: flags.node },
      force: flags.force,
      declined: 'nothing was promoted',
    }),
});
