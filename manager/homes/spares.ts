// Finds what else holds the data of a home: a backup, or a copy on another node. Pure.
import { isFolder } from '../../shared/model/volumes/volume.ts';
import type { ReadView } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import { type CopyRecord, copyOn, isCopyRecord } from './records.ts';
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

/** 0 if no backup can be restored. */
export function backedUpAt(view: ReadView, { copy }: CopyRecord): number {
  return clusterOf(view)?.backups === undefined ? 0 : (copy.backup?.goodAt ?? 0);
}

/** The other nodes of the cluster with a copy that is nobody's home. The one that was left last comes first. */
export function sparesOf({ view, places }: SpareSources, name: string, home: Site): readonly Site[] {
  const left = view
    .byName('volume', name)
    .filter(isCopyRecord)
    .filter(({ copy }) => copy.state === 'left')
    .sort((a, b) => b.meta.updatedAt - a.meta.updatedAt)
    .map(({ copy }) => copy.nodeId);
  const reported = isFolder(name) ? [] : [...(places?.nodesWith(name) ?? [])];
  return [...left, ...reported.filter((nodeId) => copyOn(view, name, nodeId) === undefined)]
    .filter((nodeId) => nodeId !== home.nodeId && view.get('node', nodeId) !== undefined)
    .map((nodeId) => siteOf(view, nodeId));
}

/** The node as which the home's host has joined again, if it may have the data. Nodes do not report unused folders. */
export function namesakeWith({ view, places }: SpareSources, name: string, home: Site): Site | undefined {
  const node = [...view.all('node')].find(
    ({ id, description, status }) =>
      id !== home.nodeId &&
      status.state === 'ready' &&
      description?.hostname === home.hostname &&
      (isFolder(name) || places?.get(id, name) !== undefined),
  );
  return node && siteOf(view, node.id);
}

/** True if the removal of its node does not give up this home, because the data can still be had. */
export function outlivesNode(sources: SpareSources, record: CopyRecord): boolean {
  const { spec, copy } = record;
  return (
    copy.state === 'home' &&
    copy.storage === 'local' &&
    (backedUpAt(sources.view, record) > 0 ||
      sparesOf(sources, spec.name, copy).length > 0 ||
      namesakeWith(sources, spec.name, copy) !== undefined)
  );
}
