// Shows the mirrors to operators: their state, and what would need a person if the home died now. Pure.
import { binarySize } from '../../../shared/formats/units.ts';
import type { MoveEnd } from '../../../shared/model/volumes/data_move.ts';
import { FIRST_MIRROR_PORT, type Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { DiskReport, ListedMirror, MirrorFacts, MirrorRisk } from '../../../shared/protocol/mirrors.ts';
import { shellWord } from '../../../shared/text.ts';
import { cargoOf } from '../move_plan/move_plan.ts';
import { hasUnmarkedMirror } from '../homes/spares.ts';
import type { HomeSources } from '../homes/whereabouts.ts';
import { hasEveryWrite, PROMOTE_AFTER_MS, serves } from './decide.ts';
import { banProblem, chooseMirrorNode, clusterProblem, drbdProblem, nextKernelProblem } from './fitness.ts';
import { handOverProblem } from './hand_over.ts';
import { endsOf, isHeld, openChangeOf } from '../homes/mirror_records.ts';

/** A copy that has not advanced for so long is a fault. */
const STALL_MS = 120_000;
/** A new leader has heard each node that is up by then. */
const FIRST_ANSWER_MS = 5_000;
/** A home has followed a new order by then, as in a swap or a failover. */
const FOLLOW_MS = 30_000;
const SHOW_DATA = 'skein volume ls --cluster';
const SHOW_NODES = 'skein node ls';

/** A mirror with the fresh reports of its nodes. A new epoch does not stop a home that serves, so older ones count here. */
interface Seen extends HomeSources {
  readonly record: Mirror;
  /** One of its volumes, for a command. */
  readonly word: string;
  readonly own: DiskReport | undefined;
  readonly other: DiskReport | undefined;
}

export function listMirrors(sources: HomeSources): readonly ListedMirror[] {
  return [...sources.view.all('mirror')]
    .filter(({ state }) => state !== 'ended')
    .map((record) => listed(seen(sources, record)));
}

export function mirrorFacts(sources: HomeSources, record: Mirror): MirrorFacts {
  const { id, state, sizeBytes, isLabelled, behindSince, home } = record;
  const report = sources.places.mirrors.disk(home.nodeId, id);
  const isCopying = state === 'copying' && report?.link === 'connected';
  return {
    id,
    state,
    sizeBytes,
    leftBytes: isCopying ? report.leftBytes : record.wasCurrent ? 0 : sizeBytes,
    isLabelled,
    // While they part, nobody acknowledges a write.
    ...(behindSince !== undefined && !record.wasCurrent && { behindSince }),
  };
}

function seen({ view, places }: HomeSources, record: Mirror): Seen {
  const { id, names, home, mirror } = record;
  return {
    view,
    places,
    record,
    word: shellWord(names[0] ?? ''),
    own: places.mirrors.disk(home.nodeId, id),
    other: mirror && places.mirrors.disk(mirror.nodeId, id),
  };
}

function listed(on: Seen): ListedMirror {
  const { record, own } = on;
  const { names, home, mirror } = record;
  const risk = riskOf(on);
  return {
    ...mirrorFacts(on, record),
    names,
    port: FIRST_MIRROR_PORT + record.number,
    homeId: home.nodeId,
    home: home.hostname,
    mirrorId: mirror?.nodeId ?? '',
    mirror: mirror?.hostname ?? '',
    isServing: own === undefined ? servesUnheard(on) : serves(own) && own.isOpen,
    ...(risk && { risk }),
  };
}

/** Only the home's skeind is silent. Its kernel still sends the writes. */
function servesUnheard({ other }: Seen): boolean {
  return other?.link === 'connected' && other.isPeerPrimary;
}

function lasting(text: string, command = SHOW_DATA): MirrorRisk {
  return { text, command, isPassing: false };
}

function passing(text: string, command = SHOW_DATA): MirrorRisk {
  return { text, command, isPassing: true };
}

function riskOf(on: Seen): MirrorRisk | undefined {
  const { places, record, word, own } = on;
  const { home } = record;
  const awaited = endsOf(record).find((end) => isAwaited(on, end));
  if (awaited !== undefined) {
    return passing(`the leader has yet to hear from ${awaited.hostname}`);
  }
  if (record.state === 'unknown') {
    return lasting(
      `skein does not know which copy is the newest. Bring back both nodes, or go on with one copy by \`skein volume promote ${word}\`, or give up both by \`skein volume mirror --off --force ${word}\``,
    );
  }
  const lack = lackOf(on, home);
  if (lack !== undefined) {
    return lasting(lack, SHOW_NODES);
  }
  if (own?.hangs) {
    return lostHomeRisk(on);
  }
  if (own?.problem) {
    return lasting(`its home ${home.hostname} reports an error: ${own.problem}`);
  }
  const change = openChangeOf(on.view, record.id);
  const changing = change && passing('it is being changed', `skein operation follow ${change.id}`);
  if (changing !== undefined && record.isNew) {
    return changing;
  }
  // It may have been attached again since, and then looks sound.
  const hasFailed =
    record.state === 'parting' && record.needsFullCopy && !record.wasCurrent && !own?.isPrimary;
  if (own === undefined || own.disk === 'failed' || hasFailed) {
    return lostHomeRisk(on);
  }
  if (!serves(own) || !own.isOpen) {
    // A home that goes on alone needs no word of the other node, as after a failover. Nor does one that is still primary.
    const needsPeer = record.state !== 'alone' && !own.isPrimary && !hasEveryWrite(record, own);
    const doing = own.isHeld
      ? 'holds its writes until the leader lets it go on'
      : 'has not opened the disk yet';
    const isFollowing =
      own.epoch < record.epoch || places.mirrors.epochMs(home.nodeId, record.id) < FOLLOW_MS;
    const risk = (isFollowing ? passing : lasting)(`its home ${home.hostname} ${doing}`);
    return (needsPeer ? linkRisk(on) : undefined) ?? risk;
  }
  return changing !== undefined && change?.mirror.phase !== 'syncing'
    ? changing
    : (unmarkedRisk(on) ?? linkRisk(on) ?? copyRisk(on) ?? readinessRisk(on));
}

/** A node that is busy with a copy may answer late, while its heartbeats go on. */
function isAwaited({ view, places: { mirrors } }: Seen, { nodeId }: MoveEnd): boolean {
  const isBusy = mirrors.hasAnswered(nodeId) && view.get('node', nodeId)?.status.state === 'ready';
  return !mirrors.isHeard(nodeId) && mirrors.silentMs(nodeId) < (isBusy ? PROMOTE_AFTER_MS : FIRST_ANSWER_MS);
}

/** It comes before `handOverProblem`, which would offer to delete this copy. */
function unmarkedRisk(on: Seen): MirrorRisk | undefined {
  const { home } = on.record;
  const names = on.record.names.filter((name) => hasUnmarkedMirror(on, name, home.nodeId));
  return names.length === 0
    ? undefined
    : lasting(
        `the cluster's state does not know that the data has come to ${home.hostname}. Go on with that copy by \`skein volume use --node ${shellWord(home.hostname)} ${names.map(shellWord).join(' ')}\``,
      );
}

/** A node may return from a reboot without DRBD. The error of its next step would not name the remedy. */
function lackOf({ view }: Seen, end: MoveEnd): string | undefined {
  const node = view.get('node', end.nodeId);
  return node?.status.state === 'ready' ? drbdProblem(node) : undefined;
}

function lostHomeRisk(on: Seen): MirrorRisk {
  const { view, record, word, own, other } = on;
  const { home, mirror } = record;
  if (own === undefined && servesUnheard(on)) {
    return lasting(
      `skeind on its home ${home.hostname} does not answer, but the host runs and writes. If that lasts, start skeind there. If the services stand still, power that host off`,
      SHOW_NODES,
    );
  }
  const { fact, cure, before } = homeFault(on);
  if (mirror === undefined || other?.hangs || (other?.disk !== 'whole' && other?.disk !== 'sound')) {
    return lasting(`${fact}, and no other node answers with a whole copy. ${cure}`, SHOW_NODES);
  }
  if (isComplete(record, other)) {
    const obstacle = handOverProblem(view, record);
    return obstacle === undefined
      ? lasting(`${fact}. ${mirror.hostname} takes over within ${PROMOTE_AFTER_MS / 1_000} seconds`)
      : lasting(`${fact}, and ${mirror.hostname} cannot take over, because ${obstacle}`, SHOW_NODES);
  }
  return lasting(
    `${fact}, and the copy on ${mirror.hostname} may lack writes. ${cure}, or ${before}go on with that copy by \`skein volume promote ${word}\``,
    SHOW_NODES,
  );
}

/** @returns `before`: what a person must do before a promotion of the other copy */
function homeFault({ record: { home, state }, word, own }: Seen): Record<'fact' | 'cure' | 'before', string> {
  if (own === undefined) {
    return { fact: `its home ${home.hostname} does not answer`, cure: 'Bring it back', before: '' };
  }
  if (own.hangs) {
    return {
      fact: `the disk of its home ${home.hostname} hangs`,
      cure: 'Mend the disk or restart that host',
      before: 'power it off and ',
    };
  }
  // A home that is alone tries its disk again by itself. While they part, only a person can vouch for it.
  const vouch = `, and then run \`skein volume promote --node ${shellWord(home.hostname)} ${word}\``;
  return {
    fact:
      own.disk === 'failed'
        ? `the disk of its home ${home.hostname} has failed`
        : `a disk has failed during a copy, so its home ${home.hostname} may lack the last writes`,
    cure: `Mend the disk or make room on it${state === 'parting' ? vouch : ''}`,
    before: '',
  };
}

/** While they part, the mirror's last report may be from before it has cut the link. It is as complete then. */
function isComplete(record: Mirror, other: DiskReport): boolean {
  return record.state === 'current' || hasEveryWrite(record, { ...other, link: 'cut' });
}

/** Why writes do not reach a second node. */
function linkRisk(on: Seen): MirrorRisk | undefined {
  const { view, record, word, own, other } = on;
  const { home, mirror } = record;
  if (mirror === undefined) {
    const choice = chooseMirrorNode(on, record, cargoOf(view, record.names, home.nodeId));
    return typeof choice === 'string'
      ? lasting(`no node can keep the second copy, because ${choice}`, SHOW_NODES)
      : passing(`its copy to ${choice.hostname} is about to begin`);
  }
  const lack = lackOf(on, mirror);
  if (lack !== undefined) {
    return lasting(lack, SHOW_NODES);
  }
  if (other === undefined) {
    const way = serves(own)
      ? `choose another node by \`skein volume mirror --node NODE ${word}\``
      : `go on with the copy on ${home.hostname} by \`skein volume promote ${word}\``;
    return lasting(
      `its second node ${mirror.hostname} does not answer. Bring it back, or ${way}`,
      SHOW_NODES,
    );
  }
  if (other.hangs) {
    return lasting(
      `the disk of its second node ${mirror.hostname} hangs. Mend it, or choose another node by \`skein volume mirror --node NODE ${word}\``,
    );
  }
  if (other.problem) {
    return lasting(banOf(on) ?? `its second node ${mirror.hostname} reports an error: ${other.problem}`);
  }
  if (other.disk === 'failed') {
    return lasting(
      `the disk of its second node ${mirror.hostname} has failed. Mend it, or choose another node by \`skein volume mirror --node NODE ${word}\``,
    );
  }
  return own?.link === 'connected'
    ? undefined
    : lasting(
        banOf(on) ??
          `${home.hostname} and ${mirror.hostname} have no link. If that lasts, let ESP (IP protocol 50) and TCP port ${FIRST_MIRROR_PORT + record.number} pass between them`,
      );
}

/** The link stands. */
function copyRisk({ view, places, record, word, own }: Seen): MirrorRisk | undefined {
  const { id, state, names, home, mirror } = record;
  if (state !== 'current') {
    const left = `${mirror?.hostname} still lacks ${binarySize(own?.leftBytes ?? 0)}`;
    return places.mirrors.stillMs(home.nodeId, id) < STALL_MS
      ? passing(`${left}, and the copy advances`)
      : lasting(`${left}, and the copy does not advance. Check the disks and the network of both nodes`);
  }
  const obstacle = handOverProblem(view, record) ?? clusterProblem(view);
  const isWhole = cargoOf(view, names, home.nodeId).names.every((name) => isHeld(view, record, name));
  return obstacle === undefined
    ? undefined
    : lasting(
        `${mirror?.hostname} could not take over, because ${obstacle}`,
        isWhole ? SHOW_NODES : `skein volume mirror ${word}`,
      );
}

/** The mirror is current, but a failover or a reboot would find something missing. */
function readinessRisk(on: Seen): MirrorRisk | undefined {
  const { places, record } = on;
  const image = places.mirrors.imageProblems.get(record.id);
  const kernels = endsOf(record).map((end) => nextKernelProblem(places.mirrors, end));
  const text =
    (image && `its second node ${record.mirror?.hostname} ${image}`) ?? banOf(on) ?? kernels.find(Boolean);
  return text === undefined ? undefined : lasting(text, SHOW_NODES);
}

function banOf({ view, places, record }: Seen): string | undefined {
  return endsOf(record)
    .map(({ nodeId }) => view.get('node', nodeId))
    .map((node) => node && banProblem(places.mirrors, node))
    .find(Boolean);
}
