// Gives data a new home, in the transaction that ends a move or a restore.
import type { Id } from '../../../shared/model/meta.ts';
import { markOf } from '../../../shared/model/volumes/volume.ts';
import { issueMark, leftBehind, type HomeWriter, managersKnowMarks } from './marks.ts';
import { changeHome } from './change_home.ts';
import { copyOn } from './records.ts';
import type { Site } from './whereabouts.ts';

/**
 * Makes data that has arrived on a node its home, as a new generation. The old copy is left behind.
 * @param fromNodeId the home until now: the same node after a restore in place, and empty if there was none
 */
export function settleArrival(
  { tx, places }: HomeWriter,
  name: string,
  fromNodeId: Id,
  { nodeId, hostname }: Site,
): void {
  const old = copyOn(tx, name, fromNodeId);
  if (old !== undefined) {
    changeHome(tx, 'replaced', name, leftBehind(old));
  }
  const { writers = [], apart = [], backup, isDatabase } = old ?? {};
  const earlier = old === undefined ? [] : [markOf(old)];
  changeHome(tx, 'arrived', name, {
    nodeId,
    hostname,
    state: 'home',
    storage: 'local',
    writers,
    apart,
    ...(backup && { backup }),
    ...(isDatabase && { isDatabase }),
    ...(managersKnowMarks(tx) && { nextMark: issueMark({ tx, places }, name, nodeId, earlier) }),
  });
}
