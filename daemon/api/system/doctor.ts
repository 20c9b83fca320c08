// /skein/doctor says what is wrong or will be. /skein/doctor/facts is how a manager asks each node. Both are posted,
// because they send probes and repair networks as /skein/network/check does.
import type { FastifyInstance } from 'fastify';
import type { Doctor } from '../../doctor/doctor.ts';
import { body, callContext } from '../request.ts';

export interface DoctorBackend {
  /** Loads it at the first call. */
  doctor(): Promise<Doctor>;
}

export function doctorRoutes(app: FastifyInstance, backend: DoctorBackend): void {
  app.post('/skein/doctor', async (_request, reply) => {
    const { signal } = callContext(reply);
    const { scope, examinedNodes, findings } = await (await backend.doctor()).report(signal);
    return {
      Scope: scope,
      ExaminedNodes: examinedNodes,
      Findings: findings.map(({ severity, check, node, problem, command, otherwise }) => ({
        Severity: severity,
        Check: check,
        Node: node,
        Problem: problem,
        Command: command,
        ...(otherwise?.length && { Otherwise: otherwise }),
      })),
    };
  });
  app.post('/skein/doctor/facts', async (request) => {
    const fields = body(request, 'FactsRequest');
    return (await backend.doctor()).facts(fields.strings('Images'), fields.boolean('SkipLinks'));
  });
}
