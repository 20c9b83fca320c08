// Gives the volumes of a mirror their home on its other node, and says what stands in the way of that.
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import { shellWord } from '../../../shared/text.ts';
import { cargoOf, isHome, targetProblem } from '../move_plan/move_plan.ts';
import { settleArrival } from '../homes/arrival.ts';
import type { HomeWriter } from '../homes/marks.ts';
import { stopUsers } from '../homes/release.ts';
import { noteLineage } from '../homes/spares.ts';
import type { Site } from '../homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';
import { isHeld, originAtHome } from '../homes/mirror_records.ts';

/** Why the services could not go on with all their data on the mirror's node. */
export function handOverProblem(view: ReadView, record: Mirror): string | undefined {
  const { names, home, mirror } = record;
  if (mirror === undefined) {
    return 'it has no second node';
  }
  const cargo = cargoOf(view, names, home.nodeId);
  const given = cargo.names.find((name) => !isHome(view, name, home.nodeId) && names.includes(name));
  if (given !== undefined) {
    return `${home.hostname} is not the home of ${dataText(given)}. If nobody needs that copy, run \`skein volume rm --node ${shellWord(home.hostname)} ${shellWord(given)}\`, or for a lost node \`skein volume mirror --off --force ${shellWord(given)}\``;
  }
  const beside = cargo.names.find((name) => !isHeld(view, record, name));
  if (beside !== undefined) {
    return `${dataText(beside)} is not on the mirrored disk: run \`skein volume mirror ${shellWord(names[0] ?? beside)}\``;
  }
  return view.get('node', mirror.nodeId) === undefined
    ? `${mirror.hostname} is not in the cluster`
    : targetProblem(view, cargo, mirror);
}

/**
 * @param isWhole the other node has every write, so the backups of the old home are backups of the new one
 * @returns the record with the roles exchanged
 */
export function handOver(on: HomeWriter, record: Mirror, to: Site, isWhole: boolean): Mirror {
  const { tx } = on;
  const { home: from } = record;
  const names = record.names.filter((name) => isHome(tx, name, from.nodeId));
  stopUsers(tx, names, from.nodeId);
  for (const name of names) {
    settleArrival(on, name, from.nodeId, to);
    if (isWhole) {
      noteLineage(tx, name, from, to);
    }
  }
  const next = { ...record, home: to, mirror: from };
  return { ...next, held: names.map((name) => ({ name, origin: originAtHome(tx, next, name) ?? '' })) };
}
