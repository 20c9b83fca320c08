// POST /commit: an image from what a container changed.
import type { FastifyInstance } from 'fastify';
import type { ImageStore } from '../../../worker/image/api.ts';
import { commitConfig } from './json/commit_config.ts';
import { Fields } from '../fields.ts';
import { callContext, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { type ArchiveBackend, fileOwner } from '../containers/archive.ts';
import { readTarget } from './image_create.ts';

export interface CommitBackend extends ArchiveBackend {
  readonly images: ImageStore;
}

export function commitRoutes(app: FastifyInstance, backend: CommitBackend, { log }: RouteTools): void {
  const { files, images } = backend;

  app.post('/commit', async (request, reply) => {
    const query = new Query(request);
    const owner = fileOwner(backend, query.string('container'));
    const { record } = owner.view;
    const config = commitConfig(
      owner.view,
      images.find(record.imageId)?.config,
      new Fields(request.body ?? {}, 'ContainerConfig'),
    );
    const { signal } = callContext(reply);
    const isPaused = query.string('pause') === '' || query.boolean('pause');
    const layer = await files.layer(owner, signal, { isPaused });
    const image = await images.commit(record.imageId, layer, {
      config,
      signal,
      changes: query.strings('changes'),
      reference: readTarget(query),
      author: query.string('author'),
      comment: query.string('comment'),
      createdBy: [...record.config.spec.command, ...record.config.spec.args].join(' '),
    });
    log.info({ container: record.name, image: image.id }, 'an image was made from a container');
    return reply.code(201).send({ Id: image.id });
  });
}
