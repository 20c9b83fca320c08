// Takes the record of a mirror one step further, inside a transaction.
import { same } from '../../../shared/model/same.ts';
import type { MoveEnd } from '../../../shared/model/volumes/data_move.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { Random } from '../../../shared/random.ts';
import { cargoOf } from '../move_plan/move_plan.ts';
import type { HomeWriter } from '../homes/marks.ts';
import { type Decision, decide, REPLACE_AFTER_MS, type Sight, serves } from './decide.ts';
import { chooseMirrorNode, mirrorNodeProblem } from './fitness.ts';
import { handOver, handOverProblem } from './hand_over.ts';
import { learned } from './learn.ts';
import {
  ended,
  inNextEpoch,
  openChangeOf,
  originAtHome,
  reportOf,
  withMirrorOn,
} from '../homes/mirror_records.ts';

const KEY_BYTES = 32;
/** A home whose machine stops in order will not answer again soon. The mirror takes over as soon as the link ends. */
const LEFT: Sight = { report: undefined, silentMs: Number.POSITIVE_INFINITY, hangs: false };

export interface MirrorWriter extends HomeWriter {
  readonly random: Random;
}

/** It also changes the homes and tasks of a mirror that fails over. @returns undefined if the record is to go */
export function nextRecord(on: MirrorWriter, stored: Mirror): Mirror | undefined {
  const { tx, places } = on;
  const record = learned(on, stored);
  if (record === undefined || !same(record, stored)) {
    return record;
  }
  const sightOf = (end: MoveEnd | undefined): Sight => ({
    report: reportOf(places.mirrors, record, end),
    silentMs: places.mirrors.silentMs(end?.nodeId ?? ''),
    hangs: places.mirrors.disk(end?.nodeId ?? '', record.id)?.hangs === true,
  });
  const hasHomeLeft = tx.get('node', record.home.nodeId)?.status.hasLeft === true;
  const isMirrorGone = record.mirror !== undefined && tx.get('node', record.mirror.nodeId) === undefined;
  const decision = decide(record, {
    home: hasHomeLeft ? LEFT : sightOf(record.home),
    mirror: sightOf(record.mirror),
    ageMs: isMirrorGone ? REPLACE_AFTER_MS : tx.now - record.changedAt,
    mayFailOver: () => handOverProblem(tx, record) === undefined,
  });
  return withVolumes(on, decided(on, record, decision));
}

function decided(on: MirrorWriter, record: Mirror, decision: Decision): Mirror {
  const { tx, random } = on;
  switch (decision.kind) {
    case 'stay':
      return record;
    case 'made':
      return { ...record, isNew: false };
    case 'link': {
      const linkKey = Buffer.from(random.bytes(KEY_BYTES)).toString('hex');
      return inNextEpoch(tx, record, { state: 'copying', linkKey, wasCurrent: false });
    }
    case 'complete': {
      const { behindSince: _, ...rest } = record;
      return { ...rest, state: 'current', wasCurrent: true, needsFullCopy: false };
    }
    case 'part':
      return inNextEpoch(tx, record, {
        state: 'parting',
        needsFullCopy: record.needsFullCopy || decision.needsFullCopy,
      });
    case 'go-alone':
      return inNextEpoch(tx, record, { state: 'alone', wasCurrent: false });
    case 'fail-over': {
      const next = record.mirror === undefined ? record : handOver(on, record, record.mirror, true);
      return inNextEpoch(tx, next, { state: 'alone', wasCurrent: false });
    }
    case 'copy-anew':
      return inNextEpoch(tx, record, { copy: record.copy + 1, needsFullCopy: false });
    case 'replace':
      return replaced(on, record);
  }
}

/** A successor that no longer fits is forgotten. */
function replaced({ tx, places }: HomeWriter, { successor, ...record }: Mirror): Mirror {
  const sources = { view: tx, places };
  const cargo = cargoOf(tx, record.names, record.home.nodeId);
  const site =
    successor === undefined
      ? chooseMirrorNode(sources, record, cargo)
      : (mirrorNodeProblem(sources, record, cargo, successor) ?? successor);
  const isKept = typeof site === 'string' || site.nodeId === record.mirror?.nodeId;
  return isKept ? record : inNextEpoch(tx, withMirrorOn(record, site));
}

/** Follows what is on the disk. Only an empty disk is ever deleted on both nodes. */
function withVolumes({ tx, places }: HomeWriter, record: Mirror): Mirror {
  if (record.state === 'unknown' || record.state === 'ended') {
    return record;
  }
  const change = openChangeOf(tx, record.id);
  if (record.isNew) {
    return change === undefined ? ended(tx, record, false) : record;
  }
  const report = reportOf(places.mirrors, record, record.home);
  if (report === undefined || !report.isOpen || !serves(report) || change?.mirror.isEnd) {
    return record;
  }
  const names = [...new Set([...report.folders, ...(change?.mirror.names ?? [])])].sort();
  if (names.length === 0) {
    return ended(tx, record, false);
  }
  // After a failover, the record has the new generation before a task has marked the volume.
  const held = report.inside.flatMap(({ name, origin }) => {
    const present = originAtHome(tx, record, name);
    const isKnown = record.held.some((one) => one.name === name && one.origin === present);
    return present !== undefined && (origin === present || isKnown) ? [{ name, origin: present }] : [];
  });
  return { ...record, names, held };
}
