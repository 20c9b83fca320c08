// A task manager with real containers, without the rest of the daemon. Needs root.
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { StatusUpdate } from '../../../shared/protocol/dispatcher.ts';
import type { ContainerRuntime } from '../../runtime/runtime.ts';
import type { BusyboxHost } from '../../runtime/test/busybox.ts';
import { LocalVolumes } from '../../volume/local_volumes.ts';
import { DataMarks } from '../../volume/marks/data_marks.ts';
import { DiskMarkStorage } from '../../volume/marks/disk_storage.ts';
import { EMPTY_SET, applyAssignments } from '../assignment_set.ts';
import { TaskDatabase } from '../task_database.ts';
import { TaskManager } from '../task_manager.ts';
import { fakeImages, fakeNetwork } from './fake_node.ts';

/** Nodes that a failed test may have left running. */
const booted: TestNode[] = [];

/** Call it before the host's directory is removed. */
export async function shutDownAll(): Promise<void> {
  for (const node of booted.splice(0)) {
    await node.shutDown();
  }
}

export interface TestNodeOptions {
  /** How long the kernel takes to shut a task. */
  readonly shutMs?: number;
  /** Images are missing until this resolves. */
  readonly pulled?: Promise<void>;
  /** What the image declares. */
  readonly imageVolumes?: readonly string[];
}

/** One life of the daemon on a host. */
export class TestNode {
  readonly states: string[] = [];
  readonly log: string[] = [];
  /** The tasks that `assign` marks as urgent. */
  readonly urgentIds = new Set<string>();
  readonly runtime: ContainerRuntime;
  readonly tasks: TaskManager;
  readonly database: TaskDatabase;
  private set = EMPTY_SET;
  private readonly waiting = new Set<() => void>();

  constructor(
    host: BusyboxHost,
    runtime: ContainerRuntime,
    { shutMs = 0, pulled, imageVolumes = [] }: TestNodeOptions,
  ) {
    this.runtime = runtime;
    const images = fakeImages([host.layer], this.log, { volumes: imageVolumes });
    this.database = new TaskDatabase({ log: silentLogger }, { root: host.root });
    const volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root: host.root });
    const storage = new DiskMarkStorage({ log: silentLogger, volumes }, { root: host.root });
    this.tasks = new TaskManager({
      servers: { awaitTurn: async () => undefined },
      clock: systemClock,
      log: silentLogger,
      runtime,
      images: {
        ...images,
        ensure: async (...request) => {
          await pulled;
          return await images.ensure(...request);
        },
      },
      network: fakeNetwork(this.log, shutMs),
      volumes,
      marks: new DataMarks({ clock: systemClock, log: silentLogger, storage }),
      node: () => ({ id: 'n1', hostname: 'h1', os: 'linux', architecture: 'x86_64' }),
      database: this.database,
    });
    this.tasks.onStatus((update) => this.note(update));
  }

  static async boot(host: BusyboxHost, options: TestNodeOptions = {}): Promise<TestNode> {
    const node = new TestNode(host, await host.runtime(), options);
    booted.push(node);
    await node.tasks.start();
    return node;
  }

  async shutDown(): Promise<void> {
    await this.tasks.stop();
    await this.runtime.stop();
  }

  /** A full set of exactly these tasks. */
  assign(...tasks: readonly Task[]): void {
    const delta = applyAssignments(this.set, {
      kind: 'assignments',
      mode: 'full',
      base: 0,
      sequence: this.set.sequence + 1,
      changes: tasks.map((task) => ({
        action: 'update',
        item: { kind: 'task', task, ...(this.urgentIds.has(task.id) && { isUrgent: true }) },
      })),
      more: false,
    });
    if (delta !== 'gap') {
      this.set = delta.set;
      this.tasks.apply(delta, true);
    }
  }

  /** Resolves when a reported state contains the text. */
  async until(text: string): Promise<void> {
    while (!this.states.some((state) => state.includes(text))) {
      await new Promise<void>((resolve) => this.waiting.add(resolve));
    }
  }

  private note({ taskId: id, status }: StatusUpdate): void {
    const error = status.error === '' ? '' : `: ${status.error}`;
    this.states.push(`${id.replace(/0+$/, '')} ${status.state}${error}`);
    for (const wake of this.waiting) {
      wake();
    }
    this.waiting.clear();
  }
}
