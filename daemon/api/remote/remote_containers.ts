// Finds the node of a task's container that runs on another node. Only managers can do it, because it asks the leader
// for the tasks. Knows nothing of HTTP.
import type { Duplex } from 'node:stream';
import { CONTAINER_NAME_LABEL } from '../../../shared/api/stack_labels.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { BoundedMap } from '../../../shared/bounded_map.ts';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { isId, taskContainerId } from '../../../shared/ids.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isReplicaName, type Task, taskStateRank } from '../../../shared/model/task.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import { findContainer, type ContainerSource } from '../containers/find_container.ts';
import { allTasks } from '../swarm/task_list.ts';
import type { NodeBackend } from '../backend.ts';

/** Commands on other nodes that this daemon remembers. Clients use the id of a new command at once. */
const COMMANDS_MAX = 10_000;
/** A command names its container in several requests. The leader is asked once for all within this time. */
const PLACE_KEPT_MS = 2_000;
/** A leader that has not answered by then counts as knowing no container of a name. */
const NAME_LIMIT_MS = 2_000;
const PLACES_MAX = 1_000;
/** Least digits of a shortened id. A shorter text is more likely a name. */
const ID_PREFIX_MIN = 6;
/** A task's id, whole or as `service ps` shortens it. */
export const TASK_ID = /^(?:[0-9a-z]{12}|[0-9a-z]{25})$/;

export interface RemoteBackend extends ContainerSource {
  readonly node: NodeBackend;
  readonly directChannels: { open(nodeId: Id): Promise<Duplex> };
}

export class RemoteContainers {
  private readonly backend: RemoteBackend;
  /** The node of each command, by the command's id. */
  private readonly commands = new BoundedMap<string, Id>(COMMANDS_MAX);
  private readonly places = new BoundedMap<string, { readonly task: Task; readonly until: number }>(
    PLACES_MAX,
  );

  constructor(backend: RemoteBackend) {
    this.backend = backend;
  }

  /** The node that has the container; undefined when that is this node, or none. */
  async nodeOf(reference: string, context: CallContext): Promise<Id | undefined> {
    return (await this.taskElsewhere(reference, context))?.nodeId;
  }

  /** The task of the container; undefined when that is on this node, or on none. */
  async taskElsewhere(reference: string, context: CallContext): Promise<Task | undefined> {
    const { node } = this.backend;
    const status = node.status();
    if (!status.controlAvailable) {
      return undefined;
    }
    if (!this.isHere(reference)) {
      return await this.askLeader(reference, status.nodeId, context);
    }
    // The replica may have moved. Without a leader, the client gets the earlier task.
    return this.hasMovedOn(reference)
      ? await this.askLeader(reference, status.nodeId, context).catch(() => undefined)
      : undefined;
  }

  private hasMovedOn(reference: string): boolean {
    const { taskContainers } = this.backend;
    return (
      taskContainers.hasOnlyEarlierTasks(reference) &&
      !(findContainer(this.backend, reference) instanceof PlainContainer)
    );
  }

  private async askLeader(reference: string, ownId: Id, context: CallContext): Promise<Task | undefined> {
    const known = this.places.get(reference);
    if (known !== undefined && known.until > systemClock.monotonic()) {
      return known.task;
    }
    const candidates = await this.candidates(reference, context);
    const tasks = candidates.length > 0 ? candidates : await this.withContainerName(reference, context);
    const found = tasks.filter((task) => isNamed(task, reference));
    // Earlier tasks of the replica have the same name, so the running one is meant.
    const [task] = found.sort((one, other) => rank(other) - rank(one));
    if (task === undefined || task.nodeId === '' || task.nodeId === ownId) {
      return undefined;
    }
    // `web.1` may mean another task at any moment. A task never changes its node.
    if (reference.endsWith(task.id) || taskContainerId(task.id).startsWith(reference)) {
      this.places.set(reference, { task, until: systemClock.monotonic() + PLACE_KEPT_MS });
    }
    return task;
  }

  /**
   * The node whose containers a client wants to see; undefined when it is this one.
   * @throws SkeinError `no-such-node`, and what `NodeBackend.control` throws
   */
  async listedNode(reference: string, context: CallContext): Promise<Id | undefined> {
    const { node } = this.backend;
    const { id } = await node.control().getNode({ ref: reference }, context);
    return id === node.status().nodeId ? undefined : id;
  }

  /** The node of a command that was made through this daemon. */
  nodeOfCommand(id: string): Id | undefined {
    return this.commands.get(id);
  }

  noteCommand(id: string, nodeId: Id): void {
    this.commands.set(id, nodeId);
  }

  /** The connection of the command was lost. Its client must get an error next, not an exit code. */
  forgetCommand(id: string): void {
    this.commands.delete(id);
  }

  private isHere(reference: string): boolean {
    try {
      findContainer(this.backend, reference);
      return true;
    } catch (error) {
      // An ambiguous name stays on this node, whose API explains it to the client.
      return !(error instanceof SkeinError && error.code === 'no-such-container');
    }
  }

  /** The tasks that the reference may mean: few, except for a container's id at a leader of a release before 1.0.0. */
  private async candidates(reference: string, context: CallContext): Promise<readonly Task[]> {
    const control = this.backend.node.control();
    const taskId = reference.split('.').at(-1) ?? '';
    try {
      if (isId(taskId) && reference.includes('.')) {
        return [await control.getTask({ ref: taskId }, context)];
      }
      if (TASK_ID.test(reference) && !isContainerIdPrefix(reference)) {
        return [await control.getTask({ ref: reference }, context)];
      }
      const [, service] = /^(.+)\.(?:\d+|[0-9a-z]{25})$/.exec(reference) ?? [];
      if (service !== undefined) {
        return await control.listTasks({ filters: { service: [service], name: [`${reference}.`] } }, context);
      }
      return isContainerIdPrefix(reference) ? await this.withContainer(reference, context) : [];
    } catch (error) {
      if (error instanceof SkeinError && error.kind === 'not-found') {
        return [];
      }
      throw error;
    }
  }

  /** Clients often ask for plain containers that do not exist. They get their answer without a leader too. */
  private async withContainerName(name: string, context: CallContext): Promise<readonly Task[]> {
    const control = this.backend.node.control();
    const limit = { clock: systemClock, limitMs: NAME_LIMIT_MS, signal: context.signal };
    const filters = { label: [`${CONTAINER_NAME_LABEL}=${name}`] };
    const services = await withTimeLimit(limit, (signal) =>
      control.listServices({ filters, status: false }, { ...context, signal }),
    ).catch(() => []);
    if (services.length > 1) {
      const replicas = services.map(({ service }) => `${service.spec.name}.1`).join(' or ');
      throw new SkeinError(
        'invalid',
        'ambiguous-container',
        `several containers are named ${name}: use ${replicas}`,
      );
    }
    return services[0] === undefined ? [] : allTasks(control, { service: [services[0].service.id] }, context);
  }

  private withContainer(prefix: string, context: CallContext): Promise<readonly Task[]> {
    const control = this.backend.node.control();
    const running = { 'desired-state': ['running'] };
    return allTasks(control, { ...running, container: [prefix] }, context).catch((error: unknown) => {
      if (!(error instanceof SkeinError && error.kind === 'invalid')) {
        throw error;
      }
      // The leader does not know the filter.
      return allTasks(control, running, context);
    });
  }
}

function isContainerIdPrefix(text: string): boolean {
  return text.length >= ID_PREFIX_MIN && /^[0-9a-f]{1,64}$/.test(text);
}

/** `web.1`, `web.1.TASKID`, the task's id, or an id of 64 digits or its beginning. */
function isNamed(task: Task, reference: string): boolean {
  return (
    task.name === reference ||
    (TASK_ID.test(reference) && task.id.startsWith(reference)) ||
    isReplicaName(task, reference) ||
    (isContainerIdPrefix(reference) && taskContainerId(task.id).startsWith(reference))
  );
}

/** Ranks the task that runs and should run first, then other living tasks, and then newer ones above older ones. */
function rank({ status, desiredState, meta }: Task): number {
  const isAlive = taskStateRank(status.state) <= taskStateRank('running');
  const isCurrent = status.state === 'running' && desiredState === 'running';
  return (Number(isAlive) + Number(isCurrent)) * 1e15 + meta.createdAt;
}
