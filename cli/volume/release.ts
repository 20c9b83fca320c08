// skein volume release: gives up the home of data. The leader words the question and the result.
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { askThenAct } from './ask_then_act.ts';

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
  run: (context, { flags, args }) =>
    askThenAct(context, {
      path: '/skein/volumes/release',
      body: { Names: args, Node: flags.node },
      force: flags.force,
      declined: 'nothing was released',
    }),
});
