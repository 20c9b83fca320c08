// Calls of skein for safe updates: /skein/services/{id}/promote and /skein/services/{id}/history.
import type { FastifyInstance } from 'fastify';
import { isSameVersion, versionsOf } from '../../../shared/model/rollout.ts';
import type { ClusterBackend } from '../backend.ts';
import { timestamp } from '../fields.ts';
import { writeEndpointSpec, writeTaskSpec } from './json/service.ts';
import { callContext, parameter } from '../request.ts';
import { nameOldLeader } from './advice.ts';

export function rolloutRoutes(app: FastifyInstance, { node }: ClusterBackend): void {
  app.post('/skein/services/:id/promote', async (request, reply) => {
    const [control, context] = [node.control(), callContext(reply)];
    await control
      .promoteService({ ref: parameter(request, 'id') }, context)
      .catch(nameOldLeader('a canary', control, context));
    return reply.code(204).send();
  });

  app.get('/skein/services/:id/history', async (request, reply) => {
    const service = await node
      .control()
      .getService({ ref: parameter(request, 'id'), insertDefaults: false }, callContext(reply));
    return versionsOf(service).map((version) => ({
      Version: version.number,
      CreatedAt: timestamp(version.createdAt),
      Current: isSameVersion(version, service.spec),
      TaskTemplate: writeTaskSpec(version.task),
      EndpointSpec: version.endpoint && writeEndpointSpec(version.endpoint),
    }));
  });
}
