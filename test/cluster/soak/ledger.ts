// The entries that one application owes its visitors. Only a person's choice of earlier data makes it owe less. Pure.
interface Write {
  readonly beganMs: number;
  readonly acknowledgedMs: number;
}

export class Ledger {
  private readonly writes = new Map<number, Write>();

  acknowledge(entry: number, write: Write): void {
    this.writes.set(entry, write);
  }

  /** The entries that were acknowledged before that time. */
  owed(beforeMs = Number.POSITIVE_INFINITY): number[] {
    return [...this.writes].filter(([, write]) => write.acknowledgedMs < beforeMs).map(([entry]) => entry);
  }

  /** At `choiceMs`, a person has chosen the data as it was at `copyMs`. */
  giveUp(copyMs: number, choiceMs: number): void {
    for (const [entry, { beganMs, acknowledgedMs }] of this.writes) {
      if (acknowledgedMs >= copyMs && beganMs <= choiceMs) {
        this.writes.delete(entry);
      }
    }
  }

  /** A loss is told once. */
  forget(entries: readonly number[]): void {
    for (const entry of entries) {
      this.writes.delete(entry);
    }
  }
}
