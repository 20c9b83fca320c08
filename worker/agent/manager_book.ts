// Decides which manager the agent asks next for a session. It knows the managers that the last session listed, and
// those that other managers have named since. The named ones help a node that was cut off while all listed managers
// were demoted. A manager that fell silent comes last, because its host may be dead although others still name it as
// the leader.
import { SkeinError } from '../../shared/errors.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import type { Random } from '../../shared/random.ts';

/** Named addresses to keep, newest first. No cluster has so many managers. */
const NAMED_MAX = 16;
/**
 * How long a silent manager is not asked. Asking a dead host takes five seconds, and the others elect a leader
 * meanwhile.
 */
const SPARED_MS = 2_000;
/**
 * Error codes of a session whose manager is gone. The first is the agent's own, the second comes from the
 * connection's keepalive, the third from another manager.
 */
const SILENCE: ReadonlySet<string> = new Set(['manager-silent', 'connection-lost', 'leader-replaced']);
/** Error codes that come with the leader's address. */
const REDIRECTS: ReadonlySet<string> = new Set(['not-leader', 'leader-replaced']);
/** `host:port`. Named addresses come from the network, so they are checked. */
const ADDRESS = /^[0-9A-Za-z.:[\]%-]{1,255}:\d{1,5}$/;

export class ManagerBook {
  private readonly random: Pick<Random, 'next'>;
  private told: readonly ManagerPeer[];
  private named: readonly string[] = [];
  private hint: string | undefined;
  private asked = '';
  /** Silent managers, each with the time when it may be asked again. */
  private readonly silent = new Map<string, number>();

  /** @param managers those that the last session listed, or the address used to join */
  constructor(dependencies: { readonly random: Pick<Random, 'next'> }, managers: readonly ManagerPeer[]) {
    this.random = dependencies.random;
    this.told = managers;
  }

  get managers(): readonly ManagerPeer[] {
    return this.told;
  }

  /**
   * Takes the leader's list, which is complete, and shuffles it. Otherwise all nodes would queue at one follower when the leader
   * dies, and the new leader would hear none of them.
   */
  tell(managers: readonly ManagerPeer[]): void {
    if (managers.length > 0) {
      this.told = managers
        .map((manager) => ({ manager, place: this.random.next() }))
        .sort((a, b) => a.place - b.place)
        .map(({ manager }) => manager);
      this.named = [];
      this.silent.clear();
    }
  }

  /**
   * The leader, if it is known from the last try; otherwise the next one in turn. Undefined when no
   * manager is known.
   * @param now monotonic ms
   */
  next(now: number): string | undefined {
    const known = [...new Set([...this.told.map(({ address }) => address), ...this.named])];
    const begin = known.indexOf(this.asked) + 1;
    const inTurn = [...known.slice(begin), ...known.slice(0, begin)];
    const candidates = this.hint === undefined ? inTurn : [this.hint, ...inTurn];
    this.hint = undefined;
    const next = candidates.find((address) => (this.silent.get(address) ?? now) <= now) ?? inTurn[0];
    this.asked = next ?? '';
    return next;
  }

  /** Notes why there was no session. A manager that does not lead names others. */
  failed(asked: string | undefined, error: unknown, now: number): void {
    if (asked !== undefined && error instanceof SkeinError && SILENCE.has(error.code)) {
      this.silent.set(asked, now + SPARED_MS);
    }
    if (error instanceof SkeinError && error.code === 'session-renewed') {
      this.hint = asked;
    }
    if (!(error instanceof SkeinError) || !REDIRECTS.has(error.code)) {
      return;
    }
    const { leaderAddress: leader = '', managerAddresses: others = '' } = error.data;
    this.hint = ADDRESS.test(leader) && leader !== asked ? leader : undefined;
    const heard = [leader, ...others.split(' ')].filter((address) => ADDRESS.test(address));
    this.named = [...new Set([...heard, ...this.named])].slice(0, NAMED_MAX);
  }
}
