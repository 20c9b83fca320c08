// What the probes of one host have shown. Silence means something only on a path that has proved itself: it answered
// every probe, and quickly. Silence is counted in probes, not in time, so a stalled prober concludes nothing. Pure.

/** Least time between two steps, ms. A probe without an answer at the next step is missed, but may still be answered. */
export const STEP_MS = 40;
/** Quick answers in a row that prove a path. A firewall that limits its answers allows a burst of about six. */
const PROOF_ANSWERS = 15;
/** Missed probes in a row that make a host silent. */
const SILENT_MISSES = 6;
/**
 * The last of these probes leaves more than a second after the first. So an outage of a second replaces no task. Even a short
 * loss of the link can last that long, because the host forgets its neighbours and repeats a lost ARP request after a second.
 */
const GONE_MISSES = 27;
/**
 * A busy prober, such as a new leader, sends its probes late. Fewer misses are then enough, if they span this time. It is one
 * step longer than GONE_MISSES probes take on time, so the margin for a short outage stays.
 */
const LATE_GONE = { misses: 20, spanMs: GONE_MISSES * STEP_MS };
/** Probes that a host must miss after others have answered. Hosts do not return from an outage at the same instant. */
const WITNESSED_MISSES = 8;
/** Heartbeats have decided by then. This also limits the open probes of a host. */
const MAX_MISSES = 100;
/** A host that keeps talking is probed this often, ms, to notice a new firewall. */
const RECHECK_MS = 5_000;
/** Pause after a failed proof, ms. It doubles, so that a firewall's log stays short. */
const FIRST_PAUSE_MS = 250;
const LAST_PAUSE_MS = 300_000;
/** A host that was silent and came back is left to heartbeats for this long, ms. */
const DISTRUST_MS = 300_000;
/** A proof is tried only while the host sent a message within this time, ms: two heartbeats of a session. */
const TALKING_MS = 2_000;

/** `silent` allows what is cheap to undo. `gone` allows to replace the host's tasks. */
export type HostSign = 'none' | 'silent' | 'gone';

/** What is known about a host besides probes. */
export interface Contact {
  /** When its last message came, monotonic ms. */
  readonly heardAt: number;
  /** It is probed after this long without a message or an answer, ms. */
  readonly quietMs: number;
  /** Its next message is overdue after this long, ms. Until then, a new firewall would explain its silence. */
  readonly overdueMs: number;
}

export class Path {
  private answers = 0;
  private misses = 0;
  private witnessedMisses = 0;
  /** From the first missed probe to the last, ms. */
  private missedSpanMs = 0;
  /** When the oldest probe without an answer left; undefined when there is none. */
  private openSince: number | undefined;
  private probedAt = Number.NEGATIVE_INFINITY;
  private answeredAt = Number.NEGATIVE_INFINITY;
  private pausedUntil = Number.NEGATIVE_INFINITY;
  private distrustedUntil = Number.NEGATIVE_INFINITY;
  private pauseMs = FIRST_PAUSE_MS;
  /** Infinite while the host is not silent. */
  silentSince = Number.POSITIVE_INFINITY;

  /** True while probes wait for an answer. */
  get isOpen(): boolean {
    return this.openSince !== undefined;
  }

  get isMissing(): boolean {
    return this.misses > 0;
  }

  get isProved(): boolean {
    return this.answers >= PROOF_ANSWERS;
  }

  sign(now: number, { heardAt, overdueMs }: Contact): HostSign {
    if (this.misses < SILENT_MISSES) {
      return 'none';
    }
    const isLong =
      this.misses >= GONE_MISSES ||
      (this.misses >= LATE_GONE.misses && this.missedSpanMs >= LATE_GONE.spanMs);
    const isCertain = isLong && this.witnessedMisses >= WITNESSED_MISSES;
    return isCertain && now - heardAt >= overdueMs ? 'gone' : 'silent';
  }

  /** True when this host shows that the prober's own network worked after that time. */
  witnesses(since: number, { heardAt }: Contact): boolean {
    return !this.isMissing && this.distrustedUntil < since && Math.max(heardAt, this.answeredAt) > since;
  }

  /** When the next probe is due; infinite for never. */
  dueAt(now: number, { heardAt, quietMs }: Contact): number {
    if (this.isOpen) {
      return now;
    }
    if (this.isProved) {
      return Math.min(Math.max(heardAt, this.probedAt) + quietMs, this.probedAt + RECHECK_MS);
    }
    return now - heardAt > TALKING_MS
      ? Number.POSITIVE_INFINITY
      : Math.max(this.probedAt + quietMs, this.pausedUntil, this.distrustedUntil);
  }

  sent(now: number): void {
    this.openSince ??= now;
    this.probedAt = now;
  }

  /** The host's kernel answered one of the open probes. */
  answered(now: number): void {
    this.answeredAt = now;
    if (this.isMissing) {
      this.refute(now);
      return;
    }
    this.openSince = undefined;
    this.answers += 1;
    if (this.isProved) {
      this.pauseMs = FIRST_PAUSE_MS;
    }
  }

  /** Counts the newest probe as missed if it is still open. */
  step(now: number, { heardAt }: Contact, isWitnessed: boolean): void {
    if (this.openSince === undefined) {
      return;
    }
    if (heardAt > this.openSince) {
      this.refute(now);
    } else if (!this.isProved || this.misses >= MAX_MISSES) {
      this.disprove(now);
    } else {
      this.misses += 1;
      this.missedSpanMs = this.probedAt - this.openSince;
      this.witnessedMisses = isWitnessed ? this.witnessedMisses + 1 : 0;
      if (this.misses === SILENT_MISSES) {
        this.silentSince = now;
      }
    }
  }

  /** The path must prove itself again, after a pause. */
  disprove(now: number): void {
    this.forgetProof();
    this.pausedUntil = now + this.pauseMs;
    this.pauseMs = Math.min(2 * this.pauseMs, LAST_PAUSE_MS);
  }

  forgetProof(): void {
    this.answers = 0;
    this.misses = 0;
    this.witnessedMisses = 0;
    this.openSince = undefined;
    this.silentSince = Number.POSITIVE_INFINITY;
  }

  /** The host lives although it missed probes. */
  private refute(now: number): void {
    if (this.misses >= SILENT_MISSES) {
      this.distrustedUntil = now + DISTRUST_MS;
    }
    this.disprove(now);
  }
}
