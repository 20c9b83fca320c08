// skein start
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { containerPath } from './copy/container_path.ts';
import type { InspectedContainer } from './inspected.ts';
import { runAttached } from './run.ts';

export const command = defineCommand({
  usage: 'container start [OPTIONS] CONTAINER [CONTAINER...]',
  summary: 'Start one or more stopped containers',
  aliases: ['container start', 'start'],
  examples: [['start --attach job', 'show its output, and end with its exit code']],
  flags: {
    attach: toggle('Attach STDOUT/STDERR and forward signals', 'a'),
    'detach-keys': text('Override the key sequence for detaching a container'),
    interactive: toggle("Attach container's STDIN", 'i'),
  },
  args: { min: 1 },
  async run(context, { flags, args }) {
    const { api, stdout } = context;
    if (!flags.attach && !flags.interactive) {
      return forEach(args, async (name) => {
        await api.post(containerPath(name, 'start'), { endless: true });
        stdout.write(`${name}\n`);
      });
    }
    const [name = '', ...others] = args;
    if (others.length > 0) {
      throw new UsageError('you cannot start and attach multiple containers at once');
    }
    const { Id, Config, HostConfig } = await api.get<InspectedContainer>(containerPath(name, 'json'));
    const streams = { stdin: flags.interactive && Config?.OpenStdin === true, stdout: true, stderr: true };
    return runAttached(context, Id, streams, {
      tty: Config?.Tty === true,
      isRemoved: HostConfig?.AutoRemove === true,
      detachKeys: flags['detach-keys'],
      passesSignals: true,
    });
  },
});
