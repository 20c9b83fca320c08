// Codec of assignments: what the dispatcher changes in an agent's set of tasks, secrets, configs and views.
import { memo } from '../../memo.ts';
import type { ViewRevision } from '../../model/networks/view_revision.ts';
import type { AssignmentChange, AssignmentItem, DispatcherMessage } from '../../protocol/dispatcher.ts';
import { enumCodec, integer, malformed, nonEmpty, required } from '../fields.ts';
import type { AssignmentChange__Output } from '../generated/skein/v1/AssignmentChange.ts';
import type { AssignmentItem__Output } from '../generated/skein/v1/AssignmentItem.ts';
import type { AssignmentKind__Output } from '../generated/skein/v1/AssignmentKind.ts';
import type { AssignmentMode__Output } from '../generated/skein/v1/AssignmentMode.ts';
import type { Assignments__Output } from '../generated/skein/v1/Assignments.ts';
import { messages } from '../messages.ts';
import type { Encoded } from '../schema.ts';
import { decodeConfig, decodeSecret, encodeConfig, encodeSecret } from '../objects/secret.ts';
import { taskBytes } from '../objects/task_bytes.ts';
import { entryItemFromBytes, entryItemToBytes } from './entry.ts';
import { networkViewFromBytes, networkViewToBytes } from './view.ts';

type Assignments = Extract<DispatcherMessage, { readonly kind: 'assignments' }>;

const assignmentKind = enumCodec<AssignmentKind__Output, AssignmentItem['kind']>()({
  ASSIGNMENT_KIND_UNSPECIFIED: undefined,
  ASSIGNMENT_KIND_TASK: 'task',
  ASSIGNMENT_KIND_SECRET: 'secret',
  ASSIGNMENT_KIND_CONFIG: 'config',
  ASSIGNMENT_KIND_VIEW: 'view',
  ASSIGNMENT_KIND_ENTRY: 'entry',
});

const assignmentMode = enumCodec<AssignmentMode__Output, Assignments['mode']>()({
  ASSIGNMENT_MODE_UNSPECIFIED: undefined,
  ASSIGNMENT_MODE_FULL: 'full',
  ASSIGNMENT_MODE_INCREMENT: 'increment',
});

const NONE: Encoded<AssignmentItem__Output> = {
  task: undefined,
  secret: undefined,
  config: undefined,
  view: undefined,
  entry: undefined,
  isUrgent: undefined,
  isRouted: undefined,
};

function encodeItem(item: AssignmentItem): Encoded<AssignmentItem__Output> {
  switch (item.kind) {
    case 'task':
      return { ...NONE, task: taskBytes.encode(item.task), isUrgent: item.isUrgent, isRouted: item.isRouted };
    case 'secret':
      return { ...NONE, secret: encodeSecret(item.secret) };
    case 'config':
      return { ...NONE, config: encodeConfig(item.config) };
    case 'entry':
      return { ...NONE, entry: entryItemToBytes(item.entry) };
    case 'view':
      return { ...NONE, view: networkViewToBytes(item.view) };
  }
}

function decodeItem(wire: AssignmentItem__Output): AssignmentItem {
  if (wire.task) {
    return {
      kind: 'task',
      task: taskBytes.decode(wire.task),
      ...(wire.isUrgent && { isUrgent: true }),
      ...(wire.isRouted && { isRouted: true }),
    };
  }
  if (wire.secret) {
    return { kind: 'secret', secret: decodeSecret(wire.secret) };
  }
  if (wire.config) {
    return { kind: 'config', config: decodeConfig(wire.config) };
  }
  if (wire.entry) {
    return { kind: 'entry', entry: entryItemFromBytes(wire.entry) };
  }
  if (wire.view) {
    return { kind: 'view', view: networkViewFromBytes(wire.view) };
  }
  throw malformed('AssignmentItem.variant', 'is missing');
}

const revisionCodec = messages.message('ViewRevision');

/** Encodes a revision once, although many nodes get it. */
export const revisionToBytes = memo((revision: ViewRevision) =>
  revisionCodec.encode({ ...revision, view: networkViewToBytes(revision.view) }),
);

function decodeRevision(bytes: Uint8Array): ViewRevision {
  const wire = revisionCodec.decode(bytes);
  const { goneNodes, goneServices, goneEndpoints } = wire;
  return {
    base: integer(wire.base, 'ViewRevision.base'),
    view: networkViewFromBytes(wire.view),
    goneNodes,
    goneServices,
    goneEndpoints,
  };
}

function encodeChange(change: AssignmentChange): Encoded<AssignmentChange__Output> {
  const none = { update: undefined, remove: undefined, revise: undefined };
  switch (change.action) {
    case 'update':
      return { ...none, update: encodeItem(change.item) };
    case 'revise':
      return { ...none, revise: revisionToBytes(change.revision) };
    case 'remove':
      return { ...none, remove: { kind: assignmentKind.encode(change.kind), id: change.id } };
  }
}

function decodeChange({ update, remove, revise }: AssignmentChange__Output): AssignmentChange {
  if (update) {
    return { action: 'update', item: decodeItem(update) };
  }
  if (revise) {
    return { action: 'revise', revision: decodeRevision(revise) };
  }
  const { kind, id } = required(remove, 'AssignmentChange.variant');
  return {
    action: 'remove',
    kind: assignmentKind.decode(kind, 'RemovedAssignment.kind'),
    id: nonEmpty(id, 'RemovedAssignment.id'),
  };
}

export function encodeAssignments(assignments: Assignments): Encoded<Assignments__Output> {
  return {
    mode: assignmentMode.encode(assignments.mode),
    base: assignments.base,
    sequence: assignments.sequence,
    changes: assignments.changes.map(encodeChange),
    more: assignments.more,
  };
}

export function decodeAssignments(wire: Assignments__Output): Assignments {
  return {
    kind: 'assignments',
    mode: assignmentMode.decode(wire.mode, 'Assignments.mode'),
    base: integer(wire.base, 'Assignments.base'),
    sequence: integer(wire.sequence, 'Assignments.sequence'),
    changes: wire.changes.map(decodeChange),
    more: wire.more,
  };
}
