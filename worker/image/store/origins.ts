// Notes in the index where images and their tags came from, and when images were last used. The cluster trusts a tag only on
// the node that made it, and the disk policy removes only what can come back. Pure.
import { createHash } from 'node:crypto';
import { fullName, type Reference } from '../../../shared/image_reference.ts';
import { memo } from '../../../shared/memo.ts';
import type { ImageName, ImageOrigin, KeptImage } from '../../../shared/model/image.ts';
import { isIn, namesOf } from './catalog.ts';
import type { ParsedConfig } from '../documents.ts';
import type { ImageIndex } from './index_file.ts';
import { imagesInUse } from './removal.ts';

const likenessOf = memo(({ architecture, diffIds, config }: ParsedConfig) =>
  createHash('sha256')
    .update(JSON.stringify([architecture, diffIds, config]))
    .digest('base64url'),
);

/** Gives the names to the image, and takes them from others. A copy takes no tag that was made or pulled here. */
export function withNames(
  index: ImageIndex,
  id: string,
  names: readonly Reference[],
  { at, isCopy }: { readonly at: number; readonly isCopy: boolean },
): ImageIndex {
  const named = (pick: 'tag' | 'digest') => names.filter((name) => name[pick] !== '').map(fullName);
  const tags = named('tag').filter((tag) => !isCopy || (tagOrigin(index, tag) ?? 'copied') === 'copied');
  const each = <T>(keys: readonly string[], value: T) => Object.fromEntries(keys.map((key) => [key, value]));
  return {
    ...index,
    tags: { ...index.tags, ...each(tags, id) },
    digests: { ...index.digests, ...each(named('digest'), id) },
    tagNotes: { ...index.tagNotes, ...each(tags, { at, isCopy }) },
    imageNotes: {
      ...index.imageNotes,
      [id]: { at, isCopy: isCopy && index.imageNotes[id]?.isCopy !== false },
    },
    leaving: index.leaving.filter((other) => other !== id),
  };
}

/** Drops the notes of what is gone. An image counts as used now if it had a holder before this change, or has no note. */
export function withFreshNotes(before: ImageIndex, index: ImageIndex, now: number): ImageIndex {
  const held = imagesInUse(before);
  const noteOf = (id: string) => {
    const note = index.imageNotes[id];
    return note === undefined || held.has(id) ? { at: now, isCopy: note?.isCopy === true } : note;
  };
  return {
    ...index,
    imageNotes: Object.fromEntries(Object.keys(index.images).map((id) => [id, noteOf(id)])),
    tagNotes:
      before.tags === index.tags
        ? index.tagNotes
        : Object.fromEntries(Object.entries(index.tagNotes).filter(([tag]) => tag in index.tags)),
  };
}

/** @param tag a full name. @returns undefined if no image has it */
export function tagOrigin(index: ImageIndex, tag: string): ImageOrigin | undefined {
  const id = index.tags[tag];
  if (id === undefined) {
    return undefined;
  }
  if (index.tagNotes[tag]?.isCopy === true) {
    return 'copied';
  }
  const repository = tag.slice(0, tag.lastIndexOf(':'));
  return namesOf(index, id).digests.some((name) => isIn(repository, name)) ? 'pulled' : 'made';
}

export function keptImage(index: ImageIndex, id: string, config: ParsedConfig): KeptImage {
  const { tags, digests } = namesOf(index, id);
  const names = [...tags, ...digests].map(
    (name): ImageName => ({
      name,
      origin: tagOrigin(index, name) ?? 'pulled',
      namedAt: index.tagNotes[name]?.at ?? 0,
    }),
  );
  const source = digests.length > 0 ? 'pulled' : index.imageNotes[id]?.isCopy === true ? 'copied' : 'made';
  const origin = names.some((name) => name.origin === 'made') ? 'made' : source;
  return { id, likeness: likenessOf(config), architecture: config.architecture, origin, names };
}
