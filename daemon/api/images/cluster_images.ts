// /skein/images: skein's own calls about the images of the whole cluster. Managers reach them on any node through a channel.
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import type { LoneImageJson } from '../../../shared/api/lone_images.ts';
import { ARCHIVE_ROOT, carrierName } from '../../../shared/api/shipped_files.ts';
import { newId } from '../../../shared/ids.ts';
import { isImageId } from '../../../shared/image_reference.ts';
import { listOfFiles, statesBelow } from '../../../worker/volume/shipped/file_states.ts';
import { pruneTest } from './image_filter.ts';
import { writeRemoved } from './json/image.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';
import { filterContext, type ImageBackend, mustFind } from './images.ts';
import { registryAuth } from './registry_auth.ts';

export function clusterImageRoutes(
  app: FastifyInstance,
  { images, clusterImages, node }: ImageBackend,
  { log, random }: RouteTools,
): void {
  app.get('/skein/images/makers', async (request, reply) => {
    const name = new Query(request).string('name');
    const context = callContext(reply);
    const { claims } = isImageId(name)
      ? await node.imageCatalog().find({ name }, context)
      : await clusterImages.pinner.claims(name, context.signal);
    // The newest comes first, because a service gets that one.
    return claims
      .filter(({ isPulled }) => !isPulled)
      .sort((one, other) => other.pin.namedAt - one.pin.namedAt)
      .map(({ pin, isManager }) => ({ NodeID: pin.nodeId, Manager: isManager, ImageID: pin.id }));
  });

  app.get('/skein/images/lone', async (_request, reply) => {
    const lone = await node.imageCatalog().listLone(callContext(reply));
    return lone.map(
      ({ name, service, hostname, obstacle }): LoneImageJson => ({
        Image: name,
        Service: service,
        Node: hostname,
        Obstacle: obstacle,
      }),
    );
  });

  app.post('/skein/images/:id/copy', async (request, reply) => {
    const wanted = { name: body(request, 'ImageCopy').string('Name'), pinnedId: parameter(request, 'id') };
    await clusterImages.keepCopy(wanted, callContext(reply).signal);
    return {};
  });

  app.get('/skein/images/:id/parts/:part', async (request, reply) => {
    const part = await clusterImages.inventory.part(parameter(request, 'id'), parameter(request, 'part'));
    return sendStream(reply, 'application/octet-stream', part, log);
  });

  // With `?node=`, a manager forwards the next three there.
  app.get('/skein/images/volumes', async (request, reply) => {
    const [query, auth] = [new Query(request), registryAuth(request)];
    const name = query.string('name');
    const options = { signal: callContext(reply).signal, ...(auth !== undefined && { auth }) };
    return {
      Volumes: query.boolean('registry')
        ? await images.volumesAtRegistry(name, options)
        : mustFind(images, name).config.volumes,
    };
  });

  app.get('/skein/images/shipped', async (request, reply) => {
    const { id } = mustFind(images, carrierName(new Query(request).string('archive')));
    // It looks like a task's id, so the next skeind ends a hold that is left over.
    const holder = newId(random);
    try {
      const [layer = ''] = (await images.hold(id, holder)).lowerDirs;
      return { Files: listOfFiles(await statesBelow(join(layer, ARCHIVE_ROOT), callContext(reply).signal)) };
    } finally {
      await images.release(holder);
    }
  });

  app.post('/skein/images/prune', async (request) => {
    const pruned = await clusterImages.guard.pruneForCluster(
      pruneTest(new Query(request).filters(), filterContext(images)),
    );
    return { ImagesDeleted: writeRemoved(pruned), SpaceReclaimed: pruned.reclaimedBytes };
  });
}
