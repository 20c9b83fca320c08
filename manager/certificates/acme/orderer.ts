// The leader's loop that starts an attempt for each host whose ACME certificate is due, a few at a time.
import { PendingWork } from '../../../shared/async/pending_work.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import { type Certificate, ISSUERS_ID } from '../../../shared/model/certificate.ts';
import type { StoreChange } from '../../store/api.ts';
import { DueLoop } from '../../store/loops/due_loop.ts';
import { attemptTime } from '../policy.ts';
import { changesSettings, settingsOf } from '../served.ts';
import { Attempt } from './attempt.ts';
import { type AcmeDependencies, AcmeSession } from './session.ts';

/** Let's Encrypt takes 20 requests a second from one address. */
const AT_ONCE = 4;
/** After an attempt that could not even store its failure. */
const PAUSE_MS = 10_000;

export class Orderer implements Startable {
  private readonly dependencies: AcmeDependencies;
  private readonly loop: DueLoop;
  private readonly waiting = new Set<string>();
  private readonly running = new Set<string>();
  private readonly pending = new PendingWork();
  private session: AcmeSession | undefined;

  constructor(dependencies: AcmeDependencies) {
    this.dependencies = dependencies;
    this.loop = new DueLoop(dependencies, {
      all: () => this.beginSession(),
      affectedBy: (change) => this.affectedBy(change),
      handle: async (host) => this.handle(host),
    });
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  async stop(): Promise<void> {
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
    return Array.from(view.all('certificate'), ({ id }) => id);
  }

  private affectedBy(change: StoreChange): readonly string[] {
    if (changesSettings(change)) {
      return this.beginSession();
    }
    return change.table === 'certificate' ? [change.object.id] : [];
  }

  private handle(host: string): number | undefined {
    const { store } = this.dependencies;
    const dueAt = this.running.has(host) ? undefined : this.dueAt(store.view.get('certificate', host));
    if (dueAt === undefined || dueAt > store.now()) {
      return dueAt;
    }
    this.waiting.add(host);
    this.startWaiting();
    return undefined;
  }

  private dueAt(certificate: Certificate | undefined): number | undefined {
    const issuers = this.dependencies.store.view.get('issuers', ISSUERS_ID);
    return certificate && issuers && this.session && attemptTime(certificate, issuers, this.session.settings);
  }

  private startWaiting(): void {
    const { store } = this.dependencies;
    for (const host of this.waiting) {
      if (this.session === undefined || this.running.size >= AT_ONCE) {
        return;
      }
      this.waiting.delete(host);
      const certificate = store.view.get('certificate', host);
      if (certificate !== undefined && (this.dueAt(certificate) ?? Infinity) <= store.now()) {
        void this.pending.add(this.attempt(this.session, certificate));
      } else {
        this.loop.ask(host);
      }
    }
  }

  private async attempt(session: AcmeSession, certificate: Certificate): Promise<void> {
    const { clock, log } = this.dependencies;
    const host = certificate.id;
    this.running.add(host);
    try {
      await new Attempt(this.dependencies, session, certificate).run();
    } catch (error) {
      log.debug({ host, error: errorMessage(error) }, 'the order of a certificate was interrupted');
      await clock.sleep(PAUSE_MS, session.signal).catch(() => undefined);
    }
    this.running.delete(host);
    this.loop.ask(host);
    this.startWaiting();
  }
}
