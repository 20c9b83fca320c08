// skein backup status: the settings, and the last backup of each home. It does not ask the repository.
import { type BackupFacts, type BackupStatus, backupState } from '../../shared/api/backups.ts';
import { humanDuration, naturalOrder } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { printable } from '../format/cells.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';
import { alignColumns } from '../format/table.ts';

export const command = defineCommand({
  usage: 'backup status [OPTIONS]',
  summary: 'Show the settings, and which data has a backup',
  examples: [['backup status', 'find data without a good backup']],
  flags: { format: OBJECT_FORMAT },
  args: { min: 0, max: 0 },
  async run({ api, stdout, now }, { flags }) {
    const print = flags.format === undefined ? undefined : objectPrinter(stdout, flags.format);
    const status = await api.get<BackupStatus>('/skein/backups');
    if (print === undefined) {
      stdout.write(`${settingsText(status, now())}\n${dataTable(status, now())}`);
    }
    print?.(status);
    return 0;
  },
});

function settingsText({ Cluster }: BackupStatus, now: number): string {
  if (Cluster === undefined) {
    return "Backups have no target: see 'skein backup set --help'.\n";
  }
  const next = Cluster.NextAt > now ? `in ${humanDuration(Cluster.NextAt - now).toLowerCase()}` : 'now';
  const failures = `${Cluster.Error}\n${Cluster.PruneError}`.split('\n').filter((line) => line !== '');
  return alignColumns([
    `Target:\t${printable(Cluster.Repository)}`,
    `Schedule:\t${printable(Cluster.Schedule)}, keep ${Cluster.Keep}`,
    `Next:\t${Cluster.Paused ? "after 'skein backup resume'" : next}`,
    `Last complete:\t${ageOf(Cluster, now)}`,
    ...failures.map((line) => `Failed:\t${printable(line)}`),
  ]);
}

function dataTable({ Data }: BackupStatus, now: number): string {
  const rows = Data.toSorted((a, b) => naturalOrder(a.Name, b.Name)).map((data) =>
    [
      data.Name,
      data.Node,
      data.Method,
      data.Method === 'excluded' ? '-' : backupState(data, now),
      ageOf(data, now),
    ]
      .map(printable)
      .join('\t'),
  );
  return alignColumns(['NAME\tNODE\tMETHOD\tSTATE\tLAST GOOD', ...rows]);
}

function ageOf({ GoodAt }: BackupFacts, now: number): string {
  return GoodAt === 0 ? 'never' : `${humanDuration(now - GoodAt)} ago`;
}
