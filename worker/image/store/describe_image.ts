// Describes an image of this node for the API and the agent, from its record, its config and its names. Pure.
import { familiarName, parseReference } from '../../../shared/image_reference.ts';
import { memo } from '../../../shared/memo.ts';
import type { LocalImage } from '../api.ts';
import type { ImageNames } from './catalog.ts';
import type { ParsedConfig } from '../documents.ts';
import type { ImageRecord } from './index_file.ts';

export function describeImage(record: ImageRecord, config: ParsedConfig, names: ImageNames): LocalImage {
  return {
    id: record.id,
    repoTags: familiarOnes(names.tags),
    repoDigests: familiarOnes(names.digests),
    architecture: config.architecture,
    os: config.os,
    ...(config.variant !== undefined && { variant: config.variant }),
    author: config.author,
    comment: config.comment,
    createdAt: config.createdAt,
    sizeBytes: record.sizeBytes,
    config: config.config,
    diffIds: config.diffIds,
  };
}

/** Each event of a container describes its image, and a list of names never changes. */
const familiarOnes = memo((names: readonly string[]): readonly string[] => names.map(familiar));

/** The short form of a full name. */
export function familiar(name: string): string {
  return familiarName(parseReference(name));
}
