// Estimates the encoded size of a value. It is cheap, so most transactions need not be encoded just to be measured.
import { isPlain, type OwnPart, oncePerSiblings } from '../../../shared/model/task_parts.ts';
import type { RecordedChange } from '../codec.ts';

/** Tag, length and the longest varint of a number: the size of a field without its text. */
const BYTES_PER_FIELD = 12;
/** A UTF-16 unit takes at most three bytes in UTF-8. */
const BYTES_PER_CHARACTER = 3;
/** The number of fields of a `Sibling`, with the messages around them. */
const SIBLING_FIELDS = 16;

/** A rough upper limit for a plain value, in bytes. Field names count as text, because map keys are text. */
function estimateBytes(value: unknown): number {
  if (typeof value === 'string') {
    return BYTES_PER_FIELD + value.length * BYTES_PER_CHARACTER;
  }
  if (typeof value !== 'object' || value === null) {
    return BYTES_PER_FIELD;
  }
  if (ArrayBuffer.isView(value)) {
    return BYTES_PER_FIELD + value.byteLength;
  }
  let total = BYTES_PER_FIELD;
  // Plain objects and arrays have only their own keys.
  for (const key in value) {
    total += key.length + estimateBytes(Reflect.get(value, key));
  }
  return total;
}

const estimateShared = oncePerSiblings((task) =>
  estimateBytes({ ...task, id: '', name: '', nodeId: '', status: undefined, networks: undefined }),
);

export function estimateChange(change: RecordedChange): number {
  if ('sibling' in change) {
    return (
      SIBLING_FIELDS * BYTES_PER_FIELD + estimateBytes(change.sibling.like) + estimateOwn(change.sibling.own)
    );
  }
  if (change.action === 'remove' || change.table !== 'task' || !isPlain(change.object)) {
    return estimateBytes(change);
  }
  return estimateShared(change.object) + estimateOwn(change.object);
}

function estimateOwn({ id, name, nodeId, status, networks }: OwnPart): number {
  const texts = (id.length + name.length + nodeId.length) * BYTES_PER_CHARACTER;
  return texts + estimateBytes(status) + estimateBytes(networks);
}
