// The last step of a move whose volumes have a mirror on the target. Nothing is copied: the two nodes exchange their roles.
import { shortId } from '../../../shared/formats/units.ts';
import type { MoveRoute } from '../../../shared/model/volumes/data_move.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { HomeWriter } from '../homes/marks.ts';
import type { HomeSources } from '../homes/whereabouts.ts';
import { handOver, handOverProblem } from '../mirrors/hand_over.ts';
import { inNextEpoch, putMirror, reportOf } from '../homes/mirror_records.ts';
import type { ReadView } from '../../store/api.ts';

/** Why the roles cannot change now. It may pass. */
export function swapProblem(view: ReadView, record: Mirror, { to }: MoveRoute): string | undefined {
  const isCurrent = record.state === 'current' && record.mirror?.nodeId === to.nodeId;
  return isCurrent ? handOverProblem(view, record) : `the mirror on ${to.hostname} is not current`;
}

/** The home would kill a container that still has the volumes. @param counts which of them are in the way */
export function userProblem(
  { places }: HomeSources,
  record: Mirror,
  counts: (user: string) => boolean = () => true,
): string | undefined {
  const report = reportOf(places.mirrors, record, record.home);
  const user = report?.users.find(counts);
  if (report === undefined) {
    return `${record.home.hostname} does not answer`;
  }
  return user && `container ${shortId(user)} uses the volume: stop it first`;
}

/** The link stays. DRBD lets the new home write only when the old one has let go. */
export function swap(on: HomeWriter, record: Mirror, { to }: MoveRoute): void {
  putMirror(on.tx, inNextEpoch(on.tx, handOver(on, record, to, true)));
}
