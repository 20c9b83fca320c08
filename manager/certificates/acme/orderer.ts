// The leader's loop that starts an attempt for each host whose ACME certificate is due, a few at a time. It also has the
// CA's advice fetched, and the TXT records of ended attempts removed.
import { PendingWork } from '../../../shared/async/pending_work.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import { ISSUERS_ID } from '../../../shared/model/certificate.ts';
import type { StoreChange } from '../../store/api.ts';
import { DueLoop } from '../../store/loops/due_loop.ts';
import { ChallengeRecords, recordOf } from '../dns/records.ts';
import { attemptTime } from '../policy.ts';
import { changesSettings, settingsOf } from '../served.ts';
import { coveringWildcard, hostsConcerned } from '../wildcards.ts';
import { Adviser } from './adviser.ts';
import { Attempt } from './attempt.ts';
import { type AcmeDependencies, AcmeSession } from './session.ts';

/** Let's Encrypt takes 20 requests a second from one address. */
const AT_ONCE = 4;
/** After an attempt that could not even store its failure. */
const PAUSE_MS = 10_000;
/** A wildcard domain may come and go without a change of any certificate. */
const COVERED_LOOK_MS = 30_000;

export class Orderer implements Startable {
  private readonly dependencies: AcmeDependencies;
  private readonly loop: DueLoop;
  private readonly waiting = new Set<string>();
  private readonly running = new Set<string>();
  private readonly pending = new PendingWork();
  private readonly records: ChallengeRecords;
  /** Outlasts the sessions, so that a record is removed by the hook that has set it. */
  private readonly stopping = new AbortController();
  private session: AcmeSession | undefined;
  private adviser: Adviser | undefined;

  constructor(dependencies: AcmeDependencies) {
    this.dependencies = dependencies;
    this.records = new ChallengeRecords(dependencies);
    this.loop = new DueLoop(dependencies, {
      isByTimeOfDay: true,
      all: () => this.beginSession(),
      affectedBy: (change) => this.affectedBy(change),
      handle: async (host) => this.handle(host),
    });
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.session?.end();
    this.session = undefined;
    await this.loop.stop();
    await this.pending.settled();
  }

  /** @returns all hosts */
  private beginSession(): readonly string[] {
    const { view } = this.dependencies.store;
    const settings = settingsOf(view);
    this.session?.end();
    this.session = settings && new AcmeSession(this.dependencies, settings);
    this.adviser = this.session && new Adviser(this.dependencies, this.session);
    return Array.from(view.all('certificate'), ({ id }) => id);
  }

  private affectedBy(change: StoreChange): readonly string[] {
    if (changesSettings(change)) {
      return this.beginSession();
    }
    return change.table === 'certificate' ? hostsConcerned(this.dependencies.store.view, change) : [];
  }

  private handle(host: string): number | undefined {
    const { store } = this.dependencies;
    if (this.running.has(host)) {
      return undefined;
    }
    // It does not queue, because the running attempts may wait for the name of its record.
    if (recordOf(store.view, host) !== undefined) {
      void this.pending.add(this.work(host));
      return undefined;
    }
    const dueAt = this.dueAt(host);
    if (dueAt > store.timeOfDay()) {
      return Number.isFinite(dueAt) ? dueAt : undefined;
    }
    this.waiting.add(host);
    this.startWaiting();
    return undefined;
  }

  private dueAt(host: string): number {
    const { orderAt, adviceAt } = this.timesOf(host);
    return Math.min(orderAt, adviceAt);
  }

  /** Infinity: never. */
  private timesOf(host: string): { readonly orderAt: number; readonly adviceAt: number } {
    const { view } = this.dependencies.store;
    const now = this.dependencies.store.timeOfDay();
    const certificate = view.get('certificate', host);
    const issuers = view.get('issuers', ISSUERS_ID);
    const orderAt =
      certificate && issuers && this.session && attemptTime(certificate, issuers, this.session.settings, now);
    if (certificate === undefined || orderAt === undefined) {
      this.adviser?.forget(host);
      return { orderAt: Infinity, adviceAt: Infinity };
    }
    if (coveringWildcard(view, host) !== undefined) {
      return { orderAt: now + COVERED_LOOK_MS, adviceAt: Infinity };
    }
    return { orderAt, adviceAt: this.adviser?.dueAt(certificate) ?? Infinity };
  }

  private startWaiting(): void {
    for (const host of this.waiting) {
      if (this.session === undefined || this.running.size >= AT_ONCE) {
        return;
      }
      this.waiting.delete(host);
      if (!this.running.has(host) && this.dueAt(host) <= this.dependencies.store.timeOfDay()) {
        void this.pending.add(this.work(host));
      } else {
        this.loop.ask(host);
      }
    }
  }

  private async work(host: string): Promise<void> {
    const { clock, log } = this.dependencies;
    const { session, stopping } = this;
    this.running.add(host);
    try {
      await this.turnToCa(host).finally(() =>
        this.records.withdraw(host, session?.settings.dns, stopping.signal),
      );
    } catch (error) {
      log.debug({ host, error: errorMessage(error) }, 'the order of a certificate was interrupted');
      await clock.sleep(PAUSE_MS, (session ?? stopping).signal).catch(() => undefined);
    }
    this.running.delete(host);
    this.loop.ask(host);
    this.startWaiting();
  }

  private async turnToCa(host: string): Promise<void> {
    const { store } = this.dependencies;
    const { session, adviser } = this;
    const certificate = store.view.get('certificate', host);
    if (session === undefined || adviser === undefined || certificate === undefined) {
      return;
    }
    const { orderAt, adviceAt } = this.timesOf(host);
    if (orderAt <= store.timeOfDay()) {
      await new Attempt(this.dependencies, session, this.records, certificate).run();
      const issued = store.view.get('certificate', host)?.issued;
      if (issued !== undefined && issued.pem !== certificate.issued?.pem) {
        adviser.noteIssued(host, issued);
      }
    } else if (adviceAt <= store.timeOfDay()) {
      await adviser.ask(certificate);
    }
  }
}
