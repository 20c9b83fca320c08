// The agent's set of assignments. The dispatcher sends it in full, or as numbered increments.
import { type DispatcherMessage, type HeldView, MAX_HELD_VIEWS } from '../../shared/protocol/dispatcher.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { EntryItem } from '../../shared/model/networks/entry.ts';
import type { Config, Secret } from '../../shared/model/secret.ts';
import type { Task } from '../../shared/model/task.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import { revisedHeldView, revisedView } from '../../shared/model/networks/view_revision.ts';
import { networkViewDigest } from '../../shared/wire/calls/view.ts';

export type AssignmentsMessage = Extract<DispatcherMessage, { kind: 'assignments' }>;

export interface AssignmentSet {
  readonly sequence: number;
  readonly tasks: ReadonlyMap<Id, Task>;
  readonly secrets: ReadonlyMap<Id, Secret>;
  readonly configs: ReadonlyMap<Id, Config>;
  readonly views: ReadonlyMap<Id, NetworkView>;
  /** The same map until one of them changes. */
  readonly entries: ReadonlyMap<string, EntryItem>;
}

export const EMPTY_SET: AssignmentSet = {
  sequence: 0,
  tasks: new Map(),
  secrets: new Map(),
  configs: new Map(),
  views: new Map(),
  entries: new Map(),
};

/** For the registration of the next session. */
export function heldViewsOf({ views }: Pick<AssignmentSet, 'views'>): readonly HeldView[] {
  return [...views.values()]
    .slice(0, MAX_HELD_VIEWS)
    .map((view) => ({ networkId: view.networkId, digest: networkViewDigest(view) }));
}

/** What a message changed. */
export interface AssignmentDelta {
  readonly set: AssignmentSet;
  readonly updatedTasks: readonly Task[];
  /** Those of the updated tasks whose checks begin at once. */
  readonly urgentTasks: ReadonlySet<Id>;
  /** Those of the updated tasks whose stop waits for proxies. */
  readonly routedTasks: ReadonlySet<Id>;
  readonly removedTasks: readonly Id[];
  readonly updatedViews: readonly NetworkView[];
  readonly removedViews: readonly Id[];
}

/** The next set; `gap` when the increment does not follow the set that the agent has. */
export function applyAssignments(
  current: AssignmentSet,
  message: AssignmentsMessage,
): AssignmentDelta | 'gap' {
  const full = message.mode === 'full';
  if (!full && message.base !== current.sequence) {
    return 'gap';
  }
  const from = full ? EMPTY_SET : current;
  const tasks = new Map(from.tasks);
  const secrets = new Map(from.secrets);
  const configs = new Map(from.configs);
  const views = new Map(from.views);
  const updatedTasks = new Map<Id, Task>();
  const urgentTasks = new Set<Id>();
  const routedTasks = new Set<Id>();
  const updatedViews = new Map<Id, NetworkView>();
  for (const change of message.changes) {
    if (change.action === 'remove') {
      if (change.kind !== 'entry') {
        const table = { task: tasks, secret: secrets, config: configs, view: views }[change.kind];
        table.delete(change.id);
      }
      continue;
    }
    if (change.action === 'revise') {
      const { revision } = change;
      const known = (full ? current.views : views).get(revision.view.networkId);
      const view = known && (full ? revisedHeldView : revisedView)(known, revision);
      if (view === undefined) {
        return 'gap';
      }
      views.set(view.networkId, view);
      updatedViews.set(view.networkId, view);
      continue;
    }
    const { item } = change;
    switch (item.kind) {
      case 'task':
        tasks.set(item.task.id, item.task);
        updatedTasks.set(item.task.id, item.task);
        if (item.isRouted) {
          routedTasks.add(item.task.id);
        }
        if (item.isUrgent) {
          urgentTasks.add(item.task.id);
        }
        break;
      case 'secret':
        secrets.set(item.secret.id, item.secret);
        break;
      case 'config':
        configs.set(item.config.id, item.config);
        break;
      case 'view':
        views.set(item.view.networkId, item.view);
        updatedViews.set(item.view.networkId, item.view);
        break;
    }
  }
  const missing = <T>(before: ReadonlyMap<Id, T>, after: ReadonlyMap<Id, T>): readonly Id[] =>
    [...before.keys()].filter((id) => !after.has(id));
  return {
    set: {
      sequence: message.sequence,
      tasks,
      secrets,
      configs,
      views,
      entries: nextEntries(current, message),
    },
    updatedTasks: [...updatedTasks.values()].filter((task) => tasks.has(task.id)),
    urgentTasks,
    routedTasks,
    removedTasks: missing(current.tasks, tasks),
    updatedViews: [...updatedViews.values()].filter((view) => views.has(view.networkId)),
    removedViews: missing(current.views, views),
  };
}

function nextEntries(
  { entries }: AssignmentSet,
  { mode, changes }: AssignmentsMessage,
): AssignmentSet['entries'] {
  let next = mode === 'full' ? new Map<string, EntryItem>() : undefined;
  for (const change of changes) {
    if (change.action === 'remove' && change.kind === 'entry') {
      next ??= new Map(entries);
      next.delete(change.id);
    } else if (change.action === 'update' && change.item.kind === 'entry') {
      next ??= new Map(entries);
      next.set(change.item.entry.id, change.item.entry);
    }
  }
  return next ?? entries;
}

/**
 * Joins the messages of a full set. A task that the first message lacks may be in the next one, so the agent applies
 * only the whole set.
 */
export class SetParts {
  private begun: AssignmentsMessage | undefined;

  /** The message to apply: the whole set if this message completes one. Undefined while more messages are to come. */
  take(message: AssignmentsMessage): AssignmentsMessage | undefined {
    const { begun } = this;
    const goesOn = begun !== undefined && message.mode === 'increment' && message.base === begun.sequence;
    const known: AssignmentsMessage = goesOn
      ? { ...message, mode: 'full', base: 0, changes: [...begun.changes, ...message.changes] }
      : message;
    this.begun = known.mode === 'full' && known.more ? known : undefined;
    return this.begun === undefined ? known : undefined;
  }
}
