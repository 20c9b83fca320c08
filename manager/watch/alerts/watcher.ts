// The leader's loop of alerts. It looks at the cluster, stores what `decide` says, and lets the courier deliver it.
// While no channel exists, it has no timer and reads nothing.
import { PassLoop } from '../../../shared/async/pass_loop.ts';
import type { Timer } from '../../../shared/clock.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Watch } from '../../../shared/model/alert.ts';
import { same } from '../../../shared/model/same.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import {
  type ClusterFindings,
  type ClusterFindingsDependencies,
  clusterFindings,
} from '../findings/cluster_findings.ts';
import { Courier, type CourierDependencies } from './courier.ts';
import { type Decision, decide, type Look } from './decide.ts';
import { NodeRounds, type NodeRoundsDependencies } from '../findings/node_rounds.ts';
import { hasChannels, putWatch, watchOf } from './records.ts';
import { sightingsOf } from './sightings.ts';

const LOOK_MS = 5_000;
/** Nodes need a moment to find a new leader and to report their volumes, ms. */
const SETTLE_MS = 20_000;
/** Findings also come and go with time, so those of an unchanged store are used only so long, ms. */
const UNCHANGED_MS = 20_000;
/** A large store is read less often: every 30 seconds at 150,000 tasks. */
const MS_PER_TASK = 0.2;
/** Above the largest entry of the log. */
const LEAST_ROOM_BYTES = 2 * 1024 * 1024;

export type WatcherDependencies = ClusterFindingsDependencies & CourierDependencies & NodeRoundsDependencies;

export class AlertWatcher implements Startable {
  private readonly dependencies: WatcherDependencies;
  private readonly ending = new AbortController();
  private readonly loop: PassLoop;
  private readonly courier: Courier;
  private rounds: NodeRounds | undefined;
  private last: (ClusterFindings & { readonly at: number }) | undefined;
  /** What was decided while the disk had no room for it. */
  private unstored: Pick<Watch, 'suspects' | 'alerts' | 'ended' | 'lastNumber'> | undefined;
  private hasChanged = false;
  private settledAt = 0;
  private timer: Timer | undefined;
  private unwatch = (): void => undefined;

  constructor(dependencies: WatcherDependencies) {
    const { clock, log } = dependencies;
    this.dependencies = dependencies;
    this.courier = new Courier(dependencies, { signal: this.ending.signal });
    this.loop = new PassLoop({ clock, log, pass: () => this.pass() }, { gapMs: 0, retryMs: LOOK_MS });
  }

  async start(): Promise<void> {
    const { store, clock } = this.dependencies;
    this.settledAt = clock.monotonic() + SETTLE_MS;
    this.unwatch = store.watch(() => this.onChange());
    this.onChange();
  }

  async stop(): Promise<void> {
    this.unwatch();
    this.ending.abort();
    await this.loop.stop();
    this.timer?.cancel();
  }

  private onChange(): void {
    this.hasChanged = true;
    if (this.rounds === undefined && hasChannels(this.dependencies.store.view)) {
      this.loop.wake();
    }
  }

  private async pass(): Promise<void> {
    const { store, clock } = this.dependencies;
    if (!hasChannels(store.view)) {
      this.rounds = undefined;
      this.last = undefined;
      this.unstored = undefined;
      return;
    }
    this.rounds ??= new NodeRounds(this.dependencies);
    try {
      const look = await this.look(this.rounds);
      if (this.hasNoRoom(this.rounds)) {
        this.recordInMemory(look);
      } else {
        await this.record(look);
      }
      // After the look, so that a leader that cannot look sends no heartbeat.
      this.courier.beat();
    } finally {
      this.courier.deliver();
    }
    this.timer?.cancel();
    this.timer = clock.after(LOOK_MS, () => this.loop.wake());
  }

  private async look(rounds: NodeRounds): Promise<Look> {
    const { store, clock } = this.dependencies;
    const { findings, copies, at } = await this.ofCluster();
    const { view } = store;
    const ofNodes = rounds.look([...view.all('node')], this.ending.signal);
    return {
      sightings: sightingsOf([...findings, ...ofNodes.findings], { view, copies, now: store.now() }),
      unexamined: ofNodes.unexamined,
      isSettled: (this.hasChanged ? at : clock.monotonic()) >= this.settledAt,
    };
  }

  private async ofCluster(): Promise<ClusterFindings & { readonly at: number }> {
    const { store, clock } = this.dependencies;
    const at = clock.monotonic();
    const goodForMs = Math.max(this.hasChanged ? 0 : UNCHANGED_MS, store.view.count('task') * MS_PER_TASK);
    if (this.last === undefined || at - this.last.at >= goodForMs) {
      this.hasChanged = false;
      this.last = { ...(await clusterFindings(this.dependencies, this.ending.signal)), at };
    }
    return this.last;
  }

  /** A write would end the only manager, and nobody would be told why. Of several managers, another one would lead. */
  private hasNoRoom(rounds: NodeRounds): boolean {
    const [only, other] = this.dependencies.store.view.managers();
    return other === undefined && (rounds.freeBytesOf(only?.id ?? '') ?? LEAST_ROOM_BYTES) < LEAST_ROOM_BYTES;
  }

  private decideOn(view: ReadView, look: Look, now: number): Decision {
    return decide({ ...watchOf(view), ...this.unstored }, look, now);
  }

  private recordInMemory(look: Look): void {
    const { store } = this.dependencies;
    const { watch, notices } = this.decideOn(store.view, look, store.now());
    const { suspects, alerts, ended, lastNumber } = watch;
    this.unstored = { suspects, alerts, ended, lastNumber };
    for (const notice of notices) {
      this.courier.deliverUnstored(notice);
    }
  }

  private async record(look: Look): Promise<void> {
    const { store, log } = this.dependencies;
    const isNews = !same(this.decideOn(store.view, look, store.now()).watch, watchOf(store.view));
    const write = (tx: WriteTransaction) => {
      const { watch, notices } = this.decideOn(tx, look, tx.now);
      putWatch(tx, watch, notices);
      return notices;
    };
    const told = isNews ? await store.update((tx) => (hasChannels(tx) ? write(tx) : [])) : [];
    this.unstored = undefined;
    for (const { event, report } of told) {
      log.info({ event, alert: report.title }, 'an alert has a message');
    }
  }
}
