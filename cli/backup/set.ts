// skein backup set: the target, the schedule and how many backups to keep.
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { duration, type Flag, parseBoolean, text, toggle, unsigned } from '../flags/flag.ts';
import { KEY_FLAGS, readAccess } from './flags.ts';
import { follow } from './follow.ts';

/** Undefined if it is not given, because the setting then stays. */
const APPEND_ONLY: Flag<boolean | undefined> = {
  ...toggle('The server deletes nothing, so keep all backups'),
  initial: undefined,
  parse: parseBoolean,
};

export const command = defineCommand({
  usage: 'backup set [OPTIONS] [TARGET]',
  summary: 'Set where backups go, when, and how many are kept',
  examples: [
    ['backup set --keys-file backup.env s3:s3.example.com/bucket', 'every night, and keep seven'],
    ['backup set --schedule @hourly --keep 48', 'change only these two'],
    ['backup set --keep-daily 14 --keep-monthly 12', 'also keep one of each day and month'],
  ],
  flags: {
    ...KEY_FLAGS,
    'append-only': APPEND_ONLY,
    keep: unsigned('Complete backups to keep (default 7)'),
    'keep-daily': unsigned('Also keep the last backup of so many days'),
    'keep-hourly': unsigned('Also keep the last backup of so many hours'),
    'keep-monthly': unsigned('Also keep the last backup of so many months'),
    'keep-weekly': unsigned('Also keep the last backup of so many weeks'),
    'max-pause': duration('Fail a backup that would pause a writer for longer (default 5m)'),
    'new-repository': toggle('Begin anew if the repository at the same target is gone or another'),
    schedule: text('When to back up, as for cron, in UTC (default "0 3 * * *")'),
  },
  args: { min: 0, max: 1 },
  async run(context, { flags, args: [repository] }) {
    const access = await readAccess(repository, flags, (doubt) =>
      context.stderr.write(`Warning: ${doubt}\n`),
    );
    const rules = {
      KeepHourly: flags['keep-hourly'],
      KeepDaily: flags['keep-daily'],
      KeepWeekly: flags['keep-weekly'],
      KeepMonthly: flags['keep-monthly'],
      AppendOnly: flags['append-only'],
    };
    const stored = await follow<{ readonly AppendOnly?: boolean }>(context, 'set', {
      ...access,
      ...rules,
      NewRepository: flags['new-repository'],
      Schedule: flags.schedule,
      Keep: flags.keep,
      MaxPause: flags['max-pause'],
    });
    if (stored.AppendOnly === undefined && Object.values(rules).some(Boolean)) {
      throw new CliError(
        'the leader runs an earlier release, which has ignored --append-only and the periods to keep: upgrade all managers, and run this again',
      );
    }
    context.stdout.write("Backups are set. Run 'skein backup now' to try them on all nodes.\n");
    if (access !== undefined) {
      context.stdout.write('Keep the keys outside this cluster: nothing can be restored without them.\n');
    }
    return 0;
  },
});
