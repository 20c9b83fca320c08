// Calls of skein that move replicas: /skein/nodes/{id}/drain and /skein/services/{id}/rebalance.
import type { FastifyInstance } from 'fastify';
import type { ClusterBackend } from '../backend.ts';
import { writeNode } from './json/node.ts';
import { writeRebalance } from './json/rebalance.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import { nameOldLeader } from './advice.ts';

const DEFAULT_DRAIN_MS = 600_000;

export function moveRoutes(app: FastifyInstance, { node }: ClusterBackend): void {
  app.post('/skein/nodes/:id/drain', async (request, reply) => {
    const [control, context] = [node.control(), callContext(reply)];
    const withinMs = body(request, 'Drain').optionalDurationMs('Deadline') ?? DEFAULT_DRAIN_MS;
    return control
      .drainNode({ ref: parameter(request, 'id'), withinMs }, context)
      .then(writeNode, nameOldLeader('a drain in order', control, context));
  });

  app.post('/skein/services/:id/rebalance', async (request, reply) => {
    const [control, context] = [node.control(), callContext(reply)];
    const dryRun = new Query(request).boolean('dryRun');
    return control
      .rebalanceService({ ref: parameter(request, 'id'), dryRun }, context)
      .then(writeRebalance, nameOldLeader('a rebalance', control, context));
  });

  app.delete('/skein/services/:id/rebalance', async (request, reply) => {
    const [control, context] = [node.control(), callContext(reply)];
    await control
      .cancelRebalance({ ref: parameter(request, 'id') }, context)
      .catch(nameOldLeader('a rebalance', control, context));
    return reply.code(204).send();
  });
}
