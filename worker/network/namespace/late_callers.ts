// Forgets unanswered connections to draining endpoints, so that a caller's retry reaches another replica.
// If a task stops before this node knows, the task's node drops new connections to it. The kernel here has already chosen
// that endpoint for them. It would send every retry there too, and the caller would finally get "host unreachable".
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { DesiredStep } from '../desired/state_cache.ts';

/** An endpoint that accepts a connection has answered within this time. A caller's first retry comes after a second. */
const ANSWER_MS = 400;

export interface LateCallersDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Forgets the connections to these endpoints that got no answer. */
  readonly forget: (addresses: ReadonlySet<string>) => Promise<unknown>;
}

export class LateCallers {
  private readonly dependencies: LateCallersDependencies;
  private readonly draining = new Set<string>();
  /** When to forget each endpoint's unanswered connections. Infinity while the kernel still sends it new ones. */
  private readonly dueMs = new Map<string, number>();
  private timer: Timer | undefined;
  private forgetting: Promise<unknown> | undefined;

  constructor(dependencies: LateCallersDependencies) {
    this.dependencies = dependencies;
  }

  /** Call this for every step of the desired state. */
  note({ gone, balanced, draining }: Pick<DesiredStep, 'gone' | 'balanced' | 'draining'>): void {
    for (const address of [...gone, ...balanced]) {
      if (!draining.has(address)) {
        this.draining.delete(address);
        this.dueMs.delete(address);
      } else if (!this.draining.has(address)) {
        this.draining.add(address);
        this.dueMs.set(address, Number.POSITIVE_INFINITY);
      }
    }
  }

  /** Call this when the kernel matches the desired state. */
  follow(): void {
    const dueMs = this.dependencies.clock.monotonic() + ANSWER_MS;
    this.dueMs.forEach((own, address) => {
      this.dueMs.set(address, Math.min(own, dueMs));
    });
    this.wait();
  }

  async stop(): Promise<void> {
    this.dueMs.clear();
    this.timer?.cancel();
    await this.forgetting;
  }

  /** Each search walks the kernel's whole table. So one runs at a time, and a pause follows it. */
  private wait(): void {
    if (this.dueMs.size > 0 && this.forgetting === undefined) {
      this.timer ??= this.dependencies.clock.after(ANSWER_MS, () => this.free());
    }
  }

  private free(): void {
    const { clock, log, forget } = this.dependencies;
    const nowMs = clock.monotonic();
    const due = new Set([...this.dueMs].filter(([, ms]) => ms <= nowMs).map(([address]) => address));
    this.timer = undefined;
    for (const address of due) {
      this.dueMs.delete(address);
    }
    if (due.size === 0) {
      this.wait();
      return;
    }
    this.forgetting = forget(due)
      .catch((error: unknown) =>
        log.warn(
          { reason: errorMessage(error) },
          'cannot forget the connections that wait for a stopping task',
        ),
      )
      .finally(() => {
        this.forgetting = undefined;
        this.wait();
      });
  }
}
