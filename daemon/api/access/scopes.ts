// Finds the object of a request and its stack, and refuses the objects of other stacks. A scope returns the object's whole
// id, so the route and the forwarder cannot mean another one.
import { possibleStacks, stackOf } from '../../../shared/access/reach/reach.ts';
import { carrierName } from '../../../shared/api/shipped_files.ts';
import { assert, SkeinError } from '../../../shared/errors.ts';
import { taskContainerId } from '../../../shared/ids.ts';
import { ownsStack } from '../../../shared/model/access.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { type ContainerTask, isContainerTask } from '../../../shared/model/task.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { noSuchContainer } from '../../../worker/plain_container/errors.ts';
import { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import { findContainer } from '../containers/find_container.ts';
import { type ImageRightsBackend, imageRights } from '../images/image_rights.ts';
import { inspectVolumeAt } from '../remote/ask_node.ts';
import type { RemoteBackend, RemoteContainers } from '../remote/remote_containers.ts';
import type { Query } from '../request.ts';
import type { VolumeBackend } from '../volumes/volumes.ts';
import type { Caller } from './caller.ts';
import { refuseClosedTask } from './closed_task.ts';
import { NO_INTENT } from './intents.ts';
import { requireAdmin, requireStack } from './refusals.ts';
import { isPublicLabel } from './shown/labels.ts';

export type ScopeBackend = RemoteBackend & VolumeBackend & ImageRightsBackend;

export interface Asked {
  readonly caller: Caller;
  /** The part of the path at `:id` or `:name`, decoded. */
  readonly ref: string;
  readonly query: Query;
  readonly context: () => CallContext;
  readonly backend: ScopeBackend;
  readonly remote: RemoteContainers;
  /** The grant that has made each command in a container. */
  readonly commands: ReadonlyMap<string, Id>;
}

export interface Found {
  /** Takes the place of `Asked.ref`. */
  readonly ref?: string;
  readonly stack?: string;
  /** The node that must answer. Absent: the forwarder decides. */
  readonly nodeId?: Id;
}

export type Scope = (asked: Asked) => Found | Promise<Found>;

interface Located extends Found {
  readonly stack: string;
  /** Such as "service shop_web". */
  readonly what: string;
}

/** The object must belong to one of the grant's stacks. */
export function own<T extends Located>(locate: (asked: Asked) => T | Promise<T>) {
  return async (asked: Asked): Promise<T> => {
    const located = await locate(asked);
    requireStack(asked.caller, located.what, located.stack);
    return located;
  };
}

export function stackInPath({ ref }: Asked): Located {
  return { stack: ref, what: 'this object' };
}

export function stackInQuery({ query }: Asked): Located {
  return { stack: query.string('stack'), what: 'this object' };
}

export async function service({ ref, backend, context }: Asked): Promise<Located> {
  const { id, spec } = await backend.node.control().getService({ ref, insertDefaults: false }, context());
  return { ref: id, stack: stackOf(spec), what: `service ${spec.name}` };
}

export async function task({ ref, backend, context }: Asked): Promise<Located> {
  const { id, name, labels } = await backend.node.control().getTask({ ref }, context());
  return { ref: id, stack: stackOf({ labels }), what: `task ${name}` };
}

export async function config({ ref, backend, context }: Asked): Promise<Located> {
  const { id, spec } = await backend.node.control().getConfig({ ref }, context());
  return { ref: id, stack: stackOf(spec), what: `config ${spec.name}` };
}

/** The stack is that of the container's task, whatever labels the container has. */
export async function container(asked: Asked): Promise<Located & { readonly task?: ContainerTask }> {
  const { ref, backend, remote, context } = asked;
  const ownId = backend.node.status().nodeId;
  const found = (await remote.taskElsewhere(ref, context())) ?? findContainer(backend, ref);
  if (found instanceof PlainContainer) {
    return { ref: found.id, nodeId: ownId, stack: '', what: `container ${found.record.name}` };
  }
  const task = 'work' in found ? found : backend.taskContainers.taskOf(found);
  if (task === undefined || !isContainerTask(task)) {
    throw noSuchContainer(ref);
  }
  return {
    // A client that names the task also gets the task's fields.
    ref: task.id.startsWith(ref) ? task.id : taskContainerId(task.id),
    nodeId: 'work' in found ? task.nodeId : ownId,
    stack: stackOf(task),
    what: `container ${task.name}`,
    task,
  };
}

/** For calls that change a container, or that reach into it. */
export async function openContainer(asked: Asked): Promise<Found> {
  const found = await own(container)(asked);
  assert(found.task !== undefined, 'only the container of a task has a stack');
  await refuseClosedTask(found.task, asked.caller, asked.backend.node.control(), asked.context());
  return found;
}

/** The host's ps runs with the client's options, and other options could show other containers. */
export function processes(asked: Asked): Promise<Found> {
  if (!['', 'aux', '-ef'].includes(asked.query.string('ps_args'))) {
    requireAdmin(asked.caller, 'top with other options than aux or -ef');
  }
  return openContainer(asked);
}

/** The list of an archive has the names and digests of its files. */
export async function shippedArchive({ query, backend, context }: Asked): Promise<Found> {
  await imageRights(backend, context())?.checkUse(carrierName(query.string('archive')));
  return {};
}

export function ownCommand({ ref, caller, commands }: Asked): Found {
  if (commands.get(ref) !== caller.grant.id) {
    throw new SkeinError('not-found', 'no-such-exec', `No such exec instance: ${ref}`);
  }
  return {};
}

/** The node of `?node=`, or this one. */
export async function nodeInQuery({
  query,
  remote,
  backend,
  context,
}: Asked): Promise<{ readonly nodeId: Id }> {
  const ref = query.string('node');
  const other = ref === '' ? undefined : await remote.listedNode(ref, context());
  return { nodeId: other ?? backend.node.status().nodeId };
}

export function volumeHere(asked: Asked): Promise<Located> {
  return locateVolume(asked.backend.node.status().nodeId, asked.ref, asked);
}

/** The volume of the path, on the node of `?node=`. */
export async function volumeOfNode(asked: Asked): Promise<Located> {
  return locateVolume((await nodeInQuery(asked)).nodeId, asked.ref, asked);
}

/** The volume of `?name=`, on the node of `?node=`. */
export async function volumeInQuery(asked: Asked): Promise<Located> {
  return locateVolume((await nodeInQuery(asked)).nodeId, asked.query.string('name'), asked);
}

async function locateVolume(nodeId: Id, name: string, asked: Asked): Promise<Located> {
  const labelled = stackOf(await volumeAt(nodeId, name, asked.backend, asked.context().signal));
  return { nodeId, stack: labelled || (await stackByName(name, asked)), what: `volume ${name}` };
}

/** A restore under another name makes a volume without labels. The leader knows whether a stack with a longer name has it. */
async function stackByName(name: string, { caller, backend, context }: Asked): Promise<string> {
  const stack = possibleStacks(name).findLast((prefix) => ownsStack(caller.grant.spec, prefix));
  if (stack !== undefined) {
    await backend.node.access().judge({ ...NO_INTENT, volumes: [name] }, context());
  }
  return stack ?? '';
}

/** @throws SkeinError `volume-not-found` */
export function volumeAt(nodeId: Id, name: string, { node, volumes }: ScopeBackend, signal: AbortSignal) {
  return nodeId === node.status().nodeId
    ? volumes.inspect(name)
    : inspectVolumeAt(node.openChannel(nodeId), name, signal);
}

/** A filter must not tell what the answer hides. */
export function publicFilters({ caller, query }: Asked): Found {
  for (const key of (query.filters()['label'] ?? []).map((value) => value.replace(/=.*/s, ''))) {
    if (!isPublicLabel(key)) {
      requireAdmin(caller, `a filter by the label ${key}`);
    }
  }
  return {};
}

/** For objects whose label says their stack. All labels must match, so a filter by an own stack finds only own objects. */
export function stackFilters(asked: Asked): Found {
  const prefix = `${STACK_LABEL}=`;
  const isOwn = (value: string) =>
    value.startsWith(prefix) && ownsStack(asked.caller.grant.spec, value.slice(prefix.length));
  return asked.query.filters()['label']?.some(isOwn) ? {} : publicFilters(asked);
}
