// skein backup ls: the backups that the repository has, newest first.
import { type BackupStatus, type ListedBackup, otherSeriesLines } from '../../shared/api/backups.ts';
import { namesText } from '../../shared/formats/amount_text.ts';
import { shortId, truncateText } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { printList } from '../format/list.ts';
import { follow } from './follow.ts';

const COLUMNS = {
  headers: {
    ID: 'ID',
    Created: 'CREATED',
    Cluster: 'CLUSTER',
    State: 'STATE',
    Images: 'IMAGES',
    Names: 'DATA',
  },
  table: ['ID', 'Created', 'Cluster', 'State', 'Images', 'Names'],
  quiet: 'ID',
};
const NAMES_WIDTH = 40;

export const command = defineCommand({
  usage: 'backup ls [OPTIONS]',
  summary: 'List the backups in the repository',
  examples: [['backup ls --format json', 'with all names of their data']],
  flags: {
    format: text("Format output: 'table', 'json' or a Go template"),
    quiet: toggle('Only display IDs', 'q'),
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    const rows = (await follow<readonly ListedBackup[]>(context, 'list')).map((backup) => ({
      ...backup,
      Created: new Date(backup.Time).toISOString().replace(/\.\d+/, ''),
      Cluster: printable(shortId(backup.ClusterID)),
      State: backup.Damaged ? 'damaged' : backup.Complete ? 'complete' : 'incomplete',
      Names: truncateText(printable(backup.Data.join(',')), NAMES_WIDTH),
    }));
    printList(context.stdout, COLUMNS, flags, rows);
    // On standard error, because scripts read the table.
    const explained = flags.quiet || flags.format !== undefined ? [] : rows;
    for (const line of otherSeriesLines(explained)) {
      context.stderr.write(`${printable(line)}\n`);
    }
    for (const { ID, LastOf = [] } of explained) {
      if (LastOf.length > 0) {
        const text = `${ID} is the last backup with earlier data of ${namesText(LastOf)}. It stays until you forget it.`;
        context.stderr.write(`${printable(text)}\n`);
      }
    }
    // Which backups have lost data is known only after the repair.
    if (rows.length > 0 && (await context.api.get<BackupStatus>('/skein/backups')).Cluster?.Damage) {
      context.stderr.write(
        "The repository is damaged, so even a complete backup may not restore. See 'skein doctor'.\n",
      );
    }
    return 0;
  },
});
