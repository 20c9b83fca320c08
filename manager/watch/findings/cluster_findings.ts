// Runs the doctor's checks of the cluster on the leader's own store. It asks no node.
import type { DomainList } from '../../../shared/api/domain_list.ts';
import { inSlices, mapped } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import { checkCluster } from '../../../shared/doctor/cluster_checks.ts';
import { grantsAmong } from '../../../shared/model/access.ts';
import type { Finding } from '../../../shared/doctor/finding.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import type { DataCopy, DataList } from '../../../shared/protocol/data.ts';
import type { LoneImage } from '../../../shared/protocol/images.ts';
import { withAdvice } from '../../data/advice/advised_copies.ts';
import { inventory } from '../../data/advice/inventory.ts';
import { backupStatus } from '../../data/backup_status/backups.ts';
import { dataNoter } from '../../control/calls/data_notes.ts';
import { listMirrors } from '../../data/mirrors/overview.ts';
import { listDomains } from '../overview/domains.ts';
import { allReleases } from '../../stacks/release_configs.ts';
import type { Store } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { withHiddenOutput } from '../alerts/last_words.ts';
import { channelViews } from '../alerts/records.ts';
import { orNone } from './earlier_leader.ts';

export interface ClusterFindingsDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly volumes: VolumePlaces;
  readonly loneImages: (signal: AbortSignal) => Promise<readonly LoneImage[]>;
  /** For a manager that does not lead, because nodes report their volumes only to the leader. */
  readonly leader?: Pick<ControlService, 'listData' | 'listMirrors'>;
}

export interface ClusterFindings {
  readonly findings: readonly Finding[];
  readonly copies: readonly DataCopy[];
  readonly domains: DomainList;
}

export async function clusterFindings(
  dependencies: ClusterFindingsDependencies,
  signal: AbortSignal,
  answeringNodeId?: Id,
): Promise<ClusterFindings> {
  const { store, clock, volumes, loneImages } = dependencies;
  const { copies, mirrors, setAside } = await reportedData(dependencies, signal);
  const domains = await inSlices(clock, listDomains(store.view, store.timeOfDay()), signal);
  const services = [...store.view.all('service')];
  const withNote = dataNoter(store.view, volumes, store.timeOfDay());
  const shown = mapped(store.scan('task', {}), (task) => withNote(withHiddenOutput(store.view, task)));
  const tasks = await inSlices(clock, shown, signal);
  const lone = await loneImages(signal);
  const { view } = store;
  const cluster = {
    timeOfDay: store.timeOfDay(),
    nodes: [...view.all('node')],
    answeringNodeId,
    hasAutolock: [...view.all('cluster')].some(({ spec }) => spec.encryption.autoLockManagers),
    services,
    tasks,
    copies,
    backups: backupStatus(view),
    domains: oneDomainEach(domains),
    releases: allReleases(view),
    loneImages: lone,
    mirrors,
    setAside,
    channels: channelViews(view),
    grants: grantsAmong(view.all('access')),
  };
  return { findings: checkCluster(cluster, store.now()), copies, domains };
}

async function reportedData(
  { store, clock, volumes, leader }: ClusterFindingsDependencies,
  signal: AbortSignal,
) {
  if (leader !== undefined) {
    const context = { peer: { kind: 'local' }, signal } as const;
    const none: DataList = { copies: [], omitted: 0 };
    const { copies, setAside } = await leader.listData({ node: '' }, context).catch(orNone(none));
    return { copies, setAside, mirrors: await leader.listMirrors(context).catch(orNone([])) };
  }
  const sources = { view: store.view, places: volumes, now: store.timeOfDay() };
  const found = await inSlices(clock, inventory(sources, undefined), signal);
  const { copies, setAside } = await inSlices(clock, withAdvice(sources, found), signal);
  return { copies, setAside, mirrors: listMirrors({ view: store.view, places: volumes }) };
}

/** The list merges faults with equal texts. Texts change, so a merged fault has no stable identity. */
function oneDomainEach(list: DomainList): DomainList {
  const Faults = list.Faults.flatMap((fault) =>
    fault.Domains.length === 0 ? fault : fault.Domains.map((name) => ({ ...fault, Domains: [name] })),
  );
  return { ...list, Faults };
}
