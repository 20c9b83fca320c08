// Runs on every manager, and tells the channels when there is no leader to do it. Managers that reach each other take turns,
// so that one of them tells. The next leader tells of the end. While there is a leader, this has no timer.
import { PassLoop } from '../../../shared/async/pass_loop.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { nameOf } from '../../../shared/doctor/cluster_checks.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Channel } from '../../../shared/model/alert.ts';
import type { AlertService } from '../../../shared/protocol/alerts.ts';
import type { ManagerState } from '../../../shared/protocol/control.ts';
import type { RaftNode } from '../../raft/api.ts';
import type { Store } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import type { Send } from './channels/api.ts';
import { calmMs, isMuted, LASTING_MS, RELAPSE_MS, REMINDER_MS } from './decide.ts';
import { type OutageMemory, outageReportOf, type ToldOutage } from './outage.ts';
import { standingMutes } from './past_times.ts';
import { channelsOf, watchOf } from './records.ts';

const LOOK_MS = 5_000;
const PROBE_MS = 3_000;
/** Each manager leaves so long to each one before it, ms. That is above a look, a probe and a slow message. */
const TURN_MS = 20_000;
const RETRY_MS = 30_000;

export interface OutageWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly store: Pick<Store, 'view' | 'timeOfDay'>;
  readonly raft: Pick<RaftNode, 'status' | 'onStatus'>;
  readonly send: Send;
  readonly probe: (address: string, nodeId: string, signal: AbortSignal) => Promise<ManagerState>;
  readonly leader: Pick<AlertService, 'endOutage'>;
  readonly memory: OutageMemory;
}

export class OutageWatch implements Startable {
  private readonly dependencies: OutageWatchDependencies;
  private readonly ending = new AbortController();
  private readonly loop: PassLoop;
  /** Since when there is a leader, or none. */
  private phase = { hasLeader: true, since: 0, monotonic: 0 };
  /** Undefined until a channel has taken a message. So a manager that was only cut off has no end to tell. */
  private outage: ToldOutage | undefined;
  private lastEnd = { at: Number.NEGATIVE_INFINITY, relapses: 0 };
  /** When each channel may be tried next, monotonic. */
  private readonly retryAt = new Map<string, number>();
  private saving = Promise.resolve();
  /** Host names of the managers that gave no answer when this one took its turn. */
  private silent: readonly string[] = [];
  private timer: Timer | undefined;
  private unsubscribe = (): void => undefined;

  constructor(dependencies: OutageWatchDependencies) {
    const { clock, log } = dependencies;
    this.dependencies = dependencies;
    this.loop = new PassLoop({ clock, log, pass: () => this.pass() }, { gapMs: 0, retryMs: LOOK_MS });
  }

  /** The other managers ask for this. */
  get hasTold(): boolean {
    return this.outage !== undefined;
  }

  /** Raft must have started. */
  async start(): Promise<void> {
    const { raft, memory } = this.dependencies;
    this.outage = await memory.read();
    this.enter(raft.status().leaderId !== 0);
    this.unsubscribe = raft.onStatus(({ leaderId }) => {
      if ((leaderId !== 0) !== this.phase.hasLeader) {
        this.enter(leaderId !== 0);
      }
    });
  }

  async stop(): Promise<void> {
    this.unsubscribe();
    this.ending.abort();
    await this.loop.stop();
    this.timer?.cancel();
    await this.saving;
  }

  private enter(hasLeader: boolean): void {
    const { clock, store } = this.dependencies;
    this.phase = { hasLeader, since: store.timeOfDay(), monotonic: clock.monotonic() };
    this.plan();
  }

  private plan(): void {
    this.timer?.cancel();
    const hasWork = !this.phase.hasLeader || this.outage !== undefined;
    if (hasWork && !this.ending.signal.aborted) {
      this.timer = this.dependencies.clock.after(LOOK_MS, () => this.loop.wake());
    }
  }

  private async pass(): Promise<void> {
    const { clock, store } = this.dependencies;
    const { hasLeader, monotonic } = this.phase;
    const lastedMs = clock.monotonic() - monotonic;
    const mutes = standingMutes(watchOf(store.view), store.timeOfDay());
    if (hasLeader) {
      await this.endIfCalm(lastedMs);
    } else if (lastedMs >= LASTING_MS && !isMuted(mutes, [])) {
      await this.tell(lastedMs);
    }
    this.plan();
  }

  private async tell(lastedMs: number): Promise<void> {
    const { clock, store } = this.dependencies;
    const due = channelsOf(store.view).filter(
      ({ name, type }) =>
        type !== 'heartbeat' &&
        clock.monotonic() >= (this.retryAt.get(name) ?? 0) &&
        store.timeOfDay() - (this.toldAt(name) ?? 0) >= REMINDER_MS,
    );
    if (due.length === 0 || !(this.hasTold || (await this.hasTurn(lastedMs))) || this.phase.hasLeader) {
      return;
    }
    for (const channel of due) {
      this.retryAt.set(channel.name, clock.monotonic() + RETRY_MS);
      void this.sendTo(channel, this.outage?.since ?? this.phase.since);
    }
  }

  private toldAt(name: string): number | undefined {
    return this.outage?.told.find(({ channel }) => channel === name)?.at;
  }

  /**
   * A manager that has a leader means that only this one is cut off. The leader tells of that. A manager stays silent too
   * if it was removed, or if the majority has another root certificate. The cluster then goes on without it.
   */
  private async hasTurn(lastedMs: number): Promise<boolean> {
    const { clock, raft, probe } = this.dependencies;
    const { raftId, members } = raft.status();
    const limit = { clock, limitMs: PROBE_MS, signal: this.ending.signal };
    const others = members.filter((member) => member.raftId !== raftId);
    const refusals: string[] = [];
    const answers = await Promise.all(
      others.map((member) =>
        withTimeLimit(limit, (signal) => probe(member.address, member.nodeId, signal)).then(
          (state) => ({ ...state, isBefore: member.raftId < raftId }),
          (error: unknown) => {
            refusals.push(error instanceof SkeinError ? error.code : '');
            return undefined;
          },
        ),
      ),
    );
    this.silent = others
      .filter((_, at) => answers[at] === undefined)
      .map(({ nodeId }) => this.nameOf(nodeId));
    const before = answers.filter((answer) => answer?.isBefore).length;
    const strangers = refusals.filter((code) => code === 'certificate-untrusted').length;
    const isLeftBehind = refusals.includes('certificate-revoked') || strangers > members.length / 2;
    return (
      !isLeftBehind &&
      lastedMs >= LASTING_MS + before * TURN_MS &&
      !answers.some((answer) => answer?.hasQuorum || answer?.hasToldOutage)
    );
  }

  private async sendTo(channel: Channel, since: number): Promise<void> {
    const { store, log, send } = this.dependencies;
    const letter = {
      event: this.toldAt(channel.name) === undefined ? 'begin' : 'reminder',
      at: store.timeOfDay(),
      report: outageReportOf(this.hostname(), since, this.silent),
      clusterId: clusterOf(store.view)?.id ?? '',
      serial: 0,
      missed: 0,
    } as const;
    try {
      await send(channel, letter, this.ending.signal);
    } catch (error) {
      log.warn({ channel: channel.name, error: errorMessage(error) }, 'a channel of alerts fails');
      return;
    }
    const others = this.outage?.told.filter((one) => one.channel !== channel.name) ?? [];
    this.remember({ since, told: [...others, { channel: channel.name, at: letter.at }] });
    // A leader may have come meanwhile, and ended the timer.
    this.plan();
  }

  private async endIfCalm(lastedMs: number): Promise<void> {
    const { leader } = this.dependencies;
    const { outage, lastEnd } = this;
    const relapses = (outage?.since ?? 0) - lastEnd.at < RELAPSE_MS ? lastEnd.relapses + 1 : 0;
    if (outage === undefined || lastedMs < calmMs(relapses)) {
      return;
    }
    const until = this.phase.since;
    await leader.endOutage(
      {
        hostname: this.hostname(),
        since: outage.since,
        until,
        told: outage.told.map(({ channel }) => channel),
      },
      { peer: { kind: 'local' }, signal: this.ending.signal },
    );
    this.lastEnd = { at: until, relapses };
    this.retryAt.clear();
    this.remember(undefined);
  }

  private remember(outage: ToldOutage | undefined): void {
    const { memory, log } = this.dependencies;
    this.outage = outage;
    this.saving = this.saving
      .then(() => memory.write(outage))
      .catch((error: unknown) =>
        log.warn({ error: errorMessage(error) }, 'cannot note what was told of an outage'),
      );
  }

  private hostname(): string {
    const { raftId, members } = this.dependencies.raft.status();
    return this.nameOf(members.find((member) => member.raftId === raftId)?.nodeId ?? '');
  }

  private nameOf(nodeId: string): string {
    const node = this.dependencies.store.view.get('node', nodeId);
    return node === undefined ? nodeId : nameOf(node);
  }
}
