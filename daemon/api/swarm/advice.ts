// Calls of skein that ask the scheduler and change nothing. /skein/tasks/{id}/explain says why a task waits, or why it is on
// its node.
import type { FastifyInstance } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import type { NodeVerdict } from '../../../shared/protocol/advice.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { ClusterBackend } from '../backend.ts';
import { callContext, parameter } from '../request.ts';

export function adviceRoutes(app: FastifyInstance, { node }: ClusterBackend): void {
  app.get('/skein/tasks/:id/explain', async (request, reply) => {
    const context = callContext(reply);
    const control = node.control();
    const { taskId, state, summary, nodes, omittedNodes } = await control
      .explainTask({ ref: parameter(request, 'id') }, context)
      .catch(nameOldLeader('explaining a task', control, context));
    return {
      TaskID: taskId,
      State: state,
      Summary: summary,
      Nodes: nodes.map(writeVerdict),
      OmittedNodes: omittedNodes,
    };
  });
}

export function writeVerdict({ nodeId, hostname, verdict, reasons }: NodeVerdict): object {
  return { NodeID: nodeId, Hostname: hostname, Verdict: verdict, Reasons: reasons };
}

/** A leader of a release before 1.0.0 does not serve these calls. */
export function nameOldLeader(what: string, control: ControlService, context: CallContext) {
  return async (error: unknown): Promise<never> => {
    if (!(error instanceof SkeinError) || error.code !== 'method-not-served') {
      throw error;
    }
    const managers = await control.listNodes({ filters: { role: ['manager'] } }, context);
    const leader = managers.find(({ managerStatus }) => managerStatus?.leader)?.description?.hostname ?? 'it';
    const message = `${what} needs this release on the leader: upgrade ${leader} first`;
    throw new SkeinError(error.kind, error.code, message, { cause: error });
  };
}
