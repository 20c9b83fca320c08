// The root of the local CA, and renewals of the certificates of domains.
import type { FastifyInstance } from 'fastify';
import type { ClusterBackend } from '../backend.ts';
import { callContext, Query } from '../request.ts';
import { nameOldLeader } from './advice.ts';

const WHAT = 'a call about certificates';

export function certificateRoutes(app: FastifyInstance, backend: ClusterBackend): void {
  app.get('/skein/domains/ca', async (_request, reply) => {
    const [control, context] = [backend.node.control(), callContext(reply)];
    const { certPem } = await control.getLocalRoot(context).catch(nameOldLeader(WHAT, control, context));
    return { Certificate: certPem };
  });

  app.post('/skein/domains/renew', async (request, reply) => {
    const [control, context] = [backend.node.control(), callContext(reply)];
    const ref = new Query(request).string('name');
    await control.renewCertificate({ ref }, context).catch(nameOldLeader(WHAT, control, context));
    return reply.code(204).send();
  });
}
