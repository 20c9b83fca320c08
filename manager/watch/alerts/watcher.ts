// The leader's loop of alerts. It reads the list of findings, stores what `decide` says, and lets the courier deliver it.
// While no channel exists, it has no timer and reads nothing.
import { PassLoop } from '../../../shared/async/pass_loop.ts';
import type { Timer } from '../../../shared/clock.ts';
import type { Finding } from '../../../shared/doctor/finding.ts';
import { titleOf } from '../../../shared/doctor/title.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Watch } from '../../../shared/model/alert.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import type { DataCopy } from '../../../shared/protocol/data.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { Letter, Send } from './channels/api.ts';
import { Courier, type CourierDependencies } from './courier.ts';
import { type Decision, decide, type Look } from './decide.ts';
import { type LastWordsDependencies, lastWordsOf } from './last_words.ts';
import { withPastTimes } from './past_times.ts';
import { hasChannels, putWatch, watchOf } from './records.ts';
import { sightingsOf, unprovenSites } from './sightings.ts';

const LOOK_MS = 5_000;
/** Nodes need a moment to find a new leader and to report their volumes, ms. */
const SETTLE_MS = 20_000;
/** Above the largest entry of the log. */
const LEAST_ROOM_BYTES = 2 * 1024 * 1024;

/** What alerts need of the list. `manager/watch/findings` explains the fields, and itself reads the channels of alerts. */
interface Listed {
  readonly findings: readonly Finding[];
  readonly copies: readonly DataCopy[];
  readonly unexamined: ReadonlySet<string>;
  readonly upTo: number;
  readonly freeBytesOf: (nodeId: Id) => number | undefined;
}

export interface WatcherDependencies extends CourierDependencies {
  readonly logs: LastWordsDependencies['logs'];
  readonly findings: { look(signal: AbortSignal): Promise<Listed> };
}

export class AlertWatcher implements Startable {
  private readonly dependencies: WatcherDependencies;
  private readonly ending = new AbortController();
  private readonly loop: PassLoop;
  private readonly courier: Courier;
  /** Those of the last look. */
  private findings: readonly Finding[] = [];
  private isLooking = false;
  /** What was decided while the disk had no room for it. */
  private unstored: Pick<Watch, 'suspects' | 'alerts' | 'ended' | 'lastNumber'> | undefined;
  private settledAt = 0;
  private timer: Timer | undefined;
  private unwatch = (): void => undefined;

  constructor(dependencies: WatcherDependencies) {
    const { clock, log } = dependencies;
    this.dependencies = dependencies;
    const send: Send = async (channel, letter, signal) =>
      dependencies.send(channel, letter && (await this.withLastWords(letter, signal)), signal);
    this.courier = new Courier({ ...dependencies, send }, { signal: this.ending.signal });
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
    if (!this.isLooking && hasChannels(this.dependencies.store.view)) {
      this.loop.wake();
    }
  }

  private async pass(): Promise<void> {
    const { store, clock, findings } = this.dependencies;
    this.isLooking = hasChannels(store.view);
    if (!this.isLooking) {
      this.unstored = undefined;
      return;
    }
    try {
      const listed = await findings.look(this.ending.signal);
      const look = this.lookOf(listed);
      this.findings = listed.findings;
      if (this.hasNoRoom(listed)) {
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

  /** Adds the log of the site that the title names, while that site still suffers. */
  private async withLastWords(letter: Letter, signal: AbortSignal): Promise<Letter> {
    const leads = (finding: Finding) =>
      finding.site !== undefined && letter.report.title.startsWith(titleOf(finding));
    const site = letter.event === 'end' ? undefined : this.findings.find(leads)?.site;
    return site === undefined
      ? letter
      : { ...letter, lastWords: await lastWordsOf(this.dependencies, site.service, signal) };
  }

  private lookOf({ findings, copies, unexamined, upTo }: Listed): Look {
    const { store } = this.dependencies;
    return {
      sightings: sightingsOf(findings, { view: store.view, copies, now: store.now() }),
      unexamined: new Set([...unexamined, ...unprovenSites(watchOf(store.view), store.view)]),
      isSettled: upTo >= this.settledAt,
    };
  }

  /** A write would end the only manager, and nobody would be told why. Of several managers, another one would lead. */
  private hasNoRoom({ freeBytesOf }: Listed): boolean {
    const [only, other] = this.dependencies.store.view.managers();
    return other === undefined && (freeBytesOf(only?.id ?? '') ?? LEAST_ROOM_BYTES) < LEAST_ROOM_BYTES;
  }

  private decideOn(view: ReadView, look: Look, now: number): Decision {
    return decide(withPastTimes({ ...watchOf(view), ...this.unstored }, now), look, now);
  }

  private recordInMemory(look: Look): void {
    const { store } = this.dependencies;
    const { watch, notices } = this.decideOn(store.view, look, store.timeOfDay());
    const { suspects, alerts, ended, lastNumber } = watch;
    this.unstored = { suspects, alerts, ended, lastNumber };
    for (const notice of notices) {
      this.courier.deliverUnstored(notice);
    }
  }

  private async record(look: Look): Promise<void> {
    const { store, log } = this.dependencies;
    const isNews = !same(this.decideOn(store.view, look, store.timeOfDay()).watch, watchOf(store.view));
    const write = (tx: WriteTransaction) => {
      const { watch, notices } = this.decideOn(tx, look, tx.timeOfDay);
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
