// POST /images/create: `fromImage` pulls and `fromSrc=-` imports the body. Both answer with lines of progress.
import type { FastifyReply, FastifyRequest } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import {
  familiarName,
  fullName,
  invalidReference,
  isRepository,
  parseName,
  type Reference,
  withTagOrDigest,
} from '../../../shared/image_reference.ts';
import type { Logger } from '../../../shared/log.ts';
import type { ImageStore, PullOptions } from '../../../worker/image/api.ts';
import { imageNotFound } from '../../../worker/image/errors.ts';
import { notImplemented } from '../errors.ts';
import type { ImageRights } from './image_rights.ts';
import { writeProgress } from './json/image_progress.ts';
import { answerWithProgress, type SendLine } from '../streams/progress.ts';
import { registryAuth } from './registry_auth.ts';
import { callContext, Query } from '../request.ts';
import { withUpload } from '../streams/upload.ts';

export interface ImageTools {
  readonly images: ImageStore;
  readonly log: Logger;
  /** Undefined for a client with all rights. */
  readonly rightsOf: (reply: FastifyReply) => ImageRights | undefined;
}

export function createImage(
  tools: ImageTools,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const query = new Query(request);
  if (query.string('fromImage') !== '') {
    return pullImage(tools, query, request, reply);
  }
  if (query.string('fromSrc') === '-') {
    return importImage(tools, query, request, reply);
  }
  throw query.string('fromSrc') === ''
    ? new SkeinError('invalid', 'no-source', 'fromImage or fromSrc is needed')
    : notImplemented('image import from a URL (send the archive itself)');
}

async function pullImage(
  { images, log, rightsOf }: ImageTools,
  query: Query,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  // `docker pull --all-tags` may send the name with a colon at its end.
  const name = parseName(query.string('fromImage').replace(/:$/, ''));
  const reference = withTagOrDigest(name, query.string('tag'));
  const platform = query.string('platform');
  const rights = rightsOf(reply);
  // All tags of a repository may include one that was made here.
  await (isRepository(reference)
    ? rights?.checkNaming(fullName(reference))
    : rights?.checkPull(fullName(reference), platform));
  const auth = registryAuth(request);
  const options: PullOptions = {
    signal: callContext(reply).signal,
    ...(auth !== undefined && { auth }),
    ...(platform !== '' && { platform }),
  };
  return answerWithProgress(reply, log, (send) =>
    isRepository(reference)
      ? pullAll(images, reference, options, send)
      : pullOne(images, reference, options, send),
  );
}

/** Every tag of a repository. Tags for other platforms are passed over, unless there is nothing else. */
async function pullAll(
  images: ImageStore,
  repository: Reference,
  options: PullOptions,
  send: SendLine,
): Promise<void> {
  let problem: unknown = imageNotFound(familiarName(repository));
  let isPulled = false;
  for (const tag of await images.remoteTags(fullName(repository), options)) {
    try {
      await pullOne(images, withTagOrDigest(repository, tag), options, send);
      isPulled = true;
    } catch (error) {
      problem = error;
      if (!(error instanceof SkeinError && error.code === 'wrong-platform')) {
        throw error;
      }
      send({ status: `Skipped: ${error.message}`, id: tag });
    }
  }
  if (!isPulled) {
    throw problem;
  }
}

async function pullOne(
  images: ImageStore,
  reference: Reference,
  options: PullOptions,
  send: SendLine,
): Promise<void> {
  const before = images.find(fullName(reference))?.id;
  // Sent with the first news, so that a pull that fails before answers with a status.
  let announced = false;
  const announce = () => {
    if (!announced) {
      send({ status: `Pulling from ${reference.path}`, id: reference.digest || reference.tag });
    }
    announced = true;
  };
  const image = await images.pull(fullName(reference), {
    ...options,
    onProgress: (progress) => {
      announce();
      send(writeProgress(progress));
    },
  });
  announce();
  send({ status: `Digest: ${image.digest}` });
  const news = image.id === before ? 'Image is up to date for' : 'Downloaded newer image for';
  send({ status: `Status: ${news} ${familiarName(reference)}` });
}

function importImage(
  { images, log, rightsOf }: ImageTools,
  query: Query,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const reference = readTarget(query);
  return withUpload(request, (rootfs) =>
    answerWithProgress(reply, log, async (send) => {
      const rights = rightsOf(reply);
      if (reference !== '') {
        await rights?.checkNaming(reference);
      }
      const image = await images.import(rootfs, {
        reference,
        changes: query.strings('changes'),
        message: query.string('message'),
        platform: query.string('platform'),
        signal: callContext(reply).signal,
      });
      rights?.noteMade(image.id);
      send({ status: image.id });
    }),
  );
}

/**
 * The name for a new image from the parameters `repo` and `tag`; empty when there is none.
 * @throws SkeinError `invalid-reference`
 */
export function readTarget(query: Query): string {
  const repo = query.string('repo');
  if (repo === '') {
    return '';
  }
  const name = withTagOrDigest(parseName(repo), query.string('tag'));
  if (name.digest !== '') {
    throw invalidReference(familiarName(name), 'a new name takes a tag, not a digest');
  }
  return fullName(name);
}
