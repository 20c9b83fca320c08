// /images and /distribution. Names hold slashes, so the verb is taken off the end of the path.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { ImageStore, LocalImage } from '../../../worker/image/api.ts';
import { imageNotFound } from '../../../worker/image/errors.ts';
import type { ImageUsageSource } from '../containers/container_size.ts';
import type { ContainerSource } from '../containers/find_container.ts';
import { type FilterContext, filterImages, pruneTest } from './image_filter.ts';
import { requireLocalPlatform, requirePlatform } from './image_platform.ts';
import { withNoneNames, writeHistory, writeImage, writeImageSummary, writeRemoved } from './json/image.ts';
import { answerWithProgress, failureLine, type SendLine } from '../streams/progress.ts';
import { registryAuth } from './registry_auth.ts';
import { callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';
import { drain, withUpload } from '../streams/upload.ts';
import { isOlderApi } from '../version.ts';
import { createImage, type ImageTools, readTarget } from './image_create.ts';
import { pushImages } from './image_push.ts';
import { type ImageRightsBackend, imageRights } from './image_rights.ts';
import { searchImages } from './image_search.ts';

export interface ImageBackend extends ContainerSource, ImageUsageSource, ImageRightsBackend {}

export function imageRoutes(app: FastifyInstance, backend: ImageBackend, { log }: RouteTools): void {
  const { images } = backend;
  const rightsOf = (reply: FastifyReply) => imageRights(backend, callContext(reply));
  const tools = { images, log, rightsOf };
  app.get('/images/json', async (request) => {
    const listed = await listImages(backend, request);
    return isOlderApi(request, '1.43') ? listed.map(withNoneNames) : listed;
  });
  app.post('/images/create', (request, reply) => createImage(tools, request, reply));
  app.post('/images/load', (request, reply) => loadImages(tools, request, reply));
  app.get('/images/get', (request, reply) => {
    const query = new Query(request);
    return saveImages(tools, query.strings('names'), query, reply);
  });
  app.get('/images/search', (request, reply) => searchImages(images, request, reply));
  app.post('/images/prune', async (request) => {
    const isChosen = pruneTest(new Query(request).filters(), filterContext(images));
    const pruned = await backend.clusterImages.guard.prune(isChosen);
    return { ImagesDeleted: writeRemoved(pruned), SpaceReclaimed: pruned.reclaimedBytes };
  });

  app.get('/images/*', async (request, reply) => {
    const path = parameter(request, '*');
    const query = new Query(request);
    const [, name = '', verb] = /^(.*)\/(json|history|get)$/s.exec(path) ?? [];
    if (verb === 'json' || verb === 'history') {
      await rightsOf(reply)?.checkUse(name);
    }
    switch (verb) {
      case 'json':
        return inspectImage(images, name, query);
      case 'history':
        requirePlatform(mustFind(images, name), name, query.string('platform'));
        return writeHistory(await images.history(name));
      case 'get':
        return saveImages(tools, [name], query, reply);
      default:
        throw new SkeinError('not-found', 'page-not-found', 'page not found');
    }
  });
  app.post('/images/*', async (request, reply) => {
    const path = parameter(request, '*');
    if (path.endsWith('/tag')) {
      const source = path.slice(0, -'/tag'.length);
      const target = readTarget(new Query(request));
      const rights = rightsOf(reply);
      await rights?.checkUse(source);
      await rights?.checkNaming(target);
      await images.tag(source, target);
      return reply.code(201).send();
    }
    if (path.endsWith('/push')) {
      return pushImages(tools, path.slice(0, -'/push'.length), request, reply);
    }
    throw new SkeinError('not-found', 'page-not-found', 'page not found');
  });
  app.delete('/images/*', async (request, reply) => {
    const name = parameter(request, '*');
    await rightsOf(reply)?.checkRemoval(name);
    const query = new Query(request);
    for (const platform of query.strings('platforms')) {
      requirePlatform(mustFind(images, name), name, platform);
    }
    // `noprune` keeps untagged parents. An image here has no parents.
    return writeRemoved(
      await backend.clusterImages.guard.remove(name, {
        force: query.boolean('force'),
        isRunning: (holder) => isRunning(backend, holder),
      }),
    );
  });

  app.get('/distribution/*', async (request, reply) => {
    const path = parameter(request, '*');
    if (!path.endsWith('/json')) {
      throw new SkeinError('not-found', 'page-not-found', 'page not found');
    }
    const auth = registryAuth(request);
    const resolved = await images.resolve(path.slice(0, -'/json'.length), {
      signal: callContext(reply).signal,
      ...(auth !== undefined && { auth }),
    });
    return {
      Descriptor: { mediaType: resolved.mediaType, digest: resolved.digest, size: resolved.sizeBytes },
      Platforms: resolved.platforms,
    };
  });
}

async function listImages(
  backend: ImageBackend,
  request: FastifyRequest,
): Promise<Record<string, unknown>[]> {
  const { images } = backend;
  const query = new Query(request);
  const hidden = query.boolean('all') ? new Map() : images.cachedSteps();
  const shown = images.list().filter(({ id }) => !hidden.has(id));
  const name = isOlderApi(request, '1.41') ? query.string('filter') : '';
  const filters = { ...(name !== '' && { reference: [name] }), ...query.filters() };
  const chosen = filterImages(shown, filters, filterContext(images));
  const usage = await backend.imageUsage();
  const users = isOlderApi(request, '1.51') ? undefined : countContainers(backend);
  // `digests` needs no work: every answer has them.
  return chosen.map((image) => {
    const { sizeBytes = image.sizeBytes, sharedBytes = 0 } = usage.images.get(image.id) ?? {};
    return {
      ...writeImageSummary({ ...image, sizeBytes }, query.boolean('shared-size') ? sharedBytes : undefined),
      ...(users !== undefined && { Containers: users.get(image.id) ?? 0 }),
    };
  });
}

/** By the id of their image. */
function countContainers({ containers, taskContainers }: ImageBackend): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { record } of [...containers.list(), ...taskContainers.list()]) {
    counts.set(record.imageId, (counts.get(record.imageId) ?? 0) + 1);
  }
  return counts;
}

function inspectImage(images: ImageStore, name: string, query: Query): unknown {
  const image = mustFind(images, name);
  const platform = query.string('platform');
  // An image here has one platform. Docker's store of this kind answers without the field `Manifests`, too.
  if (platform !== '' && query.boolean('manifests')) {
    throw new SkeinError('invalid', 'bad-query', 'platform and manifests cannot be asked for together');
  }
  requirePlatform(image, name, platform);
  return writeImage(image);
}

export function filterContext(images: ImageStore): FilterContext {
  return { mustFind: (reference) => mustFind(images, reference), now: systemClock.now() };
}

export function mustFind(images: ImageStore, reference: string): LocalImage {
  const image = images.find(reference);
  if (image === undefined) {
    throw imageNotFound(reference);
  }
  return image;
}

function isRunning({ containers, taskContainers }: ImageBackend, holder: string): boolean {
  const container = containers.list().find(({ record }) => holder.startsWith(record.id));
  return container === undefined ? taskContainers.isRunning(holder) : container.view().pid > 0;
}

async function saveImages(
  { images, log, rightsOf }: ImageTools,
  names: readonly string[],
  query: Query,
  reply: FastifyReply,
): Promise<FastifyReply> {
  if (names.length === 0) {
    throw new SkeinError('invalid', 'no-image', 'name the images to save: ?names=');
  }
  const rights = rightsOf(reply);
  for (const name of names) {
    await rights?.checkUse(name);
  }
  for (const platform of query.strings('platform')) {
    for (const name of names) {
      requirePlatform(mustFind(images, name), name, platform);
    }
  }
  return sendStream(reply, 'application/x-tar', images.save(names), log);
}

/** Docker answers 200 to every archive, and clients look for a failure in the stream. */
function loadImages(
  { images, log, rightsOf }: ImageTools,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const { signal } = callContext(reply);
  new Query(request).strings('platform').forEach(requireLocalPlatform);
  return withUpload(request, (archive) =>
    answerWithProgress(reply, log, async (send) => {
      try {
        const rights = rightsOf(reply);
        const loaded = await images.load(archive, {
          signal,
          checkName: async (name) => rights?.checkNaming(name),
        });
        request.made = loaded.map(({ id, repoTags }) => repoTags.join(' ') || id).join(' ');
        sendLoaded(loaded, send);
      } catch (error) {
        archive.destroy();
        await drain(request.raw);
        send(failureLine(error));
      }
    }),
  );
}

function sendLoaded(loaded: readonly LocalImage[], send: SendLine): void {
  const names = new Set(loaded.flatMap((image) => image.repoTags));
  for (const name of names) {
    send({ stream: `Loaded image: ${name}\n` });
  }
  for (const image of loaded.filter(({ repoTags }) => repoTags.length === 0)) {
    send({ stream: `Loaded image ID: ${image.id}\n` });
  }
}
