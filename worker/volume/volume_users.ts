// Knows in memory who holds each volume of this node, and which living containers see it.
import type { LocalVolume, VolumeUser } from './api.ts';

export class VolumeUsers {
  /** Names of the volumes that each living container sees. */
  private readonly seen = new Map<string, Set<string>>();
  /** Holders of each volume in use. */
  private readonly holders = new Map<string, Set<string>>();

  takeUp(volumes: readonly LocalVolume[], living: readonly VolumeUser[]): void {
    for (const { id, sources } of living) {
      const isSeen = ({ mountpoint }: LocalVolume): boolean =>
        sources.some((source) => `${source}/`.startsWith(`${mountpoint}/`));
      this.seen.set(id, new Set(volumes.filter(isSeen).map(({ name }) => name)));
    }
  }

  hold(name: string, holder: string): void {
    this.holders.set(name, (this.holders.get(name) ?? new Set<string>()).add(holder));
  }

  /** @returns the names that it held */
  release(holder: string): readonly string[] {
    const held = [...this.holders].filter(([, holders]) => holders.delete(holder));
    for (const [name, holders] of held) {
      if (holders.size === 0) {
        this.holders.delete(name);
      }
    }
    return held.map(([name]) => name);
  }

  isHeld(name: string): boolean {
    return this.holders.has(name);
  }

  holdersOf(name: string): readonly string[] {
    return [...(this.holders.get(name) ?? [])];
  }

  see(name: string, container: string): void {
    this.seen.set(container, (this.seen.get(container) ?? new Set<string>()).add(name));
  }

  /** @returns the names that it saw */
  unsee(container: string): readonly string[] {
    const names = [...(this.seen.get(container) ?? [])];
    this.seen.delete(container);
    return names;
  }

  runningOn(name: string): readonly string[] {
    return [...this.seen].filter(([, names]) => names.has(name)).map(([container]) => container);
  }

  /** Its containers see it under the new name, and nobody holds it. */
  rename(before: string, name: string): void {
    this.holders.delete(before);
    for (const names of this.seen.values()) {
      if (names.delete(before)) {
        names.add(name);
      }
    }
  }
}
