// Tells the leader which volumes have their data on this node: all of them when a session begins, and then the
// changes. An older leader that does not know of volumes gets no changes.
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import {
  MAX_OPEN_PATHS,
  type NodeVolume,
  type PathFinding,
} from '../../shared/model/volumes/node_volumes.ts';
import { same } from '../../shared/model/same.ts';
import type { AgentMessage } from '../../shared/protocol/dispatcher.ts';

/** Tasks that start or end together change many volumes. This gathers the changes into one message. */
const GATHER_MS = 1_000;

export interface VolumeSource {
  /** Volumes whose data a service may need again. */
  dataVolumes(): Promise<readonly NodeVolume[]>;
  findPath(path: string): Promise<PathFinding>;
  /** Calls the listener when a volume is new, removed or used. Returns a function that removes the listener. */
  onChange(listener: () => void): () => void;
}

export class VolumeTeller {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly volumes: VolumeSource;
  /** What the leader knows, by name. */
  private told = new Map<string, NodeVolume>();
  private send: ((message: AgentMessage) => void) | undefined;
  private readonly searches = new WorkQueue();
  private readonly sought = new Set<string>();
  private timer: Timer | undefined;
  private stopListening: (() => void) | undefined;

  constructor(dependencies: {
    readonly clock: Clock;
    readonly log: Logger;
    readonly volumes: VolumeSource;
  }) {
    this.clock = dependencies.clock;
    this.log = dependencies.log;
    this.volumes = dependencies.volumes;
  }

  start(): void {
    this.stopListening = this.volumes.onChange(() => this.schedule());
  }

  stop(): void {
    this.stopListening?.();
    this.closed();
  }

  /**
   * The volumes for the registration. Undefined when they cannot be read, which must not keep the node out of its
   * cluster.
   */
  async all(): Promise<readonly NodeVolume[] | undefined> {
    try {
      const volumes = await this.volumes.dataVolumes();
      this.told = new Map(volumes.map((volume) => [volume.name, volume]));
      return volumes;
    } catch (error) {
      this.warn(error);
      return undefined;
    }
  }

  /** A session has begun with a leader that takes changes. */
  opened(send: (message: AgentMessage) => void): void {
    this.send = send;
    // Something may have changed since the registration was written.
    this.schedule();
  }

  closed(): void {
    this.send = undefined;
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** Answers the leader. One path at a time, so that a path that hangs takes only one thread. */
  find(path: string): void {
    if (this.sought.has(path) || this.sought.size >= MAX_OPEN_PATHS) {
      return;
    }
    this.sought.add(path);
    this.searches
      .run(() => this.volumes.findPath(path))
      .finally(() => this.sought.delete(path))
      .then((finding) => this.send?.({ kind: 'path', finding }))
      .catch((error: unknown) => this.warn(error));
  }

  private schedule(): void {
    if (this.send !== undefined) {
      this.timer ??= this.clock.after(GATHER_MS, () => {
        this.timer = undefined;
        this.tell().catch((error: unknown) => this.warn(error));
      });
    }
  }

  private async tell(): Promise<void> {
    const now = new Map((await this.volumes.dataVolumes()).map((volume) => [volume.name, volume]));
    const volumes = [...now.values()].filter((volume) => !same(this.told.get(volume.name), volume));
    const removed = [...this.told.keys()].filter((name) => !now.has(name));
    if (this.send !== undefined && volumes.length + removed.length > 0) {
      this.told = now;
      this.send({ kind: 'volumes', volumes, removed });
    }
  }

  private warn(error: unknown): void {
    this.log.warn({ error: errorMessage(error) }, 'cannot tell the leader all volumes of this node');
  }
}
