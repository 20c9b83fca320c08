// Gives data its marks, and says which marks a task must find on its node. It knows no disk: the agent compares.
import { createHash } from 'node:crypto';
import { upgradeProblem } from '../../shared/model/features.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Task } from '../../shared/model/task.ts';
import type { DataMark, ExpectedData } from '../../shared/model/volumes/mark.ts';
import { type Copy, markOf } from '../../shared/model/volumes/volume.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { copiesOf } from './records.ts';

/** Hexadecimal digits. */
const ID_LENGTH = 24;

/** False while a manager is older than 1.2.0. One that has never described itself does not count, as for homes. */
export function managersKnowMarks(view: ReadView): boolean {
  const known = view.managers().filter((node) => node.description !== undefined);
  return upgradeProblem(known, 'data-marks', '') === undefined;
}

/**
 * The mark of a generation that begins on this node.
 * @param earlier marks of the same data, the best first. Without any, the data gets a new id
 */
export function issueMark(
  tx: WriteTransaction,
  name: string,
  nodeId: Id,
  earlier: readonly (DataMark | undefined)[],
): DataMark {
  const id = earlier.find((mark) => mark !== undefined)?.id ?? newDataId(tx, name, nodeId);
  const known = [...earlier, ...copiesOf(tx, name).flatMap(({ mark, nextMark }) => [mark, nextMark])];
  const generations = known.map((mark) => (mark?.id === id ? mark.generation : 0));
  return { id, generation: Math.max(0, ...generations) + 1, origin: nodeId };
}

/** What a task must find of a copy that is a home. */
export function expectedAt(name: string, home: Copy): ExpectedData | undefined {
  const mark = markOf(home);
  if (mark === undefined || home.storage !== 'local') {
    return undefined;
  }
  return { name, mark, accepts: home.nextMark === undefined ? 'marked' : 'unmarked' };
}

export function expectedOf({ data = [] }: Task, name: string): ExpectedData | undefined {
  return data.find((expected) => expected.name === name);
}

/** The copy after its node has reported this mark. */
export function confirmed({ nextMark: _next, trouble: _trouble, ...copy }: Copy, mark: DataMark): Copy {
  return { ...copy, mark };
}

/** Only a home has trouble, or waits for news after a restore. */
export function leftBehind({ trouble: _trouble, restoredAt: _at, ...copy }: Copy): Copy {
  return { ...copy, state: 'left' };
}

/** A node could claim a home by its id, so workers must not be able to guess it. They do not know the token. */
function newDataId(tx: WriteTransaction, name: string, nodeId: Id): string {
  const secret = clusterOf(tx)?.rootCa.joinTokens.manager;
  const seed = JSON.stringify([secret, name, nodeId, tx.now]);
  return createHash('sha256').update(seed).digest('hex').slice(0, ID_LENGTH);
}
