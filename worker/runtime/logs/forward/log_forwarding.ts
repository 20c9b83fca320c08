// The forwarders of all containers, for one kind of target. A forwarder outlives its container until its lines are sent.
import { PendingWork } from '../../../../shared/async/pending_work.ts';
import type { Timer } from '../../../../shared/clock.ts';
import { errorMessage } from '../../../../shared/errors.ts';
import type { Logger } from '../../../../shared/log.ts';
import type { ContainerState } from '../../state/state_file.ts';
import type { SinkDependencies } from '../drivers/api.ts';
import type { LogFiles } from '../log_rotation.ts';
import { LogForwarder, type LogRoute } from './log_forwarder.ts';

/** How long the lines of a removed container wait for their server. */
const LINGER_MS = 5 * 60_000;
/** Removed containers whose lines wait. Each keeps its deleted files on the disk. */
const MAX_LINGERING = 128;
const MAX_WARNINGS = 10;

export interface ForwardingDependencies extends SinkDependencies {
  readonly log: Logger;
  readonly filesOf: (container: ContainerState) => LogFiles;
}

type RouteOf = (container: ContainerState) => LogRoute | undefined;

export class LogForwarding {
  private readonly dependencies: ForwardingDependencies;
  private readonly routeOf: RouteOf;
  private readonly forwarders = new Map<string, LogForwarder>();
  /** Of removed containers, oldest first. */
  private readonly lingering = new Map<LogForwarder, { readonly id: string; readonly timer: Timer }>();
  private readonly pending = new PendingWork();

  constructor(dependencies: ForwardingDependencies, routeOf: RouteOf) {
    this.routeOf = routeOf;
    this.dependencies = dependencies;
  }

  /** Must be called when a container was created or adopted, and when it has ended. */
  follow(container: ContainerState): void {
    const forwarder = this.forwarders.get(container.id) ?? this.add(container);
    forwarder?.follow({ isEnded: container.phase === 'exited' });
  }

  /** Must be called before the container's log is deleted. Does not wait for the server. */
  async remove(id: string): Promise<void> {
    const forwarder = this.forwarders.get(id);
    if (forwarder === undefined) {
      return;
    }
    this.forwarders.delete(id);
    const [oldest] = this.lingering.keys();
    if (oldest !== undefined && this.lingering.size >= MAX_LINGERING) {
      this.end(oldest, 'too many removed containers wait');
    }
    const timer = this.dependencies.clock.after(LINGER_MS, () =>
      this.end(forwarder, 'the server took too long'),
    );
    this.lingering.set(forwarder, { id, timer });
    await forwarder
      .detach(() => this.end(forwarder))
      .catch((error: unknown) => this.end(forwarder, errorMessage(error)));
  }

  hasCaughtUp(id: string): boolean {
    return this.forwarders.get(id)?.hasCaughtUp ?? true;
  }

  /** For `docker info`: one line for each server that takes no lines. */
  warnings(): readonly string[] {
    const all = [...this.forwarders.values(), ...this.lingering.keys()];
    const problems = new Set(all.flatMap(({ problem }) => problem ?? []));
    return [...problems].slice(0, MAX_WARNINGS).map((problem) => `WARNING: cannot send logs to ${problem}`);
  }

  async stop(): Promise<void> {
    for (const forwarder of this.lingering.keys()) {
      this.end(forwarder, 'skeind stops');
    }
    await Promise.all([...this.forwarders.values()].map((forwarder) => forwarder.stop()));
    await this.pending.settled();
  }

  private add(container: ContainerState): LogForwarder | undefined {
    const { clock, random, log, filesOf } = this.dependencies;
    const { id } = container;
    const route = this.routeOf(container);
    if (route === undefined) {
      return undefined;
    }
    const forwarder = new LogForwarder(
      { clock, random, log: log.child({ container: id }), files: filesOf(container) },
      route,
    );
    this.forwarders.set(id, forwarder);
    return forwarder;
  }

  /** @param reason why it ends before all lines are sent */
  private end(forwarder: LogForwarder, reason?: string): void {
    const found = this.lingering.get(forwarder);
    if (found !== undefined) {
      found.timer.cancel();
      this.lingering.delete(forwarder);
      void this.pending.add(forwarder.stop().then(forwarder.route.discard));
      if (reason !== undefined) {
        this.dependencies.log.warn(
          { container: found.id, reason },
          'unsent log lines of a removed container are dropped',
        );
      }
    }
  }
}
