// The metrics of a manager, which its daemon adds to `/metrics`. It counts the work of the control loops from their
// commits, so the loops know nothing of metrics.
import { inSlices } from '../../../shared/async/slices.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import type { Clock } from '../../../shared/clock.ts';
import { metric, seriesBy, tallyMetrics } from '../../../shared/metrics/exposition.ts';
import { ProcessMetrics } from '../../../shared/metrics/process_metrics.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { ManagerMetricsService } from '../../../shared/protocol/figures.ts';
import type { FindingService } from '../../../shared/protocol/findings.ts';
import type { Dispatcher } from '../../dispatcher/dispatcher.ts';
import { listMirrors } from '../../data/mirrors/overview.ts';
import type { RaftStatus } from '../../raft/api.ts';
import type { Commit } from '../../store/api.ts';
import type { ReplicatedStore } from '../../store/store.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { clusterMetrics } from './cluster_metrics.ts';
import { backupMetrics } from './backup_metrics.ts';
import { certificateMetrics } from './certificate_metrics.ts';
import { findingMetrics } from './finding_metrics.ts';
import { mirrorMetrics } from './mirror_metrics.ts';

const TABLES = ['node', 'service', 'task', 'network', 'secret', 'config'] as const;
/** The daemon waits three seconds for all metrics of its manager, ms. */
const FINDINGS_MS = 2_000;

export interface ManagerMetricsDependencies {
  readonly clock: Clock;
  readonly store: ReplicatedStore;
  readonly volumes: VolumePlaces;
  readonly dispatcher: Pick<Dispatcher, 'sessions'>;
  readonly findings: Pick<FindingService, 'list'>;
  readonly raftStatus: () => RaftStatus;
  readonly isLeader: () => boolean;
}

export class ManagerMetrics implements ManagerMetricsService {
  private readonly dependencies: ManagerMetricsDependencies;
  private readonly process: ProcessMetrics;
  /** Counted while this manager leads. */
  private readonly counts = { placed: 0, waitedMs: 0, lostNodes: 0 };
  /** Failed tasks of each service that exists. */
  private readonly failures = new Map<Id, number>();
  private readonly unwatch: () => void;

  constructor(dependencies: ManagerMetricsDependencies) {
    this.dependencies = dependencies;
    this.process = new ProcessMetrics(dependencies, { prefix: 'skein_manager' });
    this.unwatch = dependencies.store.watch((event) => {
      if (event.kind === 'commit' && dependencies.isLeader()) {
        this.count(event.commit);
      } else {
        this.failures.clear();
      }
    });
  }

  stop(): void {
    this.unwatch();
    this.process.stop();
  }

  async read(): Promise<string> {
    const { clock, store, volumes, dispatcher, raftStatus, isLeader } = this.dependencies;
    const { placed, waitedMs, lostNodes } = this.counts;
    const objects = Object.fromEntries(TABLES.map((table) => [table, store.view.count(table)]));
    const queued = [...dispatcher.sessions.values()].reduce((sum, { queue }) => sum + queue.size, 0);
    const findings = isLeader() ? this.readFindings() : '';
    return [
      this.process.read(),
      raftMetrics(raftStatus()),
      metric('skein_store_objects', 'Objects in the store.', seriesBy('kind', objects)),
      tallyMetrics('skein_store_transaction', 'Transactions', store.transactions),
      metric('skein_scheduler_placements_total', 'Tasks that got a node.', placed),
      metric('skein_scheduler_wait_seconds_total', 'Time from creation to placement.', waitedMs / 1000),
      metric('skein_dispatcher_sessions', 'Nodes that are connected.', dispatcher.sessions.size),
      metric('skein_dispatcher_queued_messages', 'Messages that wait to be sent to nodes.', queued),
      metric('skein_dispatcher_lost_nodes_total', 'Times that a node was marked as down.', lostNodes),
      isLeader() ? await inSlices(clock, clusterMetrics(store, this.failures)) : '',
      isLeader() ? await inSlices(clock, backupMetrics(store.view, clock.now())) : '',
      isLeader() ? await inSlices(clock, certificateMetrics(store.view)) : '',
      isLeader() ? mirrorMetrics(listMirrors({ view: store.view, places: volumes })) : '',
      await findings,
    ].join('');
  }

  /** A list that fails or is late must not hide the other metrics. A late one goes on, and serves the next scrape. */
  private async readFindings(): Promise<string> {
    const { clock, findings } = this.dependencies;
    const list = findings.list({ peer: { kind: 'local' }, signal: new AbortController().signal });
    const inTime = withTimeLimit({ clock, limitMs: FINDINGS_MS }, (signal) => untilAborted(list, signal));
    return findingMetrics(await inTime.catch(() => undefined));
  }

  private count({ changes, time }: Commit): void {
    for (const change of changes) {
      if (change.table === 'service' && change.action === 'remove') {
        this.failures.delete(change.object.id);
      } else if (change.table === 'task' && change.action === 'update') {
        this.countTask(change.previous, change.object, time);
      } else if (change.table === 'node' && change.action === 'update') {
        const isLost = change.object.status.state === 'down' && change.previous.status.state !== 'down';
        this.counts.lostNodes += Number(isLost);
      }
    }
  }

  private countTask(previous: Task, { status: { state }, meta, serviceId }: Task, time: number): void {
    if (state === previous.status.state) {
      return;
    }
    if (state === 'assigned') {
      this.counts.placed += 1;
      this.counts.waitedMs += time - meta.createdAt;
    }
    const hasFailed = state === 'failed' || state === 'rejected';
    if (hasFailed && this.dependencies.store.view.get('service', serviceId) !== undefined) {
      this.failures.set(serviceId, (this.failures.get(serviceId) ?? 0) + 1);
    }
  }
}

function raftMetrics({ role, leaderId, term, committed, applied, members, active }: RaftStatus): string {
  return [
    metric('skein_raft_is_leader', '1 on the leader.', Number(role === 'leader')),
    metric('skein_raft_has_leader', '1 if this manager knows a leader.', Number(leaderId !== 0)),
    metric('skein_raft_term', 'Grows with each election.', term),
    metric('skein_raft_committed_index', 'The last entry that a majority has.', committed),
    metric('skein_raft_applied_index', 'The last entry in the store of this manager.', applied),
    metric('skein_raft_members', 'Managers of the cluster.', members.length),
    metric(
      'skein_raft_reachable_members',
      'Managers that the leader hears.',
      role === 'leader' ? active.length : [],
    ),
  ].join('');
}
