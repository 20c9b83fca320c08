// Changes of containers that may go on running: pause, unpause and update.
import type { FastifyInstance } from 'fastify';
import { type ContainerSource, findPlainContainer } from './find_container.ts';
import { readContainerUpdate } from './json/container_update.ts';
import { body, parameter } from '../request.ts';

export function containerChangeRoutes(app: FastifyInstance, backend: ContainerSource): void {
  app.post('/containers/:id/pause', async (request, reply) => {
    await findPlainContainer(backend, parameter(request, 'id')).pause();
    return reply.code(204).send();
  });

  app.post('/containers/:id/unpause', async (request, reply) => {
    await findPlainContainer(backend, parameter(request, 'id')).resume();
    return reply.code(204).send();
  });

  app.post('/containers/:id/update', async (request) => {
    const container = findPlainContainer(backend, parameter(request, 'id'));
    await backend.containers.update(container, readContainerUpdate(body(request, 'UpdateConfig')));
    return { Warnings: [] };
  });
}
