// GET /containers/{id}/top: the processes of a container, as the host's ps shows them.
import type { FastifyInstance } from 'fastify';
import { requireUp } from '../../../worker/plain_container/pausing.ts';
import type { LivingContainers } from '../../../worker/runtime/living_containers.ts';
import { type ContainerSource, findContainer } from './find_container.ts';
import { parameter, Query } from '../request.ts';

export interface ContainerProcessBackend extends ContainerSource {
  readonly living: LivingContainers;
}

export function containerProcessRoutes(app: FastifyInstance, backend: ContainerProcessBackend): void {
  app.get('/containers/:id/top', async (request) => {
    const view = findContainer(backend, parameter(request, 'id')).view();
    requireUp(view);
    const options = new Query(request).string('ps_args');
    const { titles, processes } = await backend.living.processes(view.taskId ?? view.record.id, options);
    return { Titles: titles, Processes: processes };
  });
}
