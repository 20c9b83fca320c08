// Turns the records of mirrors into the orders for one node. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { MoveEnd } from '../../../shared/model/volumes/data_move.ts';
import { type FormerNode, isLinked, type Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { DiskOrder } from '../../../shared/protocol/mirrors.ts';
import type { HomeSources } from '../homes/whereabouts.ts';
import { serves } from './decide.ts';
import { endsOf, reportOf } from '../homes/mirror_records.ts';

export function ordersFor(sources: HomeSources, nodeId: Id): readonly DiskOrder[] {
  return [...sources.view.all('mirror')].flatMap((record) => orderOf(sources, record, nodeId) ?? []);
}

function orderOf(sources: HomeSources, record: Mirror, nodeId: Id): DiskOrder | undefined {
  const { view, places } = sources;
  const { id, epoch, number, names, sizeBytes, copy, state, home } = record;
  const ends = endsOf(record);
  const self = ends.find((end) => end.nodeId === nodeId);
  const former = record.former.find((end) => end.nodeId === nodeId);
  if (state === 'unknown' || (self === undefined && former === undefined)) {
    return undefined;
  }
  const peer = self && ends.find((end) => end !== self);
  const isOnLink = self !== undefined && isLinked(record);
  const addressOf = (end: MoveEnd | undefined) => {
    const node = isOnLink && end ? view.get('node', end.nodeId) : undefined;
    return node?.vtepAddress ?? node?.status.address ?? '';
  };
  const unlinked = state === 'alone' ? 'alone' : 'cut';
  return {
    id,
    epoch,
    number,
    names,
    sizeBytes,
    copy,
    role: self === undefined ? 'former' : self === home ? 'home' : 'mirror',
    mode: isOnLink ? 'linked' : unlinked,
    selfId: nodeId,
    peerId: peer?.nodeId ?? '',
    isNew: record.isNew,
    selfAddress: addressOf(self),
    peerAddress: addressOf(peer),
    linkKey: isOnLink ? record.linkKey : '',
    mayGrow:
      state === 'current' &&
      ends.every((end) => reportOf(places.mirrors, record, end)?.sizeBytes === sizeBytes),
    files: former === undefined ? 'keep' : fateOfFiles(sources, record, former),
  };
}

/** A copy is deleted only while a better one serves, or after the last volume has left the disk. */
function fateOfFiles(
  { places }: HomeSources,
  record: Mirror,
  { keepsFiles }: FormerNode,
): DiskOrder['files'] {
  if (keepsFiles) {
    return 'set-aside';
  }
  return record.state === 'ended' || serves(reportOf(places.mirrors, record, record.home))
    ? 'delete'
    : 'keep';
}
