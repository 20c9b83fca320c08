// skein backup set: the target, the schedule and how many backups to keep.
import { defineCommand } from '../command.ts';
import { duration, text, unsigned } from '../flags/flag.ts';
import { KEY_FLAGS, readAccess } from './flags.ts';
import { follow } from './follow.ts';

export const command = defineCommand({
  usage: 'backup set [OPTIONS] [TARGET]',
  summary: 'Set where backups go, when, and how many are kept',
  examples: [
    ['backup set --keys-file backup.env s3:s3.example.com/bucket', 'every night, and keep seven'],
    ['backup set --schedule @hourly --keep 48', 'change only these two'],
  ],
  flags: {
    ...KEY_FLAGS,
    keep: unsigned('Complete backups to keep (default 7)'),
    'max-pause': duration('Fail a backup that would pause a writer for longer (default 5m)'),
    schedule: text('When to back up, as for cron, in UTC (default "0 3 * * *")'),
  },
  args: { min: 0, max: 1 },
  async run(context, { flags, args: [repository] }) {
    const access = await readAccess(repository, flags);
    await follow(context, 'set', {
      ...access,
      Schedule: flags.schedule,
      Keep: flags.keep,
      MaxPause: flags['max-pause'],
    });
    context.stdout.write("Backups are set. Run 'skein backup now' to try them on all nodes.\n");
    if (access !== undefined) {
      context.stdout.write('Keep the keys outside this cluster: nothing can be restored without them.\n');
    }
    return 0;
  },
});
