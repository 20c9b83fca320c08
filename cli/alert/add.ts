// skein alert add: the address is a secret, so it comes from a file or from standard input.
import { createReadStream } from 'node:fs';
import { readBytes } from '../client/client.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, UsageError } from '../errors.ts';
import { text } from '../flags/flag.ts';
import { readHidden } from '../hidden_input.ts';
import { readTextFile, textOf } from '../opts/text_file.ts';
import { channelName } from './channel_name.ts';

const MAX_FILE_BYTES = 64 * 1024;

const source = (what: string) => text(`File with ${what}, or - for standard input`, undefined, 'file');
const TYPE_FLAGS = {
  discord: source('the URL of a Discord webhook'),
  heartbeat: source('a URL to call each minute'),
  mail: source('smtp://USER:PASSWORD@HOST:587?from=MAILBOX&to=MAILBOX'),
  ntfy: source('the URL of an ntfy topic'),
  slack: source('the URL of a Slack webhook'),
  webhook: source('a URL that takes JSON'),
};
const TYPES = Object.keys(TYPE_FLAGS) as readonly (keyof typeof TYPE_FLAGS)[];

export const command = defineCommand({
  usage: 'alert add [OPTIONS] NAME',
  summary: 'Add a channel that gets the alerts',
  examples: [
    ['alert add phone --ntfy -', 'asks for the address, such as https://ntfy.sh/TOPIC'],
    ['alert add ops --mail mail.url', 'the file has the address'],
    ['alert add pulse --heartbeat -', 'an outside service notices when the calls stop'],
  ],
  flags: {
    ...TYPE_FLAGS,
    ca: text("File with the root certificate of the server's private CA", undefined, 'file'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [word = ''] }) {
    const name = channelName(word);
    const [type, other] = TYPES.filter((one) => flags[one] !== undefined);
    if (type === undefined || other !== undefined) {
      throw new UsageError(`give one of ${TYPES.map((one) => `--${one}`).join(', ')}`);
    }
    const body = {
      Name: name,
      Type: type,
      RootCertificate: flags.ca === undefined ? '' : await readTextFile(flags.ca, 'root certificate'),
      Address: await readAddress(context, type, flags[type] ?? ''),
    };
    await context.api.post('/skein/alerts/channels', { body });
    context.stdout.write(`Added channel ${name}. Try it: skein alert test ${name}\n`);
    return 0;
  },
});

async function readAddress(context: Context, type: string, path: string): Promise<string> {
  const given =
    path === '-' ? await readHidden(context, 'Please enter the address: ') : await readFile(type, path);
  if (given.trim() === '') {
    throw new CliError('no address: type it, pass it on stdin, or name a file that holds it');
  }
  return given.trim();
}

/** The error does not repeat the path, because that may be the address. */
async function readFile(type: string, path: string): Promise<string> {
  const bytes = await readBytes(createReadStream(path), MAX_FILE_BYTES).catch(() => {
    throw new CliError(
      `--${type} names no small file that can be read. The address is a secret, and is never an argument: put it into a file, or give --${type} - and type it`,
    );
  });
  return textOf(bytes, `the file of --${type}`);
}
