// /skein/images: skein's own calls about the images of the whole cluster. Managers reach them on any node through a channel.
import type { FastifyInstance } from 'fastify';
import { pruneTest } from './image_filter.ts';
import { writeRemoved } from './json/image.ts';
import { callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';
import { filterContext, type ImageBackend } from './images.ts';

export function clusterImageRoutes(
  app: FastifyInstance,
  { images, clusterImages }: ImageBackend,
  { log }: RouteTools,
): void {
  app.get('/skein/images/makers', async (request, reply) => {
    const { claims } = await clusterImages.pinner.claims(
      new Query(request).string('name'),
      callContext(reply).signal,
    );
    return claims
      .filter(({ isPulled }) => !isPulled)
      .map(({ pin, isManager }) => ({ NodeID: pin.nodeId, Manager: isManager, ImageID: pin.id }));
  });

  app.get('/skein/images/:id/parts/:part', async (request, reply) => {
    const part = await clusterImages.inventory.part(parameter(request, 'id'), parameter(request, 'part'));
    return sendStream(reply, 'application/octet-stream', part, log);
  });

  // With `?node=`, a manager forwards it there.
  app.post('/skein/images/prune', async (request) => {
    const pruned = await clusterImages.guard.pruneForCluster(
      pruneTest(new Query(request).filters(), filterContext(images)),
    );
    return { ImagesDeleted: writeRemoved(pruned), SpaceReclaimed: pruned.reclaimedBytes };
  });
}
