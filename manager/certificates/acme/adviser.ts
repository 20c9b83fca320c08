// Asks the CA when each certificate should be renewed (ARI, RFC 9773), and stores a time in its window. The times of the
// next questions are not stored, so a new leader asks anew.
import { errorMessage } from '../../../shared/errors.ts';
import type { Certificate, IssuedCertificate } from '../../../shared/model/certificate.ts';
import { OrderError } from '../errors.ts';
import { unlessOfWrongClock, advisedTime } from '../policy.ts';
import { managersKnowChallenges } from '../served.ts';
import type { AcmeDependencies, AcmeSession } from './session.ts';

const HOUR_MS = 3_600_000;
/** Between two questions about a certificate. Within the bounds, the CA's Retry-After decides. */
const GAP = { usualMs: 12 * HOUR_MS, leastMs: HOUR_MS, mostMs: 24 * HOUR_MS };
/** Leaders that change often ask nothing. */
const SETTLING_MS = 60_000;
/** For certificates that live for minutes, the first question comes sooner. */
const FIRST_PART_OF_LIFE = 1 / 10;

export class Adviser {
  private readonly dependencies: AcmeDependencies;
  private readonly session: AcmeSession;
  private readonly begunAt: number;
  private readonly askAt = new Map<string, number>();

  constructor(dependencies: AcmeDependencies, session: AcmeSession) {
    this.dependencies = dependencies;
    this.session = session;
    this.begunAt = dependencies.store.timeOfDay();
  }

  /** Undefined: never. */
  dueAt({ id, issued }: Certificate): number | undefined {
    const now = this.dependencies.store.timeOfDay();
    if (issued?.directory !== this.session.settings.directory || issued.notAfter <= now) {
      return undefined;
    }
    const askAt = this.askAt.get(id) ?? this.begunAt + firstWaitMs(issued, SETTLING_MS);
    return unlessOfWrongClock(askAt, now + GAP.mostMs);
  }

  /** The wait keeps a CA that always says "now" from causing orders without a pause. */
  noteIssued(host: string, issued: IssuedCertificate): void {
    this.askAt.set(host, this.dependencies.store.timeOfDay() + firstWaitMs(issued, GAP.leastMs));
  }

  forget(host: string): void {
    this.askAt.delete(host);
  }

  /** After a failure the last advice stands. */
  async ask({ id: host, issued }: Certificate): Promise<void> {
    const { store, log } = this.dependencies;
    let waitMs = GAP.leastMs;
    try {
      if (issued !== undefined && managersKnowChallenges(store.view)) {
        waitMs = (await this.follow(host, issued)) || GAP.usualMs;
      }
    } catch (error) {
      this.session.signal.throwIfAborted();
      waitMs = error instanceof OrderError ? error.retryAfterMs : 0;
      log.info({ host, error: errorMessage(error) }, 'the CA gives no advice on a renewal');
    }
    this.askAt.set(host, store.timeOfDay() + Math.min(Math.max(waitMs, GAP.leastMs), GAP.mostMs));
  }

  /** @returns the wait that the CA names, or 0 */
  private async follow(host: string, issued: IssuedCertificate): Promise<number> {
    const advice = await this.session.ask((ca) => ca.askAdvice(issued.pem));
    const renewAt = advice && advisedTime(issued, advice);
    if (renewAt !== undefined && renewAt !== issued.renewAt) {
      await this.dependencies.store.update((tx) => {
        this.session.signal.throwIfAborted();
        const present = tx.get('certificate', host);
        if (present?.issued?.pem === issued.pem) {
          tx.update('certificate', { ...present, issued: { ...issued, renewAt } });
        }
      });
    }
    return advice?.retryAfterMs ?? 0;
  }
}

function firstWaitMs({ notBefore, notAfter }: IssuedCertificate, mostMs: number): number {
  return Math.min(mostMs, Math.round((notAfter - notBefore) * FIRST_PART_OF_LIFE));
}
