// Changes of containers that may go on running: pause, unpause and update.
import type { FastifyInstance } from 'fastify';
import type { LivingContainers } from '../../../worker/runtime/living_containers.ts';
import { type ContainerSource, findPlainContainer } from './find_container.ts';
import { updateWarnings } from './json/container_unserved.ts';
import { readContainerUpdate } from './json/container_update.ts';
import { body, parameter } from '../request.ts';

export function containerChangeRoutes(
  app: FastifyInstance,
  backend: ContainerSource & { readonly living: LivingContainers },
): void {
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
    const json = body(request, 'UpdateConfig');
    const { kept, warnings } = backend.living.supported(readContainerUpdate(json));
    await backend.containers.update(container, kept);
    return { Warnings: [...updateWarnings(json), ...warnings] };
  });
}
