// Decides between a service that publishes a port on every node and a process of the host that listens on it. The first
// one keeps the port. So `-p 22:22` locks nobody out, and no user of the host can take a service's callers.
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import type { HostPort } from '../table/nft_host.ts';
import { portName } from './port_decision.ts';

/** A process keeps its port through a restart that is shorter than this. */
const RESTART_MS = 10_000;

export interface MeshClaimsDependencies {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly log: Logger;
  readonly listeners: () => Promise<ReadonlySet<string>>;
}

export class MeshClaims {
  private readonly dependencies: MeshClaimsDependencies;
  /** Ports of the mesh, by `portName`. */
  private taken: ReadonlySet<string>;
  /** Ports that are left to a process, and when it was last seen. */
  private yielded: ReadonlyMap<string, number> = new Map();
  private listening: ReadonlySet<string> = new Set();
  private isStale = false;

  /** @param ports that the last daemon had */
  constructor(dependencies: MeshClaimsDependencies, ports: readonly HostPort[]) {
    this.dependencies = dependencies;
    this.taken = new Set(meshNames(ports));
  }

  /** Whether the mesh waits for a process to give up a port. */
  get isWaiting(): boolean {
    return this.yielded.size > 0;
  }

  get problems(): readonly string[] {
    const hidden = [...this.listening].filter((name) => this.taken.has(name));
    return [
      ...Array.from(
        this.yielded.keys(),
        (name) =>
          `port ${name} belongs to a process of this host, and does not lead to the service that publishes it on every node: publish another, or end the process (ss -tulpn names it)`,
      ),
      ...hidden.map(
        (name) =>
          `port ${name} leads to a service, so the process of this host that listens on it gets no callers: give one of them another port (ss -tulpn names the process)`,
      ),
    ];
  }

  allows(port: HostPort): boolean {
    return port.isMesh !== true || this.taken.has(portName(port));
  }

  /** Makes the next `follow` read the listeners, even if the mesh has all its ports. */
  refresh(): void {
    this.isStale = true;
  }

  /** Takes the free ones of these ports, and gives up all others. One call at a time. */
  async follow(ports: readonly HostPort[]): Promise<void> {
    const { clock, log, listeners } = this.dependencies;
    const names = meshNames(ports);
    const told = new Set(this.problems);
    if (names.some((name) => this.isStale || !this.taken.has(name))) {
      this.isStale = false;
      this.listening = await listeners();
    }
    const now = clock.monotonic();
    const yielded = new Map<string, number>();
    for (const name of names.filter((one) => !this.taken.has(one))) {
      const seenAt = this.listening.has(name) ? now : this.yielded.get(name);
      if (seenAt !== undefined && now - seenAt < RESTART_MS) {
        yielded.set(name, seenAt);
      }
    }
    this.yielded = yielded;
    this.taken = new Set(names.filter((name) => !yielded.has(name)));
    for (const problem of this.problems.filter((one) => !told.has(one))) {
      log.warn({ problem }, 'a service and a process of this host want the same port');
    }
  }
}

function meshNames(ports: readonly HostPort[]): string[] {
  return ports.filter(({ isMesh }) => isMesh === true).map(portName);
}
