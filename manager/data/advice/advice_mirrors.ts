// What a mirror offers when its home is out of reach, and why a label has not got its mirror. Pure.
import { binarySize } from '../../../shared/formats/units.ts';
import { dataClaim, hasEnded } from '../../../shared/model/operation.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import { shellWord } from '../../../shared/text.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import type { HomeSources } from '../homes/whereabouts.ts';
import { wishProblem } from '../mirrors/begin.ts';
import { PROMOTE_AFTER_MS } from '../mirrors/decide.ts';
import { handOverProblem } from '../mirrors/hand_over.ts';
import { type LabelledGroup, labelledGroups } from '../mirrors/labels.ts';
import { mirrorOf } from '../homes/mirror_records.ts';
import { operationsIn } from '../../operations/records.ts';
import { type Case, freeingCommands, isActive } from './advice_case.ts';
import { activateCommand, way } from '../words/advice_commands.ts';

export interface MirrorWays {
  /** These keep every write. */
  readonly whole: readonly Way[];
  /** These may lose the latest writes, but fewer than a backup. */
  readonly lossy: readonly Way[];
  /** The mirror takes over if the home is dead, so no way that loses data is needed. */
  readonly suffices: boolean;
  /** False if the mirror's node is away too. A backup then helps sooner. */
  readonly isUp: boolean;
}

export interface UnmetLabel {
  /** The first volume of the group. */
  readonly name: string;
  readonly nodeId: string;
  readonly text: string;
}

export function mirrorIn({ view, names, home }: Case): Mirror | undefined {
  return names.map((name) => mirrorOf(view, name, home.nodeId)).find(Boolean);
}

/** For a home that is down or was removed. */
export function mirrorWays(on: Case): MirrorWays {
  const { view } = on;
  const record = mirrorIn(on);
  const site = record?.mirror;
  if (record === undefined || site === undefined || view.get('node', site.nodeId) === undefined) {
    return { whole: [], lossy: [], suffices: false, isUp: false };
  }
  const { state, wasCurrent, behindSince } = record;
  const isUp = !isNodeAway(view, site.nodeId);
  const opening = [
    ...(isUp && !isActive(view, site) ? [activateCommand(view, site)] : []),
    ...freeingCommands(on, site),
  ];
  const mayTakeOver = wasCurrent && isUp && handOverProblem(view, record) === undefined;
  const waiting = way(
    'return',
    `wait for its mirror on ${site.hostname}, which takes over within ${PROMOTE_AFTER_MS / 1_000} seconds if it has every write and the host is dead`,
  );
  if (wasCurrent && isUp && opening.length > 0) {
    const opened = way('promote', `let its mirror on ${site.hostname} take over with`, opening);
    return { whole: [opened], lossy: [], suffices: false, isUp };
  }
  const suffices = mayTakeOver && state === 'current';
  const disk = on.places?.mirrors.disk(site.nodeId, record.id)?.disk;
  const hasCopy = (wasCurrent || behindSince !== undefined || state === 'unknown') && disk !== 'partial';
  const promotion = way(
    'promote',
    `${isUp ? '' : `bring back ${site.hostname} and `}go on from its mirror on ${site.hostname}, which may lack the last writes, with`,
    [...opening, `skein volume promote ${shellWord(record.names[0] ?? '')}`],
  );
  return {
    whole: mayTakeOver ? [waiting] : [],
    lossy: hasCopy && !suffices ? [promotion] : [],
    suffices,
    isUp,
  };
}

/** The groups of this service that lack the mirror of their label, unless the leader is making it or is about to. */
export function unmetLabels(sources: HomeSources, service: Service): readonly UnmetLabel[] {
  return labelledGroups(sources.view, service).flatMap((group) => {
    const text = unmetText(sources, group);
    return text === undefined ? [] : [{ name: group.cargo.names[0] ?? '', nodeId: group.home.nodeId, text }];
  });
}

function unmetText(sources: HomeSources, { home, cargo, sizeBytes }: LabelledGroup): string | undefined {
  const { view } = sources;
  const { names } = cargo;
  const record = names.map((name) => mirrorOf(view, name, home.nodeId)).find(Boolean);
  if (record && record.sizeBytes >= sizeBytes && names.every((name) => record.names.includes(name))) {
    return undefined;
  }
  const claims = names.map(dataClaim);
  const operations = operationsIn(view).filter((one) => one.claims.some((claim) => claims.includes(claim)));
  const last = operations.findLast(({ kind }) => kind === 'mirror');
  const failure =
    last === undefined || last.state === 'done'
      ? undefined
      : `the last try has ${last.state === 'failed' ? `failed: ${last.error}` : 'been cancelled'}`;
  const wish = { name: names[0] ?? '', home, sizeBytes: Math.max(sizeBytes, record?.sizeBytes ?? 0) };
  const reason = operations.every(hasEnded) ? (wishProblem(sources, wish) ?? failure) : undefined;
  const present =
    record === undefined
      ? 'has no mirror'
      : record.sizeBytes < sizeBytes
        ? `has a mirror of only ${binarySize(record.sizeBytes)}`
        : 'is only in part on its mirror';
  return (
    reason && `${present}, although its label asks for one of ${binarySize(sizeBytes)}, because ${reason}`
  );
}
