// The steps in which an image was built, as `docker history` lists them.
import type { HistoryStep, LocalImage } from '../api.ts';
import type { ContentStore } from './content.ts';
import { parseHistory } from '../documents.ts';
import type { ImageRecord } from './index_file.ts';

/** Newest step first. Only that one has the image's id and tags. */
export async function historyOf(
  image: LocalImage,
  record: ImageRecord,
  content: Pick<ContentStore, 'size' | 'document'>,
): Promise<readonly HistoryStep[]> {
  const layers = record.layers.values();
  const steps: HistoryStep[] = [];
  for (const { createdAt, createdBy, comment, empty } of parseHistory(
    await content.document(record.id),
    `image ${record.id}`,
  )) {
    const blob = empty ? undefined : layers.next().value?.blob;
    const sizeBytes = blob === undefined ? 0 : ((await content.size(blob)) ?? 0);
    steps.unshift({ id: '<missing>', createdAt, createdBy, comment, tags: [], sizeBytes });
  }
  const [newest, ...older] = steps;
  return newest === undefined ? [] : [{ ...newest, id: image.id, tags: image.repoTags }, ...older];
}
