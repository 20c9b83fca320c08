// Makes a chosen copy the home, as a new generation. It touches no file: the keeper orders the node to mark the copy, and
// tasks wait for that mark.
import { markOf } from '../../../shared/model/volumes/volume.ts';
import { changeHome, noRecord } from '../homes/change_home.ts';
import { type HomeWriter, issueMark, leftBehind } from '../homes/marks.ts';
import { copyOn } from '../homes/records.ts';
import { stopUsers } from '../homes/release.ts';
import type { Site } from '../homes/whereabouts.ts';
import { type Choice, homesOf, type Piece } from './plan.ts';

export function commitChoice(on: HomeWriter, { site, pieces }: Choice): void {
  for (const piece of pieces) {
    commitPiece(on, piece, site);
  }
}

function commitPiece(on: HomeWriter, piece: Piece, { nodeId, hostname }: Site): void {
  const { tx, places } = on;
  const { name, chosen, own, replaced } = piece;
  const homes = homesOf(piece);
  const record = copyOn(tx, name, nodeId);
  // After a release, only the left copy remembers whose data this is.
  const owners = homes.length === 0 && record !== undefined ? [record] : homes;
  const writers = new Map(owners.flatMap((copy) => copy.writers).map((writer) => [writer.service, writer]));
  const earlier = [...owners.map(markOf), places.marks.get(nodeId, name)?.mark];
  const nextMark = issueMark(on, name, nodeId, earlier);

  stopUsers(tx, [name], nodeId);
  for (const old of replaced) {
    stopUsers(tx, [name], old.nodeId);
    changeHome(tx, 'replaced', name, leftBehind(old));
  }
  changeHome(tx, 'chosen', name, {
    nodeId,
    hostname,
    state: 'home',
    storage: 'local',
    writers: [...writers.values()].sort((a, b) => (a.service < b.service ? -1 : 1)),
    // A person who chooses the present home wants the readers of other copies there too.
    apart: own !== undefined && chosen === name ? [] : (homes[0]?.apart ?? []),
    nextMark,
    chosen,
    ...(owners.some(({ isDatabase }) => isDatabase) && { isDatabase: true }),
  });
  for (const old of replaced.filter((copy) => tx.get('node', copy.nodeId) === undefined)) {
    changeHome(tx, 'replaced', name, noRecord(old.nodeId));
  }
  // A service once mounted the copy under the name that it loses now.
  if (chosen !== name && copyOn(tx, chosen, nodeId) !== undefined) {
    changeHome(tx, 'chosen', chosen, noRecord(nodeId));
  }
}
