// skein backup now: begins a backup, and follows it.
import type { ListedBackup } from '../../shared/api/backups.ts';
import { defineCommand } from '../command.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';
import { isBegun, operate } from './follow.ts';

export const command = defineCommand({
  usage: 'backup now [OPTIONS]',
  summary: 'Back up the state, the data and the images',
  examples: [['backup now', 'the exit code is 0 only if the backup is complete']],
  flags: { format: OBJECT_FORMAT },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    const print = flags.format === undefined ? undefined : objectPrinter(context.stdout, flags.format);
    const stdout = print === undefined ? context.stdout : context.stderr;
    const answer = await operate<ListedBackup>({ ...context, stdout }, 'now');
    const backup = isBegun(answer)
      ? await context.api.get<ListedBackup>(`/skein/backups/made/${encodeURIComponent(answer.Operation)}`)
      : answer;
    if (print === undefined) {
      stdout.write(`Backup ${backup.ID} is complete.\n`);
    }
    print?.(backup);
    return 0;
  },
});
