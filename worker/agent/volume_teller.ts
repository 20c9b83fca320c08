// Tells the leader which volumes and marks this node has: all of them when a session begins, and then the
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
import type { MarkOrder, NodeMark } from '../../shared/model/volumes/mark.ts';
import { same } from '../../shared/model/same.ts';
import type { AgentMessage } from '../../shared/protocol/dispatcher.ts';
import type { DataMarks } from '../volume/marks/data_marks.ts';

/** Tasks that start or end together change many volumes. This gathers the changes into one message. */
const GATHER_MS = 1_000;
/** The next command may depend on a volume that has come or gone, so the leader must hear of that first. */
const URGENT_MS = 100;

export interface VolumeSource {
  /** Volumes whose data a service may need again. */
  dataVolumes(): Promise<readonly NodeVolume[]>;
  findPath(path: string): Promise<PathFinding>;
  /** Calls the listener when a volume is new or removed, which is urgent, or used. Returns a function that removes it. */
  onChange(listener: (isUrgent?: boolean) => void): () => void;
}

export type MarkSource = Pick<DataMarks, 'list' | 'obey' | 'expect' | 'raiseAll' | 'onChange'>;

interface Report {
  readonly volumes: readonly NodeVolume[];
  readonly marks?: readonly NodeMark[];
}

export class VolumeTeller {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly volumes: VolumeSource;
  private readonly marks: MarkSource | undefined;
  private toldMarks: readonly NodeMark[] | undefined;
  /** Names with an order under way. */
  private readonly ordered = new Set<string>();
  private readonly orders = new WorkQueue();
  /** What the leader knows, by name. */
  private told = new Map<string, NodeVolume>();
  private send: ((message: AgentMessage) => void) | undefined;
  private readonly searches = new WorkQueue();
  private readonly sought = new Set<string>();
  private timer: Timer | undefined;
  private isUrgent = false;
  private stopListening: readonly ((() => void) | undefined)[] = [];

  constructor(dependencies: {
    readonly clock: Clock;
    readonly log: Logger;
    readonly volumes: VolumeSource;
    readonly marks?: MarkSource;
  }) {
    this.clock = dependencies.clock;
    this.log = dependencies.log;
    this.volumes = dependencies.volumes;
    this.marks = dependencies.marks;
  }

  start(): void {
    this.stopListening = [
      this.volumes.onChange((isUrgent) => this.schedule(isUrgent)),
      this.marks?.onChange((isUrgent) => this.schedule(isUrgent)),
    ];
  }

  stop(): void {
    for (const stop of this.stopListening) {
      stop?.();
    }
    this.closed();
  }

  /**
   * The volumes and marks for the registration. Undefined when they cannot be read, which must not keep the node out of its
   * cluster.
   */
  async all(): Promise<Report | undefined> {
    try {
      const report = await this.read();
      this.told = new Map(report.volumes.map((volume) => [volume.name, volume]));
      this.toldMarks = report.marks;
      return report;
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

  /** One order at a time, for the same reason. */
  obey(orders: readonly MarkOrder[]): void {
    this.marks?.expect(orders);
    const fresh = orders.filter(({ name }) => !this.ordered.has(name));
    for (const order of fresh.filter(({ count }) => count === undefined)) {
      this.enqueue([order], async () => this.marks?.obey(order));
    }
    const raises = fresh.filter(({ action }) => action === 'raise');
    if (raises.length > 0) {
      this.enqueue(raises, async () => this.marks?.raiseAll(raises));
    }
  }

  private enqueue(orders: readonly MarkOrder[], work: () => Promise<void>): void {
    for (const { name } of orders) {
      this.ordered.add(name);
    }
    void this.orders.run(work).finally(() => {
      for (const { name } of orders) {
        this.ordered.delete(name);
      }
    });
  }

  private async read(): Promise<Report> {
    const volumes = await this.volumes.dataVolumes();
    return { volumes, ...(this.marks && { marks: await this.marks.list() }) };
  }

  private schedule(isUrgent = false): void {
    if (this.send === undefined || (this.timer !== undefined && (this.isUrgent || !isUrgent))) {
      return;
    }
    this.timer?.cancel();
    this.isUrgent = isUrgent;
    this.timer = this.clock.after(isUrgent ? URGENT_MS : GATHER_MS, () => {
      this.timer = undefined;
      this.tell().catch((error: unknown) => this.warn(error));
    });
  }

  private async tell(): Promise<void> {
    const report = await this.read();
    const marks = same(report.marks, this.toldMarks) ? undefined : report.marks;
    const now = new Map(report.volumes.map((volume) => [volume.name, volume]));
    const volumes = [...now.values()].filter((volume) => !same(this.told.get(volume.name), volume));
    const removed = [...this.told.keys()].filter((name) => !now.has(name));
    if (this.send !== undefined && (volumes.length + removed.length > 0 || marks !== undefined)) {
      this.told = now;
      this.toldMarks = report.marks;
      this.send({ kind: 'volumes', volumes, removed, ...(marks && { marks }) });
    }
  }

  private warn(error: unknown): void {
    this.log.warn({ error: errorMessage(error) }, 'cannot tell the leader all volumes of this node');
  }
}
