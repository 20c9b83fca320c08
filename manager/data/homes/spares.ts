// Knows what else holds the data of a home, a backup or a copy on another node, and which copies hold nothing of their own.
import type { Id } from '../../../shared/model/meta.ts';
import { isSameMark } from '../../../shared/model/volumes/mark.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { type Copy, isFolder, MAX_LINEAGE, markOf } from '../../../shared/model/volumes/volume.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { mirrorOf } from './mirror_records.ts';
import { isNodeAway } from './absent_nodes.ts';
import { lastBackupOf } from './last_backup.ts';
import { lineageOf } from './marks.ts';
import { changeHome } from './change_home.ts';
import { bindingCopies, type CopyRecord, copiesOf, copyOn, isCopyRecord } from './records.ts';
import { type Site, siteOf } from './whereabouts.ts';

export interface SpareSources {
  readonly view: ReadView;
  /** Only the leader has the nodes' reports. Without them, copies that have no record are unknown. */
  readonly places?: VolumePlaces;
}

export function recordOf(view: ReadView, name: string, { nodeId }: Site): CopyRecord | undefined {
  return view
    .byName('volume', name)
    .filter(isCopyRecord)
    .find(({ copy }) => copy.nodeId === nodeId);
}

/** The mirror of a volume of this name whose second node this is. */
export function mirrorOn(view: ReadView, name: string, nodeId: Id): Mirror | undefined {
  return view.byName('mirror', name).find(({ mirror }) => mirror?.nodeId === nodeId);
}

/**
 * True if a mirror has brought the volume to this node, and the records have lost that before the node marked it, as a restored
 * state does. It is most likely the newest copy. But only a mark would prove that it is the same data, so a person must choose it.
 */
export function hasUnmarkedMirror({ view, places }: SpareSources, name: string, nodeId: Id): boolean {
  const record = mirrorOf(view, name, nodeId);
  if (record === undefined || record.state === 'unknown' || record.state === 'ended') {
    return false;
  }
  const bound = bindingCopies(view, name);
  if (bound.length === 0 || bound.some((copy) => copy.nodeId === nodeId)) {
    return false;
  }
  const report = places?.mirrors.disk(nodeId, record.id);
  // Without a report, the store must do. A copy that a person has given up would have a record.
  return report?.isOpen
    ? report.inside.some((one) => one.name === name && one.origin === '')
    : copyOn(view, name, nodeId) === undefined;
}

/** The other nodes of the cluster with a copy that is nobody's home. The one that was left last comes first. */
export function sparesOf({ view, places }: SpareSources, name: string, home: Site): readonly Site[] {
  // Another service may have data of its own under this name.
  const idOf = (copy: Copy | undefined) => copy && markOf(copy)?.id;
  const foreign = copiesOf(view, name)
    .filter(({ state }) => state === 'home')
    .map(idOf)
    .filter((id) => id !== undefined && id !== idOf(copyOn(view, name, home.nodeId)));
  const left = view
    .byName('volume', name)
    .filter(isCopyRecord)
    .filter(({ copy }) => copy.state === 'left' && !foreign.includes(idOf(copy)))
    .sort((a, b) => b.meta.updatedAt - a.meta.updatedAt)
    .map(({ copy }) => copy.nodeId);
  // Nodes do not report a folder that no task writes, but they do report its mark.
  const hasFiles = (nodeId: Id) => places?.marks.get(nodeId, name)?.state !== 'missing';
  const reported = isFolder(name)
    ? (places?.marks.nodesWith(name).filter(hasFiles) ?? [])
    : [...(places?.nodesWith(name) ?? [])];
  // A task cannot start on a disk of a mirror. Only a promotion opens it.
  const disks = view.byName('mirror', name).flatMap(({ mirror, former }) => [mirror, ...former]);
  const unmarked = view
    .byName('mirror', name)
    .map((record) => record.home.nodeId)
    .filter((nodeId) => hasUnmarkedMirror({ view, ...(places && { places }) }, name, nodeId));
  const unrecorded = new Set([...reported, ...unmarked]);
  return [...left, ...[...unrecorded].filter((nodeId) => copyOn(view, name, nodeId) === undefined)]
    .filter((nodeId) => nodeId !== home.nodeId && view.get('node', nodeId) !== undefined)
    .filter((nodeId) => disks.every((disk) => disk?.nodeId !== nodeId))
    .map((nodeId) => siteOf(view, nodeId));
}

/** True if the removal of its node does not give up this home, because the data can still be had. */
export function outlivesNode(sources: SpareSources, record: CopyRecord): boolean {
  const { spec, copy } = record;
  return (
    copy.state === 'home' &&
    copy.storage === 'local' &&
    (mirrorOf(sources.view, spec.name, copy.nodeId)?.mirror !== undefined ||
      lastBackupOf(sources.view, record) !== undefined ||
      sparesOf(sources, spec.name, copy).length > 0)
  );
}

/** After a move has changed the home. A restore or a release leaves data behind that the new home lacks, but a move does not. */
export function noteLineage(tx: WriteTransaction, name: string, from: Site, to: Site): void {
  const source = copyOn(tx, name, from.nodeId);
  const home = copyOn(tx, name, to.nodeId);
  const mark = home && markOf(home);
  if (source !== undefined && home !== undefined && mark !== undefined) {
    changeHome(tx, 'noted', name, {
      ...home,
      lineage: [mark, ...lineageOf(source)].slice(0, MAX_LINEAGE),
      ...(source.beganAt !== undefined && { beganAt: source.beganAt }),
    });
  }
}

/** True if a home that is within reach has all that this left copy has. */
export function isSuperseded(view: ReadView, { spec, copy }: CopyRecord): boolean {
  return copiesOf(view, spec.name)
    .filter(({ state, trouble, nodeId }) => state === 'home' && !trouble && !isNodeAway(view, nodeId))
    .some((home) => lineageOf(home).some((mark) => isSameMark(mark, markOf(copy))));
}
