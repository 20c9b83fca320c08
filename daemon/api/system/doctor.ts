// /skein/doctor says what is wrong or will be. /skein/doctor/facts is how a manager asks each node. Both are posted,
// because they send probes and repair networks as /skein/network/check does. /skein/findings gives the list as the leader has it.
import type { FastifyInstance } from 'fastify';
import type { Doctor } from '../../doctor/doctor.ts';
import type { ClusterBackend } from '../backend.ts';
import { body, callContext } from '../request.ts';

export interface DoctorBackend {
  /** Loads it at the first call. */
  doctor(): Promise<Doctor>;
}

export function doctorRoutes(app: FastifyInstance, backend: DoctorBackend & ClusterBackend): void {
  app.get('/skein/findings', async (_request, reply) => backend.node.findings().list(callContext(reply)));
  app.post('/skein/doctor', async (_request, reply) => {
    const { signal } = callContext(reply);
    return (await backend.doctor()).report(signal);
  });
  app.post('/skein/doctor/facts', async (request) => {
    const fields = body(request, 'FactsRequest');
    return (await backend.doctor()).facts(fields.strings('Images'), fields.boolean('SkipLinks'));
  });
}
