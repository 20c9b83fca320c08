// The rows that one database owes its clients. Only the commands that give up data, and restores, make it owe less. Pure.
import type { Host } from '../support/lab.ts';
import { IMPORTED_ROW } from './programs.ts';

export class Ledger {
  private owed = new Set([IMPORTED_ROW]);
  /** The rows of the last backup. Undefined if the present data has none. */
  private saved: ReadonlySet<number> | undefined;
  /** The rows that each host had when it last served. */
  private readonly copies = new Map<Host, ReadonlySet<number>>();

  get hasBackup(): boolean {
    return this.saved !== undefined;
  }

  /** The rows owed now. Later ones do not change the result. */
  rows(): ReadonlySet<number> {
    return new Set(this.owed);
  }

  acknowledge(row: number): void {
    this.owed.add(row);
  }

  noteServed(host: Host, rows: readonly number[]): void {
    this.copies.set(host, new Set(rows));
    for (const row of rows) {
      this.owed.add(row);
    }
  }

  /** @param rows those that were owed when the backup began */
  noteBackup(rows: ReadonlySet<number>): void {
    this.saved = rows;
  }

  restore(): void {
    this.owed = new Set(this.saved ?? [IMPORTED_ROW]);
  }

  returnToCopy(host: Host): void {
    this.owed = new Set(this.copies.get(host) ?? [IMPORTED_ROW]);
    this.saved = undefined;
  }

  giveUp(): void {
    this.owed = new Set([IMPORTED_ROW]);
    this.saved = undefined;
  }
}
