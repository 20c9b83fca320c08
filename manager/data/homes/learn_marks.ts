// Changes the records when a node reports a mark that they do not have for it. The marks outlive the cluster's state: a host
// that joins again is known by them and their counters, and a restored state learns from them which copy is
// the newest.
import { assert } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal } from '../../../shared/model/task.ts';
import {
  type DataMark,
  isEarlierMark,
  isSameMark,
  type NodeMark,
} from '../../../shared/model/volumes/mark.ts';
import { type Copy, markOf } from '../../../shared/model/volumes/volume.ts';
import { isNodeAway } from './absent_nodes.ts';
import { carryCount, isBehind, lastCount, storedCount } from './counts.ts';
import { confirmed, type HomeWriter, leftBehind } from './marks.ts';
import { stopUsers } from './release.ts';
import { changeHome, noRecord } from './change_home.ts';
import { copiesOf, copyOn, hasStarted, isOnNode } from './records.ts';
import { siteOf } from './whereabouts.ts';

/** What the records say about the mark that one node has reported. */
interface Case {
  readonly on: HomeWriter;
  readonly nodeId: Id;
  readonly told: NodeMark;
  /** The record of the reporting node. */
  readonly own: Copy | undefined;
  /** The records of the same data, of any generation. */
  readonly kin: readonly Copy[];
  /** The record of another node that has this very mark. */
  readonly former: Copy | undefined;
  /** The record against which a mark without a `former` is ordered. */
  readonly newest: Copy | undefined;
}

interface Row {
  readonly scenario: string;
  readonly when: (facts: Case) => boolean;
  /** Absent: the records stay as they are. */
  readonly change?: (facts: Case) => void;
}

/** The first row that matches decides. */
const ROWS: readonly Row[] = [
  {
    scenario: 'The record of this node has the mark. compare_marks.ts judges the rest',
    when: ({ own, told }) => own !== undefined && hasMark(own, told.mark),
  },
  {
    scenario: 'A task that never started has left a mark. The next task has a later one, and replaces it',
    when: ({ own, told }) => isEarlierMark(told.mark, own?.nextMark),
  },
  {
    scenario: 'A disk has returned, and hides the data that began on this home while the disk was away',
    when: ({ own, former }) =>
      own?.state === 'home' && (former !== undefined || own.restoredAt === undefined),
  },

  // Two nodes have one mark.
  {
    scenario: 'The node is a clone, or a host that came back from a snapshot. The home has counted on since',
    when: ({ on, former, told }) => former !== undefined && isBehind(on.tx, told),
    change: noteOlder,
  },
  {
    scenario: 'The node was told that its copy is no home. A restored state lacks that record',
    when: ({ former, told }) => former?.state === 'home' && told.state === 'left',
    change: noteOlder,
  },
  {
    scenario: 'The other node is up. It is ordered to count on, and this node is a clone if it does',
    when: ({ on, former }) => former !== undefined && !isNodeAway(on.tx, former.nodeId),
  },
  {
    scenario:
      'The volume was deleted after the backup of the state. Its home stays lost, so a restore brings it',
    when: ({ former, told }) => former?.restoredAt !== undefined && told.state === 'removed',
  },
  {
    scenario: 'The node shows no counter, as a clone does whose copy is deleted or not mounted',
    when: (facts) => facts.former !== undefined && lacksProof(facts, facts.former),
  },
  {
    scenario: 'The other node is away, and this one has its last counter. The host has joined again',
    when: ({ former }) => former !== undefined,
    change: followHost,
  },

  // No record has the mark.
  {
    scenario: 'The records know nothing of this data, or only a plan that is not older',
    when: ({ newest }) => newest === undefined,
  },
  {
    scenario:
      'The copy is left, deleted or out of sight. Only a restored state does not know why it has no record',
    when: ({ newest, told }) => {
      const mayBeNews = isOutOfSight(told) && newest?.restoredAt !== undefined;
      return told.state !== 'current' && !mayBeNews;
    },
  },
  {
    scenario: 'The data has moved on since the backup from which this state was restored',
    when: ({ newest, told }) => newest !== undefined && told.mark.generation >= generationOf(newest),
    change: takeNewer,
  },
  {
    scenario: 'The node has an earlier generation, as a host does that was away during a restore',
    when: () => true,
    change: noteOlder,
  },
];

export function learnMark(on: HomeWriter, nodeId: Id, told: NodeMark): void {
  const facts = caseOf(on, nodeId, told);
  ROWS.find(({ when }) => when(facts))?.change?.(facts);
}

function caseOf(on: HomeWriter, nodeId: Id, told: NodeMark): Case {
  const { name, mark } = told;
  const local = copiesOf(on.tx, name).filter(({ storage }) => storage === 'local');
  const kin = local.filter((copy) => markOf(copy)?.id === mark.id);
  const homes = kin.filter(({ state }) => state === 'home');
  // A clone that was left has the mark of the home. So the home comes first, or the former home with its higher counter.
  const countOn = ({ nodeId }: Copy) => storedCount(on.tx, name, nodeId, mark);
  const byCounter = kin.toSorted((a, b) => countOn(b) - countOn(a));
  const former = [...homes, ...byCounter].find((copy) => copy.nodeId !== nodeId && hasMark(copy, mark));
  // A restored state may know the data only as a plan.
  const others = kin.filter((copy) => copy.state === 'left' || isEarlierMark(copy.nextMark, mark));
  const [newest] = (homes.length > 0 ? homes : others).toSorted((a, b) => generationOf(b) - generationOf(a));
  return { on, nodeId, told, own: copyOn(on.tx, name, nodeId), kin, former, newest };
}

/** True if the mark counts, and the report cannot show that the node has the last counter. */
function lacksProof({ on, told }: Case, former: Copy): boolean {
  if (lastCount(on.tx, told.name, told.mark) === 0) {
    return false;
  }
  if (isOutOfSight(told)) {
    // A node that was removed never returns, so it loses nothing. The counter is compared when the disk is mounted.
    return on.tx.get('node', former.nodeId) !== undefined;
  }
  return told.state === 'removed' || told.count === undefined;
}

/** No task takes such a copy for the data, unless a person chooses it. */
function noteOlder({ on: { tx }, nodeId, told: { name, mark }, own }: Case): void {
  const fresh: Copy = { ...siteOf(tx, nodeId), state: 'left', storage: 'local', writers: [], apart: [] };
  const copy = own ?? fresh;
  if (copy.state === 'left') {
    changeHome(tx, 'older-copy', name, { ...copy, mark });
  }
}

/** The host has a new node id. A home that ended with `node rm` returns, unless the data has begun anew since. */
function followHost({ on, nodeId, told, former, kin }: Case): void {
  assert(former !== undefined, 'only a record can follow its host');
  const { tx, places } = on;
  const { name, mark, state } = told;
  const isOlder = (copy: Copy) =>
    generationOf(copy) < generationOf(former) || (copy.state === 'left' && isSameMark(markOf(copy), mark));
  const isLast = kin.every((copy) => copy === former || isOlder(copy));
  // The task of a first plan has marked the data, so it may have written too.
  const isFirstPlan = former.state === 'planned' && kin.length === 1;
  const returns =
    (tx.get('node', former.nodeId) === undefined || isFirstPlan) && state === 'current' && isLast;
  stopUsers(tx, [name], former.nodeId);
  // The old entry never returns. A task that was sent there to begin new data would wait for it for ever.
  for (const task of tx
    .tasksByNode(former.nodeId)
    .filter((one) => one.data && isOnNode(one) && !hasStarted(one))) {
    tx.update('task', {
      ...task,
      desiredState: isTerminal(task.desiredState) ? task.desiredState : 'shutdown',
      status: { ...task.status, state: 'orphaned', timestamp: tx.now, message: 'its host has joined again' },
    });
  }
  changeHome(tx, 'host-returned', name, {
    ...former,
    ...siteOf(tx, nodeId),
    ...(returns && { state: 'home' }),
  });
  carryCount(tx, nodeId, { name, mark, count: lastCount(tx, name, mark) });
  changeHome(tx, 'host-returned', name, noRecord(former.nodeId));
  // The last report of the old entry would show each volume twice.
  places.forget(former.nodeId);
}

/** A home that has taken writes of its own stays a home. The task then waits until a person chooses. */
function takeNewer({ on, nodeId, told: { name, mark }, kin, newest }: Case): void {
  assert(newest !== undefined, 'a copy is newer only than a record');
  const { tx } = on;
  for (const home of kin.filter((one) => one.state === 'home' && one.nodeId !== nodeId)) {
    stopUsers(tx, [name], home.nodeId);
    if (isOutdated(on, name, home, mark)) {
      changeHome(tx, 'newer-copy', name, leftBehind(home));
    }
  }
  changeHome(tx, 'newer-copy', name, confirmed({ ...newest, ...siteOf(tx, nodeId), state: 'home' }, mark));
}

/** True if no task can have started on this home since the newer generation began. */
function isOutdated({ tx, places }: HomeWriter, name: string, home: Copy, newer: DataMark): boolean {
  const { nodeId, restoredAt, trouble } = home;
  // Two states have each begun this generation, so neither copy continues the other.
  const isFork = generationOf(home) === newer.generation;
  const told = places.marks.get(nodeId, name);
  return (
    (restoredAt !== undefined && !isFork) ||
    trouble === 'older' ||
    tx.get('node', nodeId) === undefined ||
    (told?.state === 'left' && isSameMark(told.mark, markOf(home)))
  );
}

function hasMark(copy: Copy, mark: DataMark): boolean {
  return isSameMark(copy.mark, mark) || isSameMark(copy.nextMark, mark);
}

function isOutOfSight({ state }: NodeMark): boolean {
  return state === 'missing' || state === 'other';
}

function generationOf(copy: Copy): number {
  return markOf(copy)?.generation ?? 0;
}
