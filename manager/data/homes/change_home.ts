// The one function that writes the record of a copy. Its callers decide. It checks their decision against the table in
// events.ts and the invariants, and logs the reason.
import { createHash } from 'node:crypto';
import { assert } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import { type DataMark, isEarlierMark } from '../../../shared/model/volumes/mark.ts';
import { type Copy, markOf } from '../../../shared/model/volumes/volume.ts';
import { LOCAL_DRIVER } from '../../../shared/model/volumes/volume_options.ts';
import type { WriteTransaction } from '../../store/api.ts';
import { type HomeEvent, scenarioOf } from './events.ts';
import { copiesOf } from './records.ts';

/** As long as other ids. */
const ID_LENGTH = 25;

interface NoRecord {
  readonly nodeId: Id;
  readonly state: 'none';
}

/** For `changeHome`: the node's record ends. */
export function noRecord(nodeId: Id): NoRecord {
  return { nodeId, state: 'none' };
}

export function changeHome(
  tx: WriteTransaction,
  event: HomeEvent,
  name: string,
  next: Copy | NoRecord,
): void {
  const id = recordIdOf(name, next.nodeId);
  const stored = tx.get('volume', id);
  const before = stored?.copy;
  const from = before?.state ?? 'none';
  const scenario = scenarioOf(event, from, next.state);
  assert(
    scenario !== undefined,
    `the event ${event} cannot change a copy of ${name} from ${from} to ${next.state}`,
  );

  if (next.state === 'none') {
    tx.remove('volume', id);
    forgetOlderMarks(tx, name, before?.mark);
  } else if (stored === undefined) {
    checkInvariants(name, before, next);
    const meta = { version: 0, createdAt: tx.now, updatedAt: tx.now };
    tx.create('volume', { id, meta, spec: { name, labels: {}, driver: LOCAL_DRIVER }, copy: next });
  } else if (!same(before, next)) {
    checkInvariants(name, before, next);
    tx.update('volume', { ...stored, copy: next });
  }

  const after = next.state === 'none' ? undefined : next;
  if (isNews(before, after)) {
    const copy = after ?? before;
    const fields = {
      data: name,
      node: copy?.hostname,
      event,
      from,
      to: next.state,
      generation: copy && markOf(copy)?.generation,
      trouble: after?.trouble,
      reason: scenario,
    };
    tx.log(fields, 'a copy of data has changed');
  }
}

function checkInvariants(name: string, before: Copy | undefined, next: Copy): void {
  const staysHome = before?.state === 'home' && next.state === 'home';
  assert(
    !(staysHome && isEarlierMark(markOf(next), markOf(before))),
    `the generation of the home of ${name} would fall: an older copy was taken for it`,
  );
  assert(
    next.state === 'home' || next.trouble === undefined,
    `a copy of ${name} that is no home has trouble: it was left without \`leftBehind\``,
  );
}

/** Other facts change with each backup and each deploy, and would fill the log. */
function isNews(before: Copy | undefined, after: Copy | undefined): boolean {
  const essence = (copy: Copy | undefined) => copy && [copy.state, copy.trouble, markOf(copy)?.generation];
  return !same(essence(before), essence(after));
}

/** If the newest generation has ended, the left copies lose their marks. So no later data gets that number again. */
function forgetOlderMarks(tx: WriteTransaction, name: string, ended: DataMark | undefined): void {
  const kin = copiesOf(tx, name).filter((copy) => ended !== undefined && markOf(copy)?.id === ended.id);
  if (kin.every((copy) => copy.state === 'left' && isEarlierMark(markOf(copy), ended))) {
    for (const { mark: _mark, nextMark: _next, ...copy } of kin) {
      changeHome(tx, 'noted', name, copy);
    }
  }
}

/** Derived from both, so that no node has two records of one name. */
export function recordIdOf(name: string, nodeId: Id): Id {
  return createHash('sha256').update(`${nodeId} ${name}`).digest('hex').slice(0, ID_LENGTH);
}
