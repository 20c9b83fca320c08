// The leader's one list of findings: the checks of its store, and those of the facts of each node. It has no timer.
// A reader makes it look again at what has become too old, so a cluster that nobody watches pays nothing.
import { SharedWork } from '../../../shared/async/shared_work.ts';
import { endsWithin } from '../../../shared/async/time_limit.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import type { FindingList } from '../../../shared/api/findings.ts';
import { withBehindManagers } from '../../../shared/doctor/cluster_checks.ts';
import { writeFindings } from '../../../shared/doctor/finding_list.ts';
import { checkAnswers } from '../../../shared/doctor/site_checks.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ExamineRequest, FindingService } from '../../../shared/protocol/findings.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { leaderMoved } from '../../../shared/rpc/errors.ts';
import type { ReplicatedStore } from '../../store/store.ts';
import {
  type ClusterFindings,
  type ClusterFindingsDependencies,
  clusterFindings,
} from './cluster_findings.ts';
import { type NodeFindings, NodeRounds, type NodeRoundsDependencies } from './node_rounds.ts';

/** Findings also come and go with time, so those of an unchanged store are used only so long, ms. */
const UNCHANGED_MS = 20_000;
/** However many read the list, a store that changes is read at most once in this time, ms. */
const CHANGED_MS = 1_000;
/** A large store is read less often: every 30 seconds at 150,000 tasks. */
const MS_PER_TASK = 0.2;
/** A reader waits so long for the nodes that were asked for it. Later answers are in its next list, ms. */
const PATIENCE_MS = 1_000;

export interface FindingKeeperDependencies extends ClusterFindingsDependencies, NodeRoundsDependencies {
  readonly store: ReplicatedStore;
}

/** `findings` has those of the cluster and of the nodes. */
export interface KeptFindings extends ClusterFindings, NodeFindings {
  /** The findings have all changes of the store up to this monotonic time. */
  readonly upTo: number;
}

interface StoreLook extends ClusterFindings {
  /** Monotonic. */
  readonly at: number;
  readonly version: number;
}

export class FindingKeeper implements FindingService, Startable {
  private readonly dependencies: FindingKeeperDependencies;
  private readonly storeLooks = new SharedWork<StoreLook>();
  private readonly wholeRounds = new WorkQueue();
  private nextWholeRound: Promise<void> | undefined;
  private ending = new AbortController();
  private rounds: NodeRounds;
  private last: StoreLook | undefined;

  constructor(dependencies: FindingKeeperDependencies) {
    this.dependencies = dependencies;
    this.rounds = new NodeRounds(dependencies, { signal: this.ending.signal });
  }

  async start(): Promise<void> {
    this.last = undefined;
  }

  /** Forgets the nodes' answers, because another leader sees what happens next. */
  async stop(): Promise<void> {
    this.ending.abort(leaderMoved(''));
    this.ending = new AbortController();
    this.rounds = new NodeRounds(this.dependencies, { signal: this.ending.signal });
  }

  /** For the alerts. It waits for no node. */
  async look(signal: AbortSignal): Promise<KeptFindings> {
    const kept = this.withNodes(await this.ofStore(signal));
    void this.rounds.askDue();
    return kept;
  }

  async list({ signal }: CallContext): Promise<FindingList> {
    await endsWithin(this.dependencies.clock, PATIENCE_MS, this.rounds.askDue());
    return listOf(this.withNodes(await this.ofStore(signal)));
  }

  async examine({ askerId }: ExamineRequest, { signal }: CallContext): Promise<FindingList> {
    const { ending } = this;
    // A round that has begun may have seen a node before its repair. So callers share the one after it.
    this.nextWholeRound ??= this.wholeRounds.run(() => {
      this.nextWholeRound = undefined;
      return this.rounds.askAll();
    });
    await untilAborted(this.nextWholeRound, signal);
    ending.signal.throwIfAborted();
    return listOf(this.withNodes(await this.readStore(signal, askerId)));
  }

  private withNodes({ at, version, ...ofStore }: StoreLook): KeptFindings {
    const { store, clock } = this.dependencies;
    const ofNodes = this.rounds.judge();
    const ofAnswers = checkAnswers(ofStore.domains, ofNodes.siteAnswers, ofStore.findings);
    const findings = [...ofAnswers, ...ofStore.findings, ...ofNodes.findings];
    return {
      ...ofStore,
      ...ofNodes,
      findings: withBehindManagers(findings, ofNodes.behind, [...store.view.all('node')]),
      upTo: version === store.version ? clock.monotonic() : at,
    };
  }

  private async ofStore(signal: AbortSignal): Promise<StoreLook> {
    const { store, clock } = this.dependencies;
    const { last } = this;
    const leastMs = last?.version === store.version ? UNCHANGED_MS : CHANGED_MS;
    const goodForMs = Math.max(leastMs, store.view.count('task') * MS_PER_TASK);
    return last !== undefined && clock.monotonic() - last.at < goodForMs
      ? last
      : this.storeLooks.run('', (shared) => this.readStore(shared), signal);
  }

  private async readStore(signal: AbortSignal, askerId?: Id): Promise<StoreLook> {
    const { store, clock } = this.dependencies;
    const begun = { at: clock.monotonic(), version: store.version };
    const look = { ...(await clusterFindings(this.dependencies, signal, askerId)), ...begun };
    if (this.last === undefined || this.last.at <= look.at) {
      this.last = look;
    }
    return look;
  }
}

function listOf({ findings, examinedNodes }: KeptFindings): FindingList {
  return writeFindings({ scope: 'cluster', examinedNodes, findings });
}
