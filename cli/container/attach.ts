// skein attach: joins the terminal, or the standard streams, with those of a container that runs.
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { chooseContainer } from './lists/choose.ts';
import { containerPath } from './copy/container_path.ts';
import type { InspectedContainer } from './inspected.ts';
import { runAttached } from './run.ts';

export const command = defineCommand({
  usage: 'container attach [OPTIONS] CONTAINER',
  summary: 'Attach local standard input, output, and error streams to a running container',
  aliases: ['container attach', 'attach'],
  examples: [['attach shell', 'ctrl-p ctrl-q leaves it running']],
  flags: {
    'detach-keys': text('Override the key sequence for detaching a container'),
    'no-stdin': toggle('Do not attach STDIN'),
    'sig-proxy': toggle('Proxy all received signals to the process', undefined, true),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [asked = ''] }) {
    const name = await chooseContainer(context.api, asked, context.stderr);
    const { State, Config, HostConfig } = await context.api.get<InspectedContainer>(
      containerPath(name, 'json'),
    );
    if (State?.Running !== true) {
      throw new CliError('You cannot attach to a stopped container, start it first');
    }
    if (State.Paused === true) {
      throw new CliError('You cannot attach to a paused container, unpause it first');
    }
    if (State.Restarting === true) {
      throw new CliError('You cannot attach to a restarting container, wait until it is running');
    }
    const stdin = !flags['no-stdin'] && Config?.OpenStdin === true;
    const tty = Config?.Tty === true;
    if (tty && stdin && context.stdin.isTTY !== true) {
      throw new CliError('the input device is not a TTY');
    }
    const streams = { stdin, stdout: true, stderr: true };
    return runAttached(context, name, streams, {
      tty,
      isRemoved: HostConfig?.AutoRemove === true,
      isStarted: true,
      detachKeys: flags['detach-keys'],
      passesSignals: flags['sig-proxy'] && !tty,
    });
  },
});
