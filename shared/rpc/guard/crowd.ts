// Limits the number of unknown connections. When there are too many, the address with the most connections loses
// one, so that no address can keep the others out.
import type { Socket } from 'node:net';
import type { Clock } from '../../clock.ts';

export interface CrowdOptions {
  /** Connections at once. */
  readonly size: number;
  /** A connection that is older than this, ms, gives way to any new one. Honest callers are done by then. */
  readonly graceMs: number;
}

interface Member {
  readonly key: string;
  readonly socket: Socket;
  readonly address: string;
  /** Monotonic ms. */
  readonly since: number;
}

export class Crowd {
  private readonly clock: Clock;
  private readonly options: CrowdOptions;
  private readonly members = new Map<string, Member>();
  /** The same, oldest first. */
  private readonly byAddress = new Map<string, Set<Member>>();

  constructor(dependencies: { readonly clock: Clock }, options: CrowdOptions) {
    this.clock = dependencies.clock;
    this.options = options;
  }

  has(key: string): boolean {
    return this.members.has(key);
  }

  /**
   * Counts the socket until it closes or `dismiss` is called. Returns false and does nothing when there is no place
   * for it.
   * @param key names the connection (`connectionKey`)
   */
  admit(key: string, socket: Socket, address: string): boolean {
    if (this.members.size >= this.options.size && !this.makeRoomFor(address)) {
      return false;
    }
    const member: Member = { key, socket, address, since: this.clock.monotonic() };
    this.members.set(key, member);
    this.byAddress.set(address, (this.byAddress.get(address) ?? new Set()).add(member));
    socket.once('close', () => this.remove(member));
    return true;
  }

  dismiss(key: string): void {
    const member = this.members.get(key);
    if (member !== undefined) {
      this.remove(member);
    }
  }

  /** When a socket closes, its address and port may already belong to another connection. */
  private remove(member: Member): void {
    if (this.members.get(member.key) === member) {
      this.members.delete(member.key);
    }
    const peers = this.byAddress.get(member.address);
    peers?.delete(member);
    if (peers?.size === 0) {
      this.byAddress.delete(member.address);
    }
  }

  /**
   * Closes the oldest connection of the address that has most, unless that connection is young and the new one's
   * address has as many.
   */
  private makeRoomFor(newcomer: string): boolean {
    let most: ReadonlySet<Member> = new Set();
    for (const peers of this.byAddress.values()) {
      most = peers.size > most.size ? peers : most;
    }
    const [oldest] = most;
    if (oldest === undefined) {
      return false;
    }
    const isYoung = this.clock.monotonic() - oldest.since < this.options.graceMs;
    if (isYoung && (this.byAddress.get(newcomer)?.size ?? 0) + 1 >= most.size) {
      return false;
    }
    this.remove(oldest);
    oldest.socket.destroy();
    return true;
  }
}
