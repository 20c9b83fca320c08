// Decides the labels and options of a restored volume, and says in what the restored data differs from the saved. Pure.
import { dataText, isFolder } from '../../shared/model/volumes/volume.ts';
import type { RestoredData } from '../../shared/protocol/backup.ts';
import { FILENAMES, type Part } from '../../worker/backup/catalog.ts';
import type { Fetch } from '../../worker/backup/restore_data.ts';

/** These tie a volume to a stack, whose removal would take a copy with it. */
const OWNED_LABEL = /^(?:com\.docker|skein)\./;

/** @param as the new name, or empty */
export function fetchOf(data: RestoredData, part: Part, as: string): Fetch {
  const { labels = {}, size = '' } = part.volumes?.get(data.name) ?? {};
  const packed = { snapshotId: part.snapshotId, path: part.paths.get(data.name) ?? '' };
  if (as !== '') {
    const own = Object.entries(labels).filter(([key]) => !OWNED_LABEL.test(key));
    return { ...packed, name: as, labels: Object.fromEntries(own), options: {}, isNew: true };
  }
  // What a service asks for today goes first.
  return {
    ...packed,
    name: data.name,
    labels: { ...labels, ...data.labels },
    options: { ...(size !== '' && { size }), ...data.options },
    isNew: false,
  };
}

export function differences(data: RestoredData, part: Part, as: string): readonly string[] {
  const saved = part.volumes?.get(data.name);
  const without = part.without.get(data.name) ?? [];
  const restored = dataText(as || data.name);
  const isUndefined = as === '' && !isFolder(data.name) && Object.keys(data.labels).length === 0;
  const texts: string[] = [];
  if (part.kind === 'dump') {
    texts.push(`That backup is a dump, so ${restored} has only the file ${FILENAMES.dump}`);
  }
  if (saved === undefined && isUndefined) {
    texts.push(`The backup does not have the labels and options of ${restored}`);
  }
  if (saved?.size && as !== '') {
    texts.push(`The saved volume was limited to ${saved.size}, and ${restored} has no limit`);
  }
  if (saved?.fileSystem) {
    texts.push(`The saved volume had its own file system (${saved.fileSystem}), and ${restored} has none`);
  }
  if (without.length > 0) {
    texts.push(`A label has left this out of the backup, so ${restored} lacks it: ${without.join(', ')}`);
  }
  return texts;
}
