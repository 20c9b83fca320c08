// Calls of skein that begin, list and cancel moves of volumes.
import type { FastifyInstance } from 'fastify';
import { bytesPerSecond } from '../../../shared/model/volumes/data_move.ts';
import type { DataMoves } from '../../../shared/protocol/data.ts';
import type { ClusterBackend } from '../backend.ts';
import { authorName } from '../client_name.ts';
import { body, callContext, parameter } from '../request.ts';
import { nameOldLeader } from '../swarm/advice.ts';

/** The deadline stops the services whose data is still being copied, so it is far. */
const DEFAULT_DRAIN_MS = 86_400_000;
const WHAT = 'moving a volume';

export function dataMoveRoutes(app: FastifyInstance, { node }: ClusterBackend): void {
  app.post('/skein/volumes/moves', async (request, reply) => {
    const [control, context, asked] = [node.control(), callContext(reply), body(request, 'Move')];
    return control
      .moveData(
        {
          name: asked.string('Name'),
          from: asked.string('From'),
          to: asked.string('To'),
          author: authorName(request.raw),
        },
        context,
      )
      .then(writeMoves, nameOldLeader(WHAT, control, context));
  });

  app.post('/skein/nodes/:id/drain-data', async (request, reply) => {
    const [control, context] = [node.control(), callContext(reply)];
    const drainMs = Math.round(body(request, 'Drain').optionalDurationMs('Deadline') ?? DEFAULT_DRAIN_MS);
    return control
      .moveData(
        { name: '', from: parameter(request, 'id'), to: '', drainMs, author: authorName(request.raw) },
        context,
      )
      .then(writeMoves, nameOldLeader(WHAT, control, context));
  });

  app.get('/skein/volumes/moves', async (_request, reply) => {
    const [control, context] = [node.control(), callContext(reply)];
    return control.listDataMoves(context).then(writeMoves, nameOldLeader(WHAT, control, context));
  });

  app.delete('/skein/volumes/moves/:name', async (request, reply) => {
    const [control, context] = [node.control(), callContext(reply)];
    await control
      .cancelDataMove({ ref: parameter(request, 'name'), author: authorName(request.raw) }, context)
      .catch(nameOldLeader(WHAT, control, context));
    return reply.code(204).send();
  });
}

function writeMoves({ moves, notes }: DataMoves): object {
  return {
    Moves: moves.map(({ id, move, progress, starting, waitsFor }) => ({
      ID: id,
      Names: move.names,
      From: move.from.hostname,
      To: move.to.hostname,
      Phase: move.phase,
      Error: move.error,
      SetAside: move.setAside,
      Starting: starting,
      WaitsFor: waitsFor,
      Bytes: progress?.bytes ?? 0,
      TotalBytes: progress?.totalBytes ?? 0,
      BytesPerSecond: progress === undefined ? 0 : bytesPerSecond(progress),
    })),
    Notes: notes,
  };
}
