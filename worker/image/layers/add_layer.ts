// Makes an image of another one, with a layer on top, for `docker commit`.
import type { CommitOptions } from '../api.ts';
import type { ArchivedParts, Assembler, StoredLayer } from '../store/assemble.ts';
import { applyChanges } from '../store/changes.ts';
import type { ContentStore } from '../store/content.ts';
import { parseJson, runSection } from '../documents.ts';
import type { ImageRecord } from '../store/index_file.ts';

/** The digest of a tar without entries. Docker leaves out such a layer, too. */
const EMPTY_LAYER = 'sha256:5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef';

export async function addLayer(
  assembler: Assembler,
  content: ContentStore,
  base: ImageRecord,
  archive: AsyncIterable<Buffer> | undefined,
  options: CommitOptions & { readonly createdAt: number },
): Promise<ArchivedParts> {
  const { author, comment, createdBy, signal } = options;
  const document = parseJson(await content.document(base.id), `image ${base.id}`);
  const config = applyChanges(options.changes, { ...runSection(document), ...options.config });
  const added = archive && (await assembler.newLayer(archive, 'the layer of the container', signal));
  const isEmpty = added === undefined || added.diffId === EMPTY_LAYER;
  const stored: readonly StoredLayer[] = await Promise.all(
    base.layers.map(async ({ blob, mediaType }) => ({
      blob,
      mediaType,
      sizeBytes: (await content.knownSize(blob)) ?? 0,
      isUnpacked: true,
    })),
  );
  const created = new Date(options.createdAt).toISOString();
  const step = {
    created,
    created_by: createdBy,
    ...(author !== '' && { author }),
    ...(comment !== '' && { comment }),
    ...(isEmpty && { empty_layer: true }),
  };
  const earlier = (options.earlierSteps ?? []).map((text) => ({
    created,
    created_by: text,
    empty_layer: true,
  }));
  const diffIds = [...base.layers.map(({ diffId }) => diffId), ...(isEmpty ? [] : [added.diffId])];
  const history = Array.isArray(document['history']) ? document['history'] : [];
  const changed = {
    ...document,
    created,
    author,
    comment,
    config,
    rootfs: { type: 'layers', diff_ids: diffIds },
    history: [...history, ...earlier, step],
  };
  return await assembler.fromConfig(changed, isEmpty ? stored : [...stored, added.layer], signal);
}
