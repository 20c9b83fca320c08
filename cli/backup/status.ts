// skein backup status: the settings, and the last backup of each home. It does not ask the repository.
import {
  type BackupStatus,
  backupState,
  type DataBackup,
  GAP_CURES,
  gapsOf,
  isDatedAhead,
  leftOutLines,
} from '../../shared/api/backups.ts';
import { humanDuration, naturalOrder, shortId } from '../../shared/formats/units.ts';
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
      stdout.write(`${settingsText(status, now())}\n${dataTable(status, now())}${leftOutList(status)}`);
    }
    print?.(status);
    return 0;
  },
});

function settingsText({ Cluster, PausedTasks = [] }: BackupStatus, now: number): string {
  if (Cluster === undefined) {
    return "Backups have no target: see 'skein backup set --help'.\n";
  }
  const next = Cluster.NextAt > now ? `in ${humanDuration(Cluster.NextAt - now).toLowerCase()}` : 'now';
  const rows = (title: string, text: string) =>
    text
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => `${title}:\t${printable(line)}`);
  return alignColumns([
    `Target:\t${printable(Cluster.Repository)}`,
    ...(Cluster.RepositoryID === undefined
      ? []
      : [`Repository:\t${printable(shortId(Cluster.RepositoryID))}`]),
    `Schedule:\t${printable(Cluster.Schedule)}, keep ${keepText(Cluster)}`,
    `Next:\t${Cluster.Paused ? "after 'skein backup resume'" : next}`,
    `Last complete:\t${ageOf(Cluster.GoodAt, now)}`,
    ...rows('Checked', Cluster.CheckedAt === undefined ? '' : ageOf(Cluster.CheckedAt, now)),
    ...(PausedTasks.length === 0 ? [] : [`Paused now:\t${printable(PausedTasks.join(', '))}`]),
    ...rows('Failed', Cluster.Error),
    ...rows('Restore failed', Cluster.RestoreError ?? ''),
    ...rows('Damaged', Cluster.DamagedBackups?.join(', ') ?? ''),
    ...rows('Old ones stay', Cluster.PruneError),
  ]);
}

function keepText(cluster: NonNullable<BackupStatus['Cluster']>): string {
  const periods = Object.entries({
    hourly: cluster.KeepHourly,
    daily: cluster.KeepDaily,
    weekly: cluster.KeepWeekly,
    monthly: cluster.KeepMonthly,
  }).filter(([, count = 0]) => count > 0);
  return cluster.AppendOnly
    ? 'all (append-only)'
    : [cluster.Keep, ...periods.map(([unit, count]) => `${count} ${unit}`)].join(', ');
}

function leftOutList(status: BackupStatus): string {
  const lines = [
    ...leftOutLines(status).map((line) => `Left out ${line}`),
    ...gapsOf(status).map(({ reason, names }) => `To save ${names}, ${GAP_CURES[reason]}`),
  ].map((line) => `${printable(line)}\n`);
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

function dataTable({ Data }: BackupStatus, now: number): string {
  const rows = Data.toSorted((a, b) => naturalOrder(a.Name, b.Name)).map((data) =>
    [
      data.Name,
      data.Node,
      methodText(data),
      data.Method === 'excluded' ? '-' : backupState(data, now),
      data.EarlierAt === undefined ? ageOf(data.GoodAt, now) : `${ageOf(data.EarlierAt, now)} (earlier data)`,
    ]
      .map(printable)
      .join('\t'),
  );
  return alignColumns(['NAME\tNODE\tMETHOD\tSTATE\tLAST GOOD', ...rows]);
}

function ageOf(time: number, now: number): string {
  if (isDatedAhead(time, now)) {
    return `dated ${humanDuration(time - now).toLowerCase()} ahead`;
  }
  return time === 0 ? 'never' : `${humanDuration(now - time)} ago`;
}

function methodText({ Method, Holds }: DataBackup): string {
  return Method === 'excluded' || Holds === undefined || Holds === Method
    ? Method
    : `${Method} (last: ${Holds})`;
}
