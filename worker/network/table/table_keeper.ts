// Keeps the nft table of one namespace as desired. It applies deltas. It detects drift by comparing the kernel's own
// listing with the one taken after the last change. After a restart of the daemon it leaves an equal table alone.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Semaphore } from '../../../shared/async/semaphore.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { applyNft, listNft, nftGeneration } from '../../kernel/netlink/nft.ts';
import { type NftTable, renderDelta, renderTable } from './nft_table.ts';

/** Wait after the last change before the listing is taken, because the listing costs a process. */
const RECORD_DELAY_MS = 1000;
/** Hundreds of tables may have changed together, as when a node is lost. */
const recordings = new Semaphore(2);

export interface TableKeeperDependencies {
  readonly clock: Clock;
  readonly log: Logger;
}

export interface TableKeeperOptions {
  readonly namespace: NamespaceRef;
  /** True if every table of the namespace is ours. Tables of others are then drift and are removed. */
  readonly exclusive: boolean;
  /** File that remembers, across restarts of the daemon, which table the kernel holds. */
  readonly recordPath: string;
}

export class TableKeeper {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly options: TableKeeperOptions;
  /** What the kernel holds; undefined until it is known. */
  private known: NftTable | undefined;
  /** Digest of the kernel's listing of `known`; undefined until taken. */
  private listing: string | undefined;
  /**
   * Generation of the kernel's tables after our last change or look. Another number means that somebody changed them.
   */
  private generation: number | undefined;
  private ownTransactions = 0;
  private timer: Timer | undefined;

  constructor({ clock, log }: TableKeeperDependencies, options: TableKeeperOptions) {
    this.clock = clock;
    this.log = log;
    this.options = options;
  }

  /** How much of the kernel's generation is due to this keeper. */
  get transactions(): number {
    return this.ownTransactions;
  }

  /**
   * Makes the kernel's table equal. Runs one process if something differs, and none otherwise.
   * @returns what the kernel held before; undefined if that is unknown or was nothing
   */
  async apply(table: NftTable): Promise<NftTable | undefined> {
    if (this.known !== undefined && this.generation !== this.readGeneration()) {
      await this.verify();
    }
    if (this.known === undefined && (await this.isRecorded(table))) {
      this.known = table;
      return table;
    }
    const before = this.known;
    const text = before === undefined ? this.renderWhole(table) : renderDelta(before, table);
    if (text === '') {
      this.known = table;
      return before;
    }
    // If this fails, the kernel keeps the old table. The next attempt looks at it again.
    this.known = undefined;
    this.listing = undefined;
    this.timer?.cancel();
    const began = (before && this.generation) ?? this.readGeneration();
    await applyNft(this.clock, this.options.namespace, text);
    // Any further transaction is somebody else's, and may have removed the table already.
    this.generation = Math.min(this.readGeneration(), began + 1);
    this.ownTransactions += this.generation - began;
    this.known = table;
    this.timer = this.clock.after(RECORD_DELAY_MS, () => {
      this.record().catch((error: unknown) => {
        this.log.warn({ reason: errorMessage(error) }, 'the nft table could not be listed');
      });
    });
    return before;
  }

  /** Takes the kernel's listing of the last applied table as the reference for `verify`. */
  async record(): Promise<void> {
    this.timer?.cancel();
    if (this.listing === undefined) {
      await recordings.run(() => this.recordNow());
    }
  }

  private async recordNow(): Promise<void> {
    const table = this.known;
    if (table === undefined || this.listing !== undefined) {
      return;
    }
    const listing = await this.list(table.name);
    if (this.known === table && this.generation === this.readGeneration()) {
      this.listing = listing;
      mkdirSync(dirname(this.options.recordPath), { recursive: true, mode: 0o700 });
      writeFileSync(this.options.recordPath, `${digest(renderTable(table))} ${listing}\n`, { mode: 0o600 });
    }
  }

  /** Takes the reference listing if it is missing, so that the next daemon finds nothing to do. */
  close(): Promise<void> {
    return this.record();
  }

  /**
   * False if somebody changed the table; the next `apply` then replaces it. If others wrote before there was a
   * reference listing, nobody knows what they changed. This then returns true, and the next `apply` still replaces the
   * table.
   */
  async verify(): Promise<boolean> {
    const table = this.known;
    const generation = this.readGeneration();
    if (table === undefined) {
      return true;
    }
    if (generation === this.generation) {
      await this.record();
      return true;
    }
    // Somebody wrote, perhaps to another table or without changing anything.
    const listing = this.listing === undefined ? undefined : await this.list(table.name);
    if (this.known !== table) {
      return true;
    }
    if (listing !== undefined && listing === this.listing) {
      this.generation = generation;
      return true;
    }
    this.known = undefined;
    this.listing = undefined;
    rmSync(this.options.recordPath, { force: true });
    return listing === undefined;
  }

  /** Removes the record. The table itself goes with its namespace, or the caller removes it. */
  forget(): void {
    this.timer?.cancel();
    this.known = undefined;
    this.listing = undefined;
    rmSync(this.options.recordPath, { force: true });
  }

  private async isRecorded(table: NftTable): Promise<boolean> {
    const [wanted, listing] = this.readRecord();
    const generation = this.readGeneration();
    if (wanted !== digest(renderTable(table)) || listing !== (await this.list(table.name))) {
      return false;
    }
    this.listing = listing;
    this.generation = generation;
    return true;
  }

  private renderWhole(table: NftTable): string {
    return this.options.exclusive ? `flush ruleset\n${renderTable(table)}` : renderTable(table);
  }

  private readGeneration(): number {
    return nftGeneration(this.options.namespace);
  }

  private readRecord(): string[] {
    try {
      return readFileSync(this.options.recordPath, 'utf8').trim().split(' ');
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        return [];
      }
      throw error;
    }
  }

  private async list(name: string): Promise<string> {
    const { namespace, exclusive } = this.options;
    return digest(await listNft(this.clock, namespace, exclusive ? undefined : name));
  }
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
