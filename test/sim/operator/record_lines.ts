// Prints how the records of data change, for the replay of a history.
import type { Commit } from '../../../manager/store/api.ts';
import type { DataMark } from '../../../shared/model/volumes/mark.ts';
import type { Volume } from '../../../shared/model/volumes/volume.ts';

export function recordLines({ changes }: Commit): readonly string[] {
  return changes
    .filter((change) => change.table === 'volume')
    .filter((change) => change.action !== 'update' || lineOf(change.previous) !== lineOf(change.object))
    .map(({ action, object }) => `${action === 'remove' ? 'forgets ' : ''}${lineOf(object)}`);
}

function lineOf({ spec, copy, move, counts }: Volume): string {
  if (counts !== undefined) {
    return `counters: ${counts.map(({ name, count }) => `${name} ${count}`).join(', ')}`;
  }
  if (copy === undefined) {
    return `move of ${move?.names.join()} to ${move?.to.nodeId}: ${move?.phase} ${move?.error}`;
  }
  const marks = `${markText(copy.mark)}${copy.nextMark ? ` next ${markText(copy.nextMark)}` : ''}`;
  const writers = copy.writers.map(({ service }) => service).join();
  return `${spec.name} on ${copy.nodeId}: ${copy.state} ${marks} [${writers}] ${copy.trouble ?? ''}`;
}

function markText(mark: DataMark | undefined): string {
  return mark === undefined ? '-' : `${mark.id.slice(0, 4)}.${mark.generation}`;
}
