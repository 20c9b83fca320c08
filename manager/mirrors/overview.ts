// Shows the mirrors to operators: their state, and what would need a person if the home died now. Pure.
import { FIRST_MIRROR_PORT, type Mirror } from '../../shared/model/volumes/mirror.ts';
import type { ListedMirror } from '../../shared/protocol/mirrors.ts';
import { shellWord } from '../../shared/text.ts';
import { cargoOf } from '../data_moves/plan/move_plan.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import type { HomeSources } from '../homes/whereabouts.ts';
import { hasEveryWrite, serves } from './decide.ts';
import { chooseMirrorNode, clusterProblem } from './fitness.ts';
import { handOverProblem } from './hand_over.ts';
import { reportOf } from './records.ts';

export function listMirrors(sources: HomeSources): readonly ListedMirror[] {
  return [...sources.view.all('mirror')]
    .filter(({ state }) => state !== 'ended')
    .map((record) => listed(sources, record));
}

export function listed(sources: HomeSources, record: Mirror): ListedMirror {
  const { id, names, sizeBytes, state, home, mirror, behindSince } = record;
  // A new epoch does not stop a home that serves, so its last word counts here.
  const report = sources.places.mirrors.disk(home.nodeId, id);
  const isCopying = state === 'copying' && report?.link === 'connected';
  return {
    id,
    names,
    sizeBytes,
    port: FIRST_MIRROR_PORT + record.number,
    state,
    homeId: home.nodeId,
    home: home.hostname,
    mirrorId: mirror?.nodeId ?? '',
    mirror: mirror?.hostname ?? '',
    isServing: serves(report) && report?.isOpen === true,
    leftBytes: isCopying ? report.leftBytes : state === 'current' ? 0 : sizeBytes,
    ...(behindSince !== undefined && { behindSince }),
    risk: riskOf(sources, record) ?? '',
  };
}

function riskOf(sources: HomeSources, record: Mirror): string | undefined {
  const { view, places } = sources;
  const { id, state, home, mirror } = record;
  const name = shellWord(record.names[0] ?? '');
  const promote = `\`skein volume promote ${name}\``;
  const [own, other] = [home, mirror].map((end) => end && places.mirrors.disk(end.nodeId, id));
  if (state === 'unknown') {
    return `skein does not know which copy is the newest: bring back both nodes, or go on with one by ${promote}, or give up both by \`skein volume mirror --off --force ${name}\``;
  }
  if (own?.problem) {
    return `${home.hostname} says: ${own.problem}`;
  }
  if (state === 'current') {
    return handOverProblem(view, record) ?? clusterProblem(view) ?? silenceText(sources, record);
  }
  if (own === undefined) {
    const isComplete = hasEveryWrite(record, reportOf(places.mirrors, record, mirror));
    const why = (isComplete && handOverProblem(view, record)) || undefined;
    const isUsable = other?.disk === 'whole' || other?.disk === 'sound';
    return `${home.hostname} does not answer${why ? `, and ${why}. Or` : ':'} bring it back${isUsable ? `, or go on with the copy on ${mirror?.hostname} by ${promote}` : ''}`;
  }
  if (mirror === undefined) {
    const choice = chooseMirrorNode(sources, record, cargoOf(view, record.names, home.nodeId));
    return typeof choice === 'string'
      ? `no node can be its mirror, because ${choice}`
      : 'its copy has not begun';
  }
  if (other === undefined) {
    const way = serves(own)
      ? `choose another node by \`skein volume mirror --node NODE ${name}\``
      : `go on with the copy on ${home.hostname} by ${promote}`;
    return `${mirror.hostname} does not answer: bring it back, or ${way}`;
  }
  if (other.problem) {
    return `${mirror.hostname} says: ${other.problem}`;
  }
  return own.link === 'connected'
    ? `${mirror.hostname} has no whole copy yet: wait for it`
    : `${home.hostname} and ${mirror.hostname} have no link: if that lasts, let ESP (IP protocol 50) and TCP port ${FIRST_MIRROR_PORT + record.number} pass between them`;
}

function silenceText({ view }: HomeSources, { home, mirror }: Mirror): string | undefined {
  const away = [home, mirror].find((end) => end !== undefined && isNodeAway(view, end.nodeId));
  return away && `${away.hostname} is down: bring it back`;
}
