// POST /images/{name}/push. The answer is a stream of progress. As with dockerd, it begins before the work, so every failure of the
// push is a line in it.
import type { FastifyReply, FastifyRequest } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import {
  familiarName,
  fullName,
  isRepository,
  parseName,
  type Reference,
  repositoryOf,
  withTagOrDigest,
} from '../../../shared/image_reference.ts';
import type { ImageStore, Published, PushOptions } from '../../../worker/image/api.ts';
import { requirePlatform } from './image_platform.ts';
import { writeProgress } from './json/image_progress.ts';
import { registryAuth } from './registry_auth.ts';
import { callContext, Query } from '../request.ts';
import { answerWithProgress, type SendLine } from '../streams/progress.ts';
import type { ImageTools } from './image_create.ts';

export async function pushImages(
  { images, log, rightsOf }: ImageTools,
  name: string,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const query = new Query(request);
  const reference = withTagOrDigest(parseName(name), query.string('tag'));
  if (reference.digest !== '') {
    throw new SkeinError('invalid', 'digest-pushed', 'cannot push a digest reference');
  }
  await rightsOf(reply)?.checkUse(fullName(reference));
  const platform = query.string('platform');
  const auth = registryAuth(request);
  const { signal } = callContext(reply);
  return answerWithProgress(reply, log, async (send) => {
    send({ status: `The push refers to repository [${fullName(repositoryOf(reference))}]` });
    const options = {
      signal,
      isOnePlatform: platform !== '',
      onProgress: (progress: Parameters<PushOptions['onProgress']>[0]) => send(writeProgress(progress)),
      ...(auth !== undefined && { auth }),
    };
    for (const tagged of taggedImages(images, reference)) {
      const image = images.find(fullName(tagged));
      if (image !== undefined) {
        requirePlatform(image, familiarName(tagged), platform);
      }
      await pushOne(images, tagged, options, send);
    }
  });
}

/** The names to push. A repository means all its tags. */
function taggedImages(images: ImageStore, reference: Reference): readonly Reference[] {
  const repository = repositoryOf(reference);
  const tags = images
    .list()
    .flatMap(({ repoTags }) => repoTags.map(parseName))
    .filter((tag) => fullName(repositoryOf(tag)) === fullName(repository))
    .sort((left, right) => (left.tag < right.tag ? -1 : 1));
  const missing = (message: string) => new SkeinError('not-found', 'image-not-found', message);
  if (tags.length === 0) {
    throw missing(`An image does not exist locally with the tag: ${familiarName(repository)}`);
  }
  if (isRepository(reference)) {
    return tags;
  }
  if (!tags.some(({ tag }) => tag === reference.tag)) {
    throw missing(`tag does not exist: ${familiarName(reference)}`);
  }
  return [reference];
}

async function pushOne(
  images: ImageStore,
  reference: Reference,
  options: PushOptions,
  send: SendLine,
): Promise<void> {
  const { insteadOf, ...pushed } = await images.push(fullName(reference), options);
  const { digest, sizeBytes } = pushed;
  send({ status: `${reference.tag}: digest: ${digest} size: ${sizeBytes}` });
  send({ progressDetail: {}, aux: { Tag: reference.tag, Digest: digest, Size: sizeBytes } });
  if (insteadOf !== undefined) {
    const note = { originalIndex: descriptor(insteadOf), selectedManifest: descriptor(pushed) };
    send({ progressDetail: {}, aux: { manifestPushedInsteadOfIndex: true, ...note } });
  }
}

function descriptor({ mediaType, digest, sizeBytes }: Published) {
  return { mediaType, digest, size: sizeBytes };
}
