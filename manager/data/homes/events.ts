// Every way in which the record of a copy may change. `changeHome` takes the first row that matches, and refuses a change
// without a row. docs/design/volumes.md shows this table.
import type { Copy } from '../../../shared/model/volumes/volume.ts';

/** `none`: the node has no record of this data. */
export type RecordState = Copy['state'] | 'none';

interface Row {
  readonly event: string;
  readonly from: readonly RecordState[];
  /** `same`: the record keeps its state. */
  readonly to: RecordState | 'same';
  readonly scenario: string;
}

const RECORDED = ['planned', 'home', 'left'] as const;
const ANY = ['none', ...RECORDED] as const;

export const HOME_CHANGES = [
  // Tasks
  {
    event: 'assigned',
    from: RECORDED,
    to: 'same',
    scenario: 'A task was sent to a copy that has a record. The copy may get a mark',
  },
  {
    event: 'assigned',
    from: ['none', 'left'],
    to: 'planned',
    scenario: 'A task was sent to begin the data here. Other users of the data follow it',
  },
  {
    event: 'started',
    from: ANY,
    to: 'home',
    scenario: 'The only writer of the data has started here',
  },
  {
    event: 'found',
    from: ANY,
    to: 'home',
    scenario: 'A service has data here from before its record, as after an upgrade',
  },
  {
    event: 'started-unseen',
    from: ['planned'],
    to: 'home',
    scenario: 'A task may have written here, but it was gone before the leader heard of its start',
  },
  {
    event: 'started-unseen',
    from: ['planned'],
    to: 'left',
    scenario: 'A task may have written here unseen, but the data has a home elsewhere by now',
  },
  {
    event: 'never-started',
    from: ['planned'],
    to: 'left',
    scenario: 'A task was sent to a left copy, and never started',
  },
  {
    event: 'never-started',
    from: ['planned'],
    to: 'none',
    scenario: 'A task was sent to begin the data, never started, and left nothing behind',
  },
  {
    event: 'started-elsewhere',
    from: ['planned', 'home'],
    to: 'same',
    scenario: 'One writer has started on another node, and the other writers stay',
  },
  {
    event: 'started-elsewhere',
    from: ['home'],
    to: 'left',
    scenario: 'The last writer has started on another node, as a typed constraint asked',
  },
  {
    event: 'started-elsewhere',
    from: RECORDED,
    to: 'none',
    scenario: 'The writer has started on another node, and this node is removed or has no files of its own',
  },
  // Moves, restores and mirrors
  {
    event: 'arrived',
    from: ANY,
    to: 'home',
    scenario: 'A move, a restore or a mirror has brought the data here. A generation begins',
  },
  {
    event: 'replaced',
    from: RECORDED,
    to: 'left',
    scenario: 'Another copy has become the home. These files stay',
  },
  {
    event: 'replaced',
    from: RECORDED,
    to: 'none',
    scenario: 'A restore has replaced the copy of a node that is no longer in the cluster',
  },
  {
    event: 'move-failed',
    from: ['none'],
    to: 'left',
    scenario: 'A move failed after its copy had arrived. No task may take that copy for the data',
  },
  // People
  {
    event: 'given-up',
    from: ['planned', 'home'],
    to: 'left',
    scenario: 'A person has released the data, or has removed the node of data without a backup or copy',
  },
  {
    event: 'given-up',
    from: RECORDED,
    to: 'none',
    scenario: 'A person has given up a home whose files are missing, or a copy that is no home',
  },
  {
    event: 'given-up',
    from: ['home'],
    to: 'same',
    scenario: 'A person has accepted that a service runs without these files. They are still mounted',
  },
  {
    event: 'chosen',
    from: ANY,
    to: 'home',
    scenario: 'A person has chosen this copy. A generation begins',
  },
  {
    event: 'chosen',
    from: RECORDED,
    to: 'none',
    scenario: 'A person has chosen a copy that was set aside, which gets its first name back',
  },
  {
    event: 'removed',
    from: RECORDED,
    to: 'none',
    scenario: 'The volume was deleted there, by a person or by its mirror',
  },
  // Reports of nodes
  {
    event: 'not-local',
    from: ['left'],
    to: 'none',
    scenario: 'The name now stands for shared storage, so no copy is left here',
  },
  {
    event: 'host-returned',
    from: ['none', 'planned', 'left'],
    to: 'home',
    scenario: 'The host of the home has joined again under a new id',
  },
  {
    event: 'host-returned',
    from: ['none', 'planned', 'left'],
    to: 'planned',
    scenario: 'The host of a plan has joined again under a new id',
  },
  {
    event: 'host-returned',
    from: ['none', 'planned', 'left'],
    to: 'left',
    scenario: 'The host of a left copy has joined again under a new id',
  },
  {
    event: 'host-returned',
    from: RECORDED,
    to: 'none',
    scenario: 'The record has moved to the new id of its host',
  },
  {
    event: 'newer-copy',
    from: ANY,
    to: 'home',
    scenario: 'A node has a newer generation than the records, as after a restore of the state',
  },
  {
    event: 'newer-copy',
    from: ['planned', 'home'],
    to: 'left',
    scenario: 'Another node has newer data, and no task has written here since',
  },
  {
    event: 'older-copy',
    from: ['none', 'left'],
    to: 'left',
    scenario: 'A node has an earlier generation that the records lack, or a lower counter, as a clone has',
  },
  // Facts
  {
    event: 'noted',
    from: RECORDED,
    to: 'same',
    scenario: 'A fact has changed, such as the writers, the last backup, or what the node reports',
  },
] as const satisfies readonly Row[];

export type HomeEvent = (typeof HOME_CHANGES)[number]['event'];

/** Undefined if the event cannot make this change. */
export function scenarioOf(event: HomeEvent, from: RecordState, to: RecordState): string | undefined {
  const matches = (row: Row) => {
    const result = row.to === 'same' ? from : row.to;
    return row.event === event && row.from.includes(from) && result === to;
  };
  return HOME_CHANGES.find(matches)?.scenario;
}
