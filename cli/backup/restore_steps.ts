// The two halves of the restore of a whole cluster. The other hosts join between them. Both may be repeated.
import type { ListedBackup } from '../../shared/api/backups.ts';
import { warnOfRestoredGrants } from '../access/restored_grants.ts';
import type { Context } from '../context.ts';
import { follow, operate } from './follow.ts';

/** @returns the id of the backup */
export async function restoreState(context: Context, request: object): Promise<string> {
  const { ID } = await follow<ListedBackup>(context, 'restore-cluster', request);
  await warnOfRestoredGrants(context);
  return ID;
}

export async function restoreLostData(context: Context, moment: object): Promise<void> {
  await operate(context, 'restore', moment);
  context.stdout.write(
    "The cluster is restored. Check its data, then run 'skein backup resume'. In a drill, leave backups paused.\n",
  );
}
