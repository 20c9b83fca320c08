// Containers of this node's tasks, in the same form as plain ones: for `docker ps`, inspect, logs and attach. Clients
// can end them, but cannot start or change them, because the managers keep them as their service says.
// Only a one-off command is started by its client.
import { join } from 'node:path';
import { isOneOff } from '../../shared/api/one_off.ts';
import { shortName } from '../../shared/api/stack_names.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import { taskContainerId } from '../../shared/ids.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { NodeDescription } from '../../shared/model/node.ts';
import { type ContainerTask, isReplicaName, type TaskStatus } from '../../shared/model/task.ts';
import { expandSpec } from '../../shared/task_template.ts';
import { hostOptionsOf, swapOf, containerLabels } from '../../worker/agent/task_container.ts';
import { type ContainerView, isUp, type WaitCondition } from '../../worker/plain_container/api.ts';
import { Consoles } from '../../worker/plain_container/consoles.ts';
import { readContainerLog } from '../../worker/plain_container/container_log.ts';
import { notRunning } from '../../worker/plain_container/errors.ts';
import { treeSize } from '../../worker/kernel/files/tree_size.ts';
import type { ImageStore } from '../../worker/image/api.ts';
import type { ContainerInfo, TerminalSize } from '../../worker/runtime/api.ts';
import { ContainerConsole, resizeConsole } from '../../worker/runtime/conmon/console.ts';
import type { LogLine } from '../../worker/runtime/logs/cri_log.ts';
import type { LogReadOptions } from '../../worker/runtime/logs/log_reader.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';
import { type TaskEnding, taskEnding } from './task_ending.ts';

export interface TaskContainersDependencies {
  readonly clock: Clock;
  /** CIDRs of this node's containers on a network, by task. */
  readonly addressesOn: (networkId: Id) => ReadonlyMap<Id, readonly string[]>;
  readonly runtime: ContainerRuntime;
  readonly images: Pick<ImageStore, 'heldBy'>;
  /** The tasks of this node's agent. */
  readonly tasks: () => readonly ContainerTask[];
  /** Undefined unless the task is a one-off command that waits for its client. */
  readonly startTask: (id: Id) => Promise<TaskStatus> | undefined;
  /** Undefined for a network that this node no longer has. Then clients see its id. */
  readonly networkName: (networkId: Id) => string | undefined;
  /** This node, for the placeholders in services' specs. */
  readonly describe: () => Pick<NodeDescription, 'hostname' | 'platform'>;
}

/** A container that clients may look at, attach to and end. */
export interface TaskContainer extends TaskEnding {
  readonly record: ContainerView['record'];
  /** What `logs --details` says of each line. */
  readonly logDetails: string;
  view(): ContainerView;
  log(options: LogReadOptions, signal: AbortSignal): AsyncIterable<LogLine>;
  /** @throws SkeinError `container-not-running`, `too-many-clients` */
  openConsole(signal: AbortSignal): Promise<ContainerConsole>;
  /** @throws SkeinError `task-container` unless it is a one-off command, `not-started` */
  start(): Promise<boolean>;
  /** Resolves when it has ended. A task runs once, so all conditions mean that. */
  wait(condition: WaitCondition, signal: AbortSignal): Promise<{ readonly exitCode: number }>;
  /** The size of its terminal, in characters. */
  resize(size: TerminalSize): void;
}

export class TaskContainers {
  private readonly dependencies: TaskContainersDependencies;
  /** Clients that are attached, by task. */
  private readonly consoles = new Map<Id, Consoles>();

  constructor(dependencies: TaskContainersDependencies) {
    this.dependencies = dependencies;
  }

  list(): readonly ContainerView[] {
    const { runtime, images, networkName } = this.dependencies;
    return this.addressedTasks().flatMap((task) => {
      const info = runtime.get(task.id);
      const networks = task.networks.map(({ networkId }) => networkName(networkId) ?? networkId);
      const spec = this.specOf(task);
      return info === undefined ? [] : [viewOf(task, spec, info, networks, images.heldBy(task.id)?.id)];
    });
  }

  /** With the addresses that this node chose. */
  private addressedTasks(): readonly ContainerTask[] {
    const known = new Map<Id, ReadonlyMap<Id, readonly string[]>>();
    const chosen = (networkId: Id, taskId: Id): readonly string[] => {
      const byTask = known.get(networkId) ?? this.dependencies.addressesOn(networkId);
      known.set(networkId, byTask);
      return byTask.get(taskId) ?? [];
    };
    return this.dependencies.tasks().map((task) => ({
      ...task,
      networks: task.networks.map((one) =>
        one.addresses.length > 0 ? one : { ...one, addresses: chosen(one.networkId, task.id) },
      ),
    }));
  }

  /** The spec with its placeholders filled in, as the container got it. */
  private specOf(task: ContainerTask): ContainerSpec {
    const { hostname, platform } = this.dependencies.describe();
    try {
      return expandSpec(task, { id: task.nodeId, hostname, ...platform });
    } catch {
      // A manager of an earlier release stored a wrong placeholder, and the task was rejected.
      return task.spec.container;
    }
  }

  /** Bytes of the files that the container wrote to its root. */
  writtenBytes(taskId: Id): Promise<number> {
    return treeSize(join(this.dependencies.runtime.bundleDirectory(taskId), 'upper'));
  }

  logBytes(taskId: Id): Promise<number> {
    return this.dependencies.runtime.logBytes(taskId);
  }

  /** Removes the container of an ended task. The node keeps its log. */
  remove(taskId: Id, record: ContainerView['record']): Promise<void> {
    return taskEnding(this.dependencies, taskId, record).remove({ force: false, keepsLog: true });
  }

  taskOf(container: TaskContainer): ContainerTask | undefined {
    const { taskId } = container.view();
    return this.dependencies.tasks().find(({ id }) => id === taskId);
  }

  isRunning(taskId: Id): boolean {
    return this.dependencies.runtime.get(taskId)?.phase === 'running';
  }

  /** True for a name such as `web.1` if this node has only earlier tasks of that replica. */
  hasOnlyEarlierTasks(reference: string): boolean {
    const named = this.dependencies.tasks().filter((task) => isReplicaName(task, reference));
    return (
      named.length > 0 &&
      !named.some(({ id, desiredState }) => desiredState === 'running' && this.isRunning(id))
    );
  }

  /**
   * By id, name, `web.1`, or the beginning of an id that no other has. Earlier releases showed the task's id as the container's:
   * it is still one of its names.
   */
  find(reference: string): TaskContainer | undefined {
    const { runtime } = this.dependencies;
    const views = this.list();
    const exact = views.find(({ record, taskId }) => [record.id, record.name, taskId].includes(reference));
    const begins = (idOf: (view: ContainerView) => string | undefined): ContainerView | undefined => {
      const found = views.filter((view) => idOf(view)?.startsWith(reference));
      return found.length === 1 && reference !== '' ? found[0] : undefined;
    };
    const view =
      exact ??
      newestOf(
        views,
        this.dependencies.tasks().filter((task) => isReplicaName(task, reference)),
      ) ??
      begins(({ record }) => record.id) ??
      begins(({ taskId }) => taskId);
    if (view?.taskId === undefined) {
      return undefined;
    }
    const { record, taskId } = view;
    const ending = taskEnding(this.dependencies, taskId, record);
    return {
      ...ending,
      record,
      logDetails: runtime.get(taskId)?.logDetails ?? '',
      view: () => view,
      log: (options, signal) =>
        readContainerLog(
          runtime,
          { id: taskId, config: record.config },
          runtime.wait(taskId, signal),
          options,
          signal,
        ),
      openConsole: async (signal) => {
        this.requireConsole(taskId, record.name);
        if (!this.isRunning(taskId)) {
          // A one-off command ends with its client. If that fails, the leader ends it.
          signal.addEventListener('abort', () => ending.stop({}).catch(() => false), { once: true });
        }
        runtime.emit(taskId, 'attach');
        return await this.consolesOf(taskId).open(true, signal);
      },
      start: async () => {
        const status = await this.dependencies.startTask(taskId);
        if (status === undefined) {
          throw belongsToTask(record);
        }
        if (runtime.get(taskId)?.startedAt === 0) {
          throw new SkeinError(
            'conflict',
            'not-started',
            status.error || 'the task was ended before its start',
          );
        }
        return true;
      },
      wait: async (_condition, signal) => ({ exitCode: (await runtime.wait(taskId, signal)).code }),
      resize: (size) => {
        this.requireConsole(taskId, record.name);
        resizeConsole(runtime.bundleDirectory(taskId), size);
        runtime.emit(taskId, 'resize', { height: String(size.height), width: String(size.width) });
      },
    };
  }

  /** The client of a one-off command attaches before the start. */
  private hasConsole(taskId: Id): boolean {
    const { runtime, tasks } = this.dependencies;
    const awaitsClient = () => tasks().some((task) => task.id === taskId && isOneOff(task));
    return this.isRunning(taskId) || (runtime.get(taskId)?.phase === 'created' && awaitsClient());
  }

  private requireConsole(taskId: Id, name: string): void {
    if (!this.hasConsole(taskId)) {
      throw notRunning(name);
    }
  }

  private consolesOf(taskId: Id): Consoles {
    const { runtime } = this.dependencies;
    for (const ended of [...this.consoles.keys()].filter((id) => !this.hasConsole(id))) {
      this.consoles.delete(ended);
    }
    const consoles =
      this.consoles.get(taskId) ?? new Consoles(() => new ContainerConsole(runtime.bundleDirectory(taskId)));
    this.consoles.set(taskId, consoles);
    return consoles;
  }
}

/** `web.1` is the name of all tasks of a replica, one after the other: the one that runs is meant, else the last. */
function newestOf(
  views: readonly ContainerView[],
  tasks: readonly ContainerTask[],
): ContainerView | undefined {
  const rank = ({ status, record }: ContainerView): number => (isUp(status) ? 1e15 : 0) + record.createdAt;
  return views
    .filter(({ taskId }) => tasks.some(({ id }) => id === taskId))
    .sort((one, other) => rank(other) - rank(one))[0];
}

/** `task-container`: only the managers start and change it. */
export function belongsToTask({ name, config }: ContainerView['record']): SkeinError {
  const { [STACK_LABEL]: stack, 'com.docker.swarm.service.name': service = '' } = config.spec.labels;
  const restart =
    stack === undefined
      ? `service update --force ${service}`
      : `stack restart --stack ${stack} ${shortName(stack, service)}`;
  return new SkeinError(
    'conflict',
    'task-container',
    `container ${name} belongs to a task of a service, and only the managers start or change it: scale, update or remove the service instead. To restart it, run \`skein ${restart}\``,
  );
}

function viewOf(
  task: ContainerTask,
  container: ContainerSpec,
  info: ContainerInfo,
  networkNames: readonly string[],
  imageId = '',
): ContainerView {
  const { resources } = task.spec;
  const { exit, startedAt, phase } = info;
  const logDriver = info.logDriver ?? task.logDriver ?? task.spec.logDriver;
  const networks = networkNames.map((target) => ({ target, aliases: [] }));
  return {
    record: {
      id: taskContainerId(task.id),
      name: task.name,
      createdAt: task.meta.createdAt,
      imageId,
      config: {
        spec: { ...container, labels: containerLabels(task) },
        resources,
        host: hostOptionsOf(task),
        ...swapOf(task),
        stdinOnce: isOneOff(task),
        attach: { stdin: false, stdout: false, stderr: false },
        networking: networks.length === 0 ? { kind: 'bridge' } : { kind: 'overlay', networks },
        ports: task.status.ports,
        publishAll: false,
        restart: { name: 'no', maximumRetryCount: 0 },
        autoRemove: false,
        logDriver,
        binds: [],
      },
      stoppedByUser: false,
      restartCount: 0,
      startedAt,
      finishedAt: exit?.at ?? 0,
      exitCode: exit?.code ?? 0,
      oomKilled: exit?.oomKilled ?? false,
      error: exit?.error ?? '',
      run: { ports: task.status.ports, attachments: task.networks, mounts: info.mounts },
    },
    taskId: task.id,
    ...(info.health !== undefined && { health: info.health }),
    status: phase === 'running' && info.isPaused ? 'paused' : phase,
    pid: phase === 'running' ? info.pid : 0,
  };
}
