// The paths to other nodes that carry less than this host's link. The narrowest one sets the MTU of all overlays here. A file
// keeps them, so that a restart of the daemon changes no interface.
import { readFileSync } from 'node:fs';
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { writeRecord } from '../host/host_records.ts';

/** A path outlasts the reboot of its node, for the same reason. */
const ABSENT_MS = 600_000;

export interface NarrowPathsDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly onChange: () => void;
}

export class NarrowPaths {
  /** Of the narrowest path. Infinite if there is none. */
  mtu: number;
  private readonly dependencies: NarrowPathsDependencies;
  private readonly recordPath: string;
  /** By the key of the tunnel. */
  private readonly mtus: Map<string, number>;
  private readonly absentSince = new Map<string, number>();

  constructor(dependencies: NarrowPathsDependencies, { recordPath }: { readonly recordPath: string }) {
    this.dependencies = dependencies;
    this.recordPath = recordPath;
    this.mtus = new Map(readRecord(recordPath));
    this.mtu = Math.min(...this.mtus.values());
  }

  get notes(): string[] {
    const [key] = [...this.mtus].find(([, mtu]) => mtu === this.mtu) ?? [];
    return key === undefined
      ? []
      : [
          `the path to ${key} drops large packets, so overlays here assume an MTU of ${this.mtu} between the hosts`,
        ];
  }

  get(key: string): number | undefined {
    return this.mtus.get(key);
  }

  /** @param mtu undefined: the path is not narrow */
  set(key: string, mtu: number | undefined): void {
    const { log, onChange } = this.dependencies;
    if (mtu === this.mtus.get(key)) {
      return;
    }
    if (mtu === undefined) {
      this.mtus.delete(key);
      this.absentSince.delete(key);
      log.info({ to: key }, 'a path no longer limits the MTU of overlays');
    } else {
      this.mtus.set(key, mtu);
      log.warn({ to: key, mtu }, 'a path drops large packets: overlays get a lower MTU');
    }
    const before = this.mtu;
    this.mtu = Math.min(...this.mtus.values());
    if (this.mtu !== before) {
      onChange();
    }
    writeRecord(this.recordPath, [...this.mtus]);
  }

  /** Forgets the paths that have long been missing among these. */
  retain(present: { has(key: string): boolean }): void {
    const now = this.dependencies.clock.monotonic();
    for (const key of this.mtus.keys()) {
      const since = present.has(key) ? now : (this.absentSince.get(key) ?? now);
      this.absentSince.set(key, since);
      if (now - since > ABSENT_MS) {
        this.set(key, undefined);
      }
    }
  }
}

function readRecord(path: string): readonly (readonly [key: string, mtu: number])[] {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return [];
    }
    throw error;
  }
}
