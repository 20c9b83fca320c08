// Random tasks in the forms that leave out what siblings share.
import * as fc from 'fast-check';
import type { OwnPart } from '../../../shared/model/task_parts.ts';
import type { ListedTask } from '../../../shared/protocol/task_stream.ts';
import { task } from './objects.ts';

export const ownPart = task.map(
  ({ id, meta, name, slot, nodeId, desiredState, status, networks }): OwnPart => ({
    id,
    meta,
    name,
    slot,
    nodeId,
    desiredState,
    status,
    networks,
  }),
);

export const listedTask = fc.oneof(
  fc.tuple(fc.nat(3), task).map(([family, task]): ListedTask => ({ kind: 'whole', family, task })),
  fc.tuple(fc.nat(), ownPart).map(([family, task]): ListedTask => ({ kind: 'sibling', family, task })),
);
