// The assignments of one node: its tasks, the secrets and configs that live tasks need, the views of its networks, and
// the items of an entry node. It remembers what was sent, and returns the difference for the objects that were marked.
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { hasDomains } from '../../../shared/model/networks/domains.ts';
import type { EntryItem } from '../../../shared/model/networks/entry.ts';
import { same } from '../../../shared/model/same.ts';
import { isTerminal, type Task, taskStateRank } from '../../../shared/model/task.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { ViewRevision } from '../../../shared/model/networks/view_revision.ts';
import type { AssignmentChange, AssignmentItem, HeldView } from '../../../shared/protocol/dispatcher.ts';
import type { ReadView } from '../../store/api.ts';
import { dataIdsOf } from '../../../shared/model/secret.ts';
import { isUrgent } from './urgent_task.ts';

type FileKind = 'secret' | 'config';

/** Ids of objects that may have changed for the node since the last message. */
export class Marks {
  readonly tasks = new Set<Id>();
  readonly secrets = new Set<Id>();
  readonly configs = new Set<Id>();
  readonly views = new Set<Id>();
  readonly entries = new Set<string>();

  get isEmpty(): boolean {
    return (
      this.tasks.size + this.secrets.size + this.configs.size + this.views.size + this.entries.size === 0
    );
  }

  clear(): void {
    for (const ids of [this.tasks, this.secrets, this.configs, this.views, this.entries]) {
      // V8 allocates a new table at each call, also for an empty set.
      if (ids.size > 0) {
        ids.clear();
      }
    }
  }
}

export interface NodeSources {
  readonly view: ReadView;
  readonly viewFor: (networkId: Id) => NetworkView | undefined;
  readonly entryFor: (itemId: string) => EntryItem | undefined;
  /** Undefined when the leader has no view with this content. */
  readonly recognise: (held: HeldView) => NetworkView | undefined;
  /** The difference between the node's view and the newest; undefined when the node needs the whole view. */
  readonly revisionOf: (known: NetworkView) => ViewRevision | undefined;
}

const ASSIGNED_RANK = taskStateRank('assigned');

/**
 * True while the node should know the task. An ended task stays assigned until it is removed, because the node keeps its
 * log as long. The limit of the task history decides when, as in Swarm.
 */
function belongsTo(task: Task, nodeId: Id): boolean {
  return (
    task.nodeId === nodeId &&
    taskStateRank(task.status.state) >= ASSIGNED_RANK &&
    !(task.desiredState === 'remove' && isTerminal(task.status.state))
  );
}

export class NodeAssignments {
  private readonly nodeId: Id;
  private readonly tasks = new Map<Id, Task>();
  private readonly files: Readonly<Record<FileKind, Map<Id, object>>> = {
    secret: new Map(),
    config: new Map(),
  };
  /** The tasks that need each file. */
  private readonly users: Readonly<Record<FileKind, Map<Id, Set<Id>>>> = {
    secret: new Map(),
    config: new Map(),
  };
  private readonly views = new Map<Id, NetworkView>();
  private readonly entries = new Map<string, EntryItem>();

  constructor(nodeId: Id) {
    this.nodeId = nodeId;
  }

  sentView(networkId: Id): NetworkView | undefined {
    return this.views.get(networkId);
  }

  /** Notes the views that the node has from an earlier session. The next changes must mark all its views. */
  assume(heldViews: readonly HeldView[], { viewFor, recognise }: NodeSources): void {
    for (const held of heldViews) {
      const view = viewFor(held.networkId) && recognise(held);
      if (view !== undefined) {
        // A copy, because even the newest view needs a revision. Without one, the full set would remove it.
        this.views.set(held.networkId, { ...view });
      }
    }
  }

  /** Records a change that the node need not hear of, such as its own report. False if the caller must mark the task. */
  absorb(previous: Task, task: Task): boolean {
    const isQuiet =
      this.tasks.get(task.id) === previous &&
      belongsTo(task, this.nodeId) &&
      isTerminal(previous.status.state) === isTerminal(task.status.state) &&
      sameOrder(previous, task);
    if (isQuiet) {
      this.tasks.set(task.id, task);
    }
    return isQuiet;
  }

  /** Returns the changes of marked objects. Files and views come before the tasks that need them, removals come last. */
  changes(marks: Marks, sources: NodeSources): readonly AssignmentChange[] {
    const updates: AssignmentChange[] = [];
    const removals: AssignmentChange[] = [];
    const touched = { secret: new Set(marks.secrets), config: new Set(marks.configs) };
    const taskUpdates: AssignmentChange[] = [];
    for (const id of marks.tasks) {
      this.changeTask(id, sources.view, touched, taskUpdates, removals);
    }
    this.changeFiles('secret', touched.secret, sources.view, updates, removals);
    this.changeFiles('config', touched.config, sources.view, updates, removals);
    for (const id of marks.views) {
      this.changeView(id, sources, updates, removals);
    }
    for (const id of marks.entries) {
      this.changeEntry(id, sources.entryFor(id), updates, removals);
    }
    return [...updates, ...taskUpdates, ...removals];
  }

  private changeTask(
    id: Id,
    view: ReadView,
    touched: Readonly<Record<FileKind, Set<Id>>>,
    updates: AssignmentChange[],
    removals: AssignmentChange[],
  ): void {
    const stored = view.get('task', id);
    const task = stored !== undefined && belongsTo(stored, this.nodeId) ? stored : undefined;
    const known = this.tasks.get(id);
    if (task === undefined && known === undefined) {
      return;
    }
    for (const kind of ['secret', 'config'] as const) {
      this.moveUses(kind, id, filesOf(known, kind), filesOf(task, kind), touched[kind]);
    }
    if (task === undefined) {
      this.tasks.delete(id);
      removals.push({ action: 'remove', kind: 'task', id });
      return;
    }
    this.tasks.set(id, task);
    if (known === undefined || !sameOrder(known, task)) {
      updates.push({
        action: 'update',
        item: {
          kind: 'task',
          task,
          ...(isUrgent(view, task) && { isUrgent: true }),
          ...(leavesProxies(view, task) && { isRouted: true }),
        },
      });
    }
  }

  private moveUses(
    kind: FileKind,
    taskId: Id,
    before: readonly Id[],
    after: readonly Id[],
    touched: Set<Id>,
  ): void {
    for (const id of before) {
      if (!after.includes(id)) {
        this.users[kind].get(id)?.delete(taskId);
        touched.add(id);
      }
    }
    for (const id of after) {
      const users = this.users[kind].get(id) ?? new Set<Id>();
      this.users[kind].set(id, users.add(taskId));
      touched.add(id);
    }
  }

  private changeFiles(
    kind: FileKind,
    ids: ReadonlySet<Id>,
    view: ReadView,
    updates: AssignmentChange[],
    removals: AssignmentChange[],
  ): void {
    for (const id of ids) {
      const isUsed = (this.users[kind].get(id)?.size ?? 0) > 0;
      const known = this.files[kind].get(id);
      const item = isUsed ? itemOf(kind, id, view) : undefined;
      if (!isUsed) {
        this.users[kind].delete(id);
      }
      if (item === undefined) {
        if (this.files[kind].delete(id)) {
          removals.push({ action: 'remove', kind, id });
        }
      } else if (known !== item.object) {
        this.files[kind].set(id, item.object);
        updates.push({ action: 'update', item: item.item });
      }
    }
  }

  private changeEntry(
    id: string,
    entry: EntryItem | undefined,
    updates: AssignmentChange[],
    removals: AssignmentChange[],
  ): void {
    if (entry === undefined) {
      if (this.entries.delete(id)) {
        removals.push({ action: 'remove', kind: 'entry', id });
      }
    } else if (this.entries.get(id) !== entry) {
      this.entries.set(id, entry);
      updates.push({ action: 'update', item: { kind: 'entry', entry } });
    }
  }

  private changeView(
    id: Id,
    { viewFor, revisionOf }: NodeSources,
    updates: AssignmentChange[],
    removals: AssignmentChange[],
  ): void {
    const view = viewFor(id);
    const known = this.views.get(id);
    if (view === undefined) {
      if (this.views.delete(id)) {
        removals.push({ action: 'remove', kind: 'view', id });
      }
    } else if (known !== view) {
      const revision = known && revisionOf(known);
      this.views.set(id, view);
      updates.push(
        revision === undefined
          ? { action: 'update', item: { kind: 'view', view } }
          : { action: 'revise', revision },
      );
    }
  }
}

function leavesProxies(view: ReadView, { desiredState, serviceId }: Task): boolean {
  const service = isTerminal(desiredState) ? view.get('service', serviceId) : undefined;
  return service !== undefined && hasDomains(service.spec);
}

/** The files that the task needs. An ended task needs none. */
function filesOf(task: Task | undefined, kind: FileKind): readonly Id[] {
  if (task === undefined || isTerminal(task.status.state)) {
    return [];
  }
  return dataIdsOf(containerSpecOf(task), kind);
}

function itemOf(
  kind: FileKind,
  id: Id,
  view: ReadView,
): { readonly object: object; readonly item: AssignmentItem } | undefined {
  if (kind === 'secret') {
    const secret = view.get('secret', id);
    return secret && { object: secret, item: { kind, secret } };
  }
  const config = view.get('config', id);
  return config && { object: config, item: { kind, config } };
}

/** True when the node has to do nothing new for the task. Its own reports do not count. */
function sameOrder(a: Task, b: Task): boolean {
  return (
    a.desiredState === b.desiredState &&
    a.specVersion === b.specVersion &&
    same(a.networks, b.networks) &&
    same(a.endpoint, b.endpoint) &&
    same(a.spec, b.spec) &&
    same(a.labels, b.labels) &&
    same(a.logDriver, b.logDriver)
  );
}
