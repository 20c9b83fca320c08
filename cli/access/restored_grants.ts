// Warns after a restore of the cluster's state, because a backup brings back the grants that were removed since it was made.
import type { AccessList } from '../../shared/api/access.ts';
import type { Context } from '../context.ts';

export async function warnOfRestoredGrants({ api, stderr }: Context): Promise<void> {
  // The restore has worked, whatever this call says. An earlier release has no grants.
  const list = await api.get<AccessList>('/skein/access').catch(() => undefined);
  const names = list?.Grants.map(({ Name }) => Name) ?? [];
  if (names.length > 0) {
    stderr.write(
      `WARNING: the backup's grants work again, also those that were removed since: ${names.join(', ')}.\n` +
        "Check them with 'skein access ls'.\n",
    );
  }
}
