// Decides when each tunnel is tested, and when its silence is a fault. A node tests a few tunnels at a time, so a larger cluster
// makes the turns longer and the traffic no heavier. Knows nothing of networks and sockets.
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NarrowPaths } from './narrow_paths.ts';
import type { PathResult } from './path_size.ts';

const TESTS_PER_ROUND = 8;
/** Between two rounds: `least` while tunnels are new or in doubt, `usual` while all are well. */
const PAUSE_MS = { least: 1_000, usual: 20_000 };
const RETRY_MAX_MS = 10_000;
/** By then the leader has taken a dead node out of the views, and a busy one has set up its end. */
const FAULT_AFTER_MS = 30_000;

export interface Tunnel {
  test(knownMtu: number | undefined): Promise<PathResult>;
  /** The likely cause if it is silent. */
  cause(): string;
}

export interface TunnelWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly paths: Pick<NarrowPaths, 'get' | 'set' | 'retain'>;
  /** By a key that names the other end for people. */
  readonly tunnels: () => ReadonlyMap<string, Tunnel>;
  /** False without a leader. Nobody takes dead nodes out of the views then. */
  readonly isCurrent: () => boolean;
}

interface Standing {
  readonly dueAt: number;
  readonly answers: boolean;
  readonly silentSince?: number;
  readonly fault?: string | undefined;
}

export class TunnelWatch {
  private readonly dependencies: TunnelWatchDependencies;
  private readonly standings = new Map<string, Standing>();
  private next: { readonly at: number; readonly timer: Timer } | undefined;
  private running: Promise<void> | undefined;
  private isStopped = false;

  constructor(dependencies: TunnelWatchDependencies) {
    this.dependencies = dependencies;
  }

  get faults(): string[] {
    return [...this.standings.values()].flatMap(({ fault }) => fault ?? []);
  }

  get isAnswered(): boolean {
    return [...this.standings.values()].some(({ answers }) => answers);
  }

  /** Tunnels may have come or gone. The first call starts the watch. */
  wake(delayMs = PAUSE_MS.least): void {
    const { clock } = this.dependencies;
    const at = clock.monotonic() + delayMs;
    if (this.isStopped || (this.next !== undefined && this.next.at <= at)) {
      return;
    }
    this.next?.timer.cancel();
    const timer = clock.after(delayMs, () => {
      this.next = undefined;
      if (this.running === undefined) {
        void this.run(clock.monotonic());
      } else {
        this.wake();
      }
    });
    this.next = { at, timer };
  }

  stop(): void {
    this.isStopped = true;
    this.next?.timer.cancel();
  }

  /** Runs the next round before its time. */
  async testNow(): Promise<void> {
    await this.running;
    await this.run(Number.POSITIVE_INFINITY);
  }

  private run(dueBy: number): Promise<void> {
    const { clock, log } = this.dependencies;
    this.running ??= this.round(dueBy)
      .catch((error: unknown) => log.warn({ reason: errorMessage(error) }, 'cannot test the tunnels'))
      .then(() => {
        this.running = undefined;
        const now = clock.monotonic();
        const waits = Array.from(this.standings.values(), ({ dueAt }) => dueAt - now);
        this.wake(Math.max(PAUSE_MS.least, Math.min(PAUSE_MS.usual, ...waits)));
      });
    return this.running;
  }

  private async round(dueBy: number): Promise<void> {
    const { paths } = this.dependencies;
    if (this.isStopped) {
      return;
    }
    const tunnels = this.dependencies.tunnels();
    paths.retain(tunnels);
    for (const key of this.standings.keys()) {
      if (!tunnels.has(key)) {
        this.standings.delete(key);
      }
    }
    const due = Array.from(tunnels, ([key, tunnel]) => ({ key, tunnel, dueAt: this.standingOf(key).dueAt }))
      .filter(({ dueAt }) => dueAt <= dueBy)
      .sort((one, other) => one.dueAt - other.dueAt)
      .slice(0, TESTS_PER_ROUND);
    const tested = await Promise.all(
      due.map(async ({ key, tunnel }) => ({ key, tunnel, result: await tunnel.test(paths.get(key)) })),
    );
    for (const { key, tunnel, result } of this.isStopped ? [] : tested) {
      this.standings.set(key, this.judge(key, tunnel, result));
    }
  }

  private standingOf(key: string): Standing {
    const standing = this.standings.get(key) ?? { dueAt: 0, answers: false };
    this.standings.set(key, standing);
    return standing;
  }

  private judge(key: string, tunnel: Tunnel, result: PathResult): Standing {
    const { clock, log, paths, isCurrent } = this.dependencies;
    const now = clock.monotonic();
    const before = this.standingOf(key);
    if (result.kind === 'unsure') {
      return { ...before, dueAt: now + RETRY_MAX_MS };
    }
    if (result.kind !== 'silent') {
      paths.set(key, result.kind === 'narrow' ? result.mtu : undefined);
      if (before.fault !== undefined) {
        log.info({ to: key }, 'a tunnel works again');
      }
      return {
        dueAt: now + PAUSE_MS.usual * Math.ceil(this.standings.size / TESTS_PER_ROUND),
        answers: true,
      };
    }
    if (!isCurrent()) {
      return { dueAt: now + RETRY_MAX_MS, answers: false, fault: before.fault };
    }
    const { silentSince = now } = before;
    const fault = now - silentSince >= FAULT_AFTER_MS ? tunnel.cause() : before.fault;
    if (fault !== before.fault) {
      log.error({ to: key, reason: fault }, 'a tunnel does not work');
    }
    return { dueAt: now + Math.min(now - silentSince, RETRY_MAX_MS), answers: false, silentSince, fault };
  }
}
