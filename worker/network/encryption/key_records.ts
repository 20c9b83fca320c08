// Records which keys this node has installed under its present incarnation, across restarts of the daemon. A key that
// the kernel has lost must never be installed again, because its packet counter would start from the beginning. Holds
// no keys.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isIncarnation } from '../../../shared/model/networks/network_keys.ts';
import type { Random } from '../../../shared/random.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { XfrmState } from '../../kernel/netlink/xfrm.ts';
import { type KeyUse, type DesiredAssociation, stateKey, useKey } from './desired_xfrm.ts';

const INCARNATION_BYTES = 8;

interface StoredRecords {
  readonly incarnation: string;
  /** Each with the key of its association in the kernel (`stateKey`). */
  readonly uses: readonly (KeyUse & { readonly state: string })[];
  /** Uses of earlier epochs are over and not listed. Absent in records of releases before 1.0.0. */
  readonly since?: number;
}

export class KeyRecords {
  private readonly random: Random;
  private readonly path: string;
  private current: string;
  private readonly uses = new Map<string, KeyUse & { readonly state: string }>();
  /** The first use of each association, by `stateKey`. Made when it is needed. */
  private byState: ReadonlyMap<string, KeyUse> | undefined;
  private since: number;

  /** @param path of the record. If it is missing or damaged, a new incarnation begins */
  constructor({ random }: { readonly random: Random }, { path }: { readonly path: string }) {
    this.random = random;
    this.path = path;
    const record = read(path);
    this.current = record?.incarnation ?? this.draw();
    this.since = record?.since ?? 0;
    for (const use of record?.uses ?? []) {
      this.uses.set(useKey(use), use);
    }
  }

  get incarnation(): string {
    return this.current;
  }

  /** True if no key was installed under this incarnation yet. */
  get isFresh(): boolean {
    return this.uses.size === 0;
  }

  /** A key of a past epoch counts as used, because a cluster that is restored from a backup returns to such keys. */
  isUsed({ use }: DesiredAssociation): boolean {
    return use.epoch < this.since || this.uses.has(useKey(use));
  }

  /** What the association was installed for under this incarnation; undefined when it was not. */
  useOf(state: XfrmState): KeyUse | undefined {
    this.byState ??= new Map(Array.from(this.uses.values(), (use) => [use.state, use] as const).reverse());
    return this.byState.get(stateKey(state));
  }

  /** Call this before the kernel gets the keys. Uses of past epochs are dropped; `since` stands for them. */
  note(states: readonly DesiredAssociation[], oldestEpoch: number): void {
    this.byState = undefined;
    this.since = Math.max(this.since, oldestEpoch);
    for (const [key, { epoch }] of this.uses) {
      if (epoch < oldestEpoch) {
        this.uses.delete(key);
      }
    }
    for (const { state, use } of states) {
      this.uses.set(useKey(use), { ...use, state: stateKey(state) });
    }
    this.write();
  }

  /** Starts a new incarnation: all keys of this node change. */
  renew(): void {
    this.uses.clear();
    this.byState = undefined;
    this.since = 0;
    this.current = this.draw();
    this.write();
  }

  private draw(): string {
    return Buffer.from(this.random.bytes(INCARNATION_BYTES)).toString('hex');
  }

  private write(): void {
    const { current: incarnation, since } = this;
    const record: StoredRecords = { incarnation, uses: [...this.uses.values()], since };
    mkdirSync(dirname(this.path), { recursive: true, mode: 0o700 });
    const temporary = `${this.path}.new`;
    writeFileSync(temporary, JSON.stringify(record), { mode: 0o600 });
    renameSync(temporary, this.path);
  }
}

function read(path: string): StoredRecords | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
  try {
    const record: Partial<StoredRecords> = JSON.parse(text);
    const { incarnation, uses, since = 0 } = record;
    return typeof incarnation === 'string' && isIncarnation(incarnation) && Array.isArray(uses)
      ? { incarnation, uses, since }
      : undefined;
  } catch {
    // The write was cut off. Nothing in the record is reliable, and a new incarnation needs nothing from it.
    return undefined;
  }
}
