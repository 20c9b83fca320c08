// /skein/operations: lists, follows and cancels the long work of the cluster.
import type { FastifyInstance } from 'fastify';
import type { OperationJson } from '../../../shared/api/operations.ts';
import type { OperationView } from '../../../shared/protocol/operations.ts';
import type { ClusterBackend } from '../backend.ts';
import { authorName } from '../client_name.ts';
import { callContext, parameter, Query } from '../request.ts';
import { nameOldLeader } from '../swarm/advice.ts';

const WHAT = '`skein operation`';

export function operationRoutes(app: FastifyInstance, { node }: ClusterBackend): void {
  app.get('/skein/operations', async (_request, reply) => {
    const control = node.control();
    const context = callContext(reply);
    return (await control.listOperations(context).catch(nameOldLeader(WHAT, control, context))).map(
      writeOperation,
    );
  });

  app.get('/skein/operations/:id', async (request, reply) => {
    const control = node.control();
    const context = callContext(reply);
    return control
      .getOperation({ ref: parameter(request, 'id'), after: new Query(request).string('after') }, context)
      .then(writeOperation, nameOldLeader(WHAT, control, context));
  });

  app.post('/skein/operations/:id/cancel', async (request, reply) => {
    const control = node.control();
    const context = callContext(reply);
    await control
      .cancelOperation({ ref: parameter(request, 'id'), author: authorName(request.raw) }, context)
      .catch(nameOldLeader(WHAT, control, context));
    return reply.code(204).send();
  });
}

export function writeOperation(view: OperationView): OperationJson {
  return {
    ID: view.id,
    Kind: view.kind,
    Subject: view.subject,
    Claims: view.claims,
    Author: view.author,
    CreatedAt: new Date(view.meta.createdAt).toISOString(),
    UpdatedAt: new Date(view.meta.updatedAt).toISOString(),
    State: view.state,
    Phase: view.phase,
    Attempts: view.round,
    WaitsFor: view.waitsFor,
    CancelledBy: view.cancelledBy,
    Error: view.error,
    Notes: view.notes,
    Parts: view.parts.map(({ name, state, text }) => ({ Name: name, State: state, Text: text })),
    Revision: view.revision,
  };
}
