// skein alert rm
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { channelName } from './channel_name.ts';

export const command = defineCommand({
  usage: 'alert rm CHANNEL [CHANNEL...]',
  summary: 'Remove one or more channels',
  aliases: ['alert rm', 'alert remove'],
  examples: [['alert rm phone', 'also drops the messages that wait for it']],
  flags: {},
  args: { min: 1 },
  run: ({ api, stdout }, { args }) =>
    forEach(args, async (name) => {
      await api.delete(`/skein/alerts/channels/${channelName(name)}`);
      stdout.write(`${name}\n`);
    }),
});
