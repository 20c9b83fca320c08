// Changes the records when the nodes know better. The disks outlive the cluster's state: a host joins again under a new id, an
// older state is restored, or the hosts form a new cluster.
import type { Id } from '../../../shared/model/meta.ts';
import { MAX_MIRRORS, type Mirror } from '../../../shared/model/volumes/mirror.ts';
import { markOf } from '../../../shared/model/volumes/volume.ts';
import type { DiskReport } from '../../../shared/protocol/mirrors.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import type { HomeWriter } from '../homes/marks.ts';
import { copyOn } from '../homes/records.ts';
import { siteOf } from '../homes/whereabouts.ts';
import { doubted, endsOf, inNextEpoch } from '../homes/mirror_records.ts';

interface Holder {
  readonly nodeId: Id;
  readonly report: DiskReport;
}

/** The record for a disk that has none. Undefined if no node has it, or the cluster has no room for it. */
export function foundRecord({ tx, places }: HomeWriter, id: Id): Mirror | undefined {
  const [holder] = newestFirst(places.mirrors.holdersOf(id));
  if (holder === undefined || tx.count('mirror') >= MAX_MIRRORS) {
    return undefined;
  }
  const { names, sizeBytes, number, epoch, copy } = holder.report;
  return {
    id,
    meta: { version: 0, createdAt: tx.now, updatedAt: tx.now },
    names,
    held: [],
    sizeBytes,
    number,
    isLabelled: false,
    isNew: false,
    state: 'unknown',
    epoch,
    changedAt: tx.now,
    home: siteOf(tx, holder.nodeId),
    former: [],
    linkKey: '',
    wasCurrent: false,
    copy,
    needsFullCopy: false,
  };
}

/** @returns undefined if no disk of it is left */
export function learned(on: HomeWriter, record: Mirror): Mirror | undefined {
  const { tx, places } = on;
  const holders = newestFirst(
    places.mirrors.holdersOf(record.id).filter(({ nodeId }) => tx.get('node', nodeId)),
  );
  if (record.state === 'unknown') {
    return resolved(on, record, holders);
  }
  if (holders.some(({ report }) => report.epoch > record.epoch)) {
    return doubted(record);
  }
  const known = [...endsOf(record), ...record.former];
  const stranger = holders.find((holder) => known.every(({ nodeId }) => nodeId !== holder.nodeId));
  if (stranger !== undefined) {
    return withStranger(on, record, stranger);
  }
  const former = record.former.filter(
    ({ nodeId }) => tx.get('node', nodeId) !== undefined && !places.mirrors.hasGivenUp(nodeId, record.id),
  );
  const isLeft = former.length > 0 || endsOf(record).some(({ nodeId }) => tx.get('node', nodeId));
  return isLeft ? { ...record, former } : undefined;
}

function withStranger({ tx, places }: HomeWriter, record: Mirror, { nodeId, report }: Holder): Mirror {
  const site = siteOf(tx, nodeId);
  const asFormer = { ...record, former: [...record.former, { ...site, keepsFiles: report.role === 'home' }] };
  const before = endsOf(record).find((end) => end.nodeId === report.selfId);
  if (before === record.home && record.held.length > 0) {
    // The marks of the volumes decide whether this is the home's host or an older copy of it. See learn_marks.ts.
    const states = record.held.map(({ name, origin }) => {
      const copy = copyOn(tx, name, nodeId);
      return copy !== undefined && markOf(copy)?.origin === origin ? copy.state : undefined;
    });
    if (states.includes('home')) {
      return { ...record, home: site };
    }
    if (states.includes('left')) {
      return asFormer;
    }
    if (record.held.some(({ name }) => copyOn(tx, name, before.nodeId)?.mark !== undefined)) {
      return record;
    }
  }
  // The second node of a mirror has no volumes, and so no marks.
  // A host may join again before its old entry counts as down. It is a clone only if that entry answers later than it does.
  const isClone =
    before !== undefined && places.mirrors.silentMs(before.nodeId) < places.mirrors.silentMs(nodeId);
  if (before === undefined || isClone) {
    return asFormer;
  }
  if (!isNodeAway(tx, before.nodeId)) {
    return record;
  }
  return before === record.home ? { ...record, home: site } : { ...record, mirror: site };
}

/**
 * Only a home that was told to go alone has written without its peer. So such a node, or both nodes of a pair, prove that no
 * newer disk exists, unless a person has promoted one.
 */
function resolved(on: HomeWriter, record: Mirror, holders: readonly Holder[]): Mirror | undefined {
  const { tx, places } = on;
  const [newest, ...others] = holders.filter(({ report }) => report.role !== 'former');
  if (newest === undefined) {
    const hasNone =
      holders.length === 0 &&
      endsOf(record).every(({ nodeId }) => places.mirrors.isHeard(nodeId) || !tx.get('node', nodeId));
    return hasNone ? undefined : record;
  }
  const { role, mode, peerId } = newest.report;
  const peer = others.find(({ report }) => report.selfId === peerId);
  if (role === 'home' && mode === 'alone') {
    const isBehind = peer !== undefined && !(peer.report.role === 'home' && peer.report.mode === 'alone');
    return asReported(on, record, newest, isBehind ? peer : undefined, 'alone');
  }
  if (peer === undefined) {
    return record;
  }
  const [home, mirror] = role === 'home' ? [newest, peer] : [peer, newest];
  // A home that has not heard of its promotion has no newer data either, but its mirror may.
  return asReported(on, record, home, mirror, 'parting');
}

/** Other holders become former nodes in the next pass. */
export function asReported(
  { tx, places }: HomeWriter,
  { mirror: _, ...record }: Mirror,
  home: Holder,
  mirror: Holder | undefined,
  state: 'alone' | 'parting',
): Mirror {
  const reports = places.mirrors.holdersOf(record.id).map(({ report }) => report);
  return inNextEpoch(tx, record, {
    state,
    epoch: Math.max(record.epoch, ...reports.map(({ epoch }) => epoch)),
    home: siteOf(tx, home.nodeId),
    ...(mirror && { mirror: siteOf(tx, mirror.nodeId) }),
    names: home.report.names,
    sizeBytes: Math.max(record.sizeBytes, home.report.sizeBytes),
    copy: home.report.copy,
  });
}

function newestFirst(holders: readonly Holder[]): readonly Holder[] {
  const isHome = ({ report }: Holder) => Number(report.role === 'home');
  return holders.toSorted((a, b) => b.report.epoch - a.report.epoch || isHome(b) - isHome(a));
}
