// skein alert test: the leader sends one message to each channel, and the command says why one has failed.
import type { AlertList } from '../../shared/api/alerts.ts';
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { CliError } from '../errors.ts';
import { channelName } from './channel_name.ts';

export const command = defineCommand({
  usage: 'alert test [CHANNEL...]',
  summary: 'Send a test message',
  examples: [
    ['alert test phone', 'says why, if it fails'],
    ['alert test', 'all channels'],
  ],
  flags: {},
  args: { min: 0 },
  async run({ api, stdout }, { args }) {
    const names =
      args.length > 0
        ? args.map(channelName)
        : (await api.get<AlertList>('/skein/alerts')).Channels.map(({ Name }) => Name);
    if (names.length === 0) {
      throw new CliError("there is no channel: see 'skein alert add --help'");
    }
    // All at once, so that a channel that hangs delays no other.
    const tests = new Map(
      [...new Set(names)].map((name) => [
        name,
        api.post(`/skein/alerts/channels/${name}/test`).then(() => stdout.write(`Channel ${name} works.\n`)),
      ]),
    );
    await Promise.allSettled(tests.values());
    return forEach([...tests.keys()], async (name) => {
      await tests.get(name);
    });
  },
});
