// Words the question and the result of `skein volume use`. Pure.
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type { ReadView } from '../../store/api.ts';
import { usersOn } from '../homes/records.ts';
import type { Site } from '../homes/whereabouts.ts';
import { listed } from '../words/waits.ts';
import { type Choice, homesOf, type Piece } from './plan.ts';

export function questionOf(view: ReadView, { site, pieces }: Choice): readonly string[] {
  if (pieces.length === 0) {
    return resultOf({ site, pieces });
  }
  const running = pieces
    .flatMap((piece) => homesOf(piece).flatMap(({ nodeId }) => usersOn(view, piece.name, nodeId)))
    .filter(({ status }) => status.state === 'running')
    .map(({ serviceName }) => serviceName);
  const restart = running.length === 0 ? '' : `This restarts ${listed([...new Set(running)])}. `;
  return [
    ...pieces.map((piece) => {
      const { name, chosen } = piece;
      const copy = chosen === name ? 'the files' : chosen;
      return `This goes on with ${copy} on ${site.hostname} as ${dataText(name)}. ${lossOf(piece, site)}${restOf(piece, site, 'will be')}`;
    }),
    `${restart}No file is deleted.`,
  ];
}

export function resultOf({ site, pieces }: Choice): readonly string[] {
  return pieces.length === 0
    ? [`${site.hostname} is the home already, so nothing changes.`]
    : pieces.map(
        (piece) => `${site.hostname} is the home of ${dataText(piece.name)}.${restOf(piece, site, 'is')}`,
      );
}

function lossOf({ name, chosen, own, replaced, isEmpty }: Piece, site: Site): string {
  if (isEmpty) {
    return 'It is empty there, so all of its data will be missing.';
  }
  if (chosen !== name) {
    return 'What was written since it was set aside will be missing.';
  }
  if (replaced.length > 0) {
    return `What was written only on ${replacedText(replaced, site)} will be missing.`;
  }
  return own === undefined
    ? `What was written elsewhere than on ${site.hostname} will be missing.`
    : 'They may lack what was written last, and that will be missing.';
}

/** What becomes of the files that are no longer used. */
function restOf({ name, chosen, replaced }: Piece, site: Site, tense: 'is' | 'will be'): string {
  const left =
    replaced.length === 0 ? '' : ` The copy on ${replacedText(replaced, site)} ${tense} left there.`;
  const aside =
    chosen === name
      ? ''
      : ` What had that name on this node ${tense} set aside under a new name, which \`skein volume ls --cluster\` shows.`;
  return `${left}${aside}`;
}

/** A host that has joined again is a new node with the old name. */
function replacedText(replaced: readonly Site[], site: Site): string {
  return listed(
    replaced.map(({ hostname }) => (hostname === site.hostname ? `the former ${hostname}` : hostname)),
  );
}
