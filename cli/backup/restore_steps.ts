// The two halves of the restore of a whole cluster. The other hosts join between them. Both may be repeated.
import { type BackupStatus, type ListedBackup, leftOutLines } from '../../shared/api/backups.ts';
import type { Context } from '../context.ts';
import { printable } from '../format/cells.ts';
import { follow } from './follow.ts';

/** @returns the id of the backup */
export async function restoreState(context: Context, request: object): Promise<string> {
  return (await follow<ListedBackup>(context, 'restore-cluster', request)).ID;
}

export async function restoreLostData(context: Context, moment: object): Promise<void> {
  await follow(context, 'restore', moment);
  for (const line of leftOutLines(await context.api.get<BackupStatus>('/skein/backups'))) {
    context.stdout.write(`Not restored, because backups leave out ${printable(line)}\n`);
  }
  context.stdout.write("The cluster is restored. Check its data, then run 'skein backup resume'.\n");
}
