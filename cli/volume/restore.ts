// skein volume restore: brings data back from a backup. It never overwrites a file.
import {
  DUMP_SOURCE_HEADER,
  EARLIER_DUMP_HEADER,
  earlierDataText,
  VANISHED_DUMP_HEADER,
} from '../../shared/api/backups.ts';
import { MOMENT_FLAGS, readMoment } from '../backup/flags.ts';
import { operate } from '../backup/follow.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { writePaced } from '../paced_write.ts';

export const command = defineCommand({
  usage: 'volume restore [OPTIONS] VOLUME [VOLUME...]',
  summary: 'Bring data back from a backup',
  examples: [
    ['volume restore shop_data', 'its node is lost: go on from the last backup on another'],
    ['volume restore --at 24h --as old_data shop_data', "yesterday's files, beside the present ones"],
    ['volume restore --stdout shop_data > dump.sql', 'the last dump of a database'],
  ],
  flags: {
    ...MOMENT_FLAGS,
    as: text('Restore into this new volume or folder, and leave the services alone'),
    node: text('Restore on this node. With --stdout: take the dump that this node made'),
    stdout: toggle('Write the dump of a database to standard output, and change nothing'),
  },
  args: { min: 1 },
  async run(context, { flags, args }) {
    const wish = { ...readMoment(flags, context.now()), Names: args, Node: flags.node, As: flags.as };
    await (flags.stdout ? printDump(context, wish) : operate(context, 'restore', wish));
    return 0;
  },
});

async function printDump({ api, stdout, stderr }: Context, body: object): Promise<void> {
  if (stdout.isTTY === true) {
    throw new UsageError('--stdout writes a whole dump: redirect it to a file, or pipe it into a program');
  }
  const dump = await api.stream('POST', '/skein/backups/dump', { body, endless: true });
  stderr.write(`Reading the dump of backup ${printable(String(dump.headers[DUMP_SOURCE_HEADER]))}\n`);
  const vanished = dump.headers[VANISHED_DUMP_HEADER];
  if (vanished !== undefined) {
    stderr.write(`${printable(String(vanished))}\n`);
  }
  const earlier = dump.headers[EARLIER_DUMP_HEADER];
  if (earlier !== undefined) {
    stderr.write(`${printable(earlierDataText(String(earlier)))}\n`);
  }
  try {
    for await (const chunk of dump) {
      await writePaced(stdout, chunk);
    }
  } catch (error) {
    throw dump.errored === null
      ? error
      : new CliError(
          'the dump was cut off, so do not use it: the log of skeind on the manager has the reason',
          { cause: error },
        );
  }
}
