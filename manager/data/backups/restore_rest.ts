// Plans what is left of a restore. It may have waited for its turn, or an earlier attempt may have committed some groups. Pure.
import type { RestoreDetails } from '../../../shared/model/volumes/backup_work.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type { RestoredData, RestoreGroup } from '../../../shared/protocol/backup.ts';
import type { ReadView } from '../../store/api.ts';
import { planRestore } from './restore_plan.ts';

/** A restore of all lost data needs no list, because committed data is not lost. */
export function restOfRestore(view: ReadView, restore: RestoreDetails): readonly RestoreGroup[] {
  const names = restore.names.filter((name) => !restore.restored.includes(name));
  if (names.length === 0 && restore.names.length > 0) {
    return [];
  }
  return planRestore(view, { ...restore, names }).map((group) => {
    const obstacle = group.data.map((data) => changeOf(restore, data)).find((text) => text !== undefined);
    const { isStopping: _, ...refused } = group;
    return obstacle === undefined ? group : { ...refused, obstacle };
  });
}

/** The person gave up the data of the home as it was then, and nothing newer. */
function changeOf({ homes }: RestoreDetails, { name, from, wasLost }: RestoredData): string | undefined {
  const before = homes.find((home) => home.name === name);
  if (before === undefined || from === '') {
    return undefined;
  }
  if (from !== before.from) {
    return `the home of ${dataText(name)} has changed meanwhile: try again`;
  }
  return before.wasLost && !wasLost
    ? `its home is back with ${dataText(name)}, which is newer than the backup`
    : undefined;
}
