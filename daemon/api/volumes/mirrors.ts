// Calls of skein that list, change and promote mirrors.
import type { FastifyInstance } from 'fastify';
import type { MirrorAnswerJson, MirrorJson, MirrorListJson } from '../../../shared/api/mirrors.ts';
import type { ListedMirror, MirrorAnswer } from '../../../shared/protocol/mirrors.ts';
import type { ClusterBackend } from '../backend.ts';
import { authorName } from '../client_name.ts';
import { body, callContext, Query } from '../request.ts';
import { nameOldLeader } from '../swarm/advice.ts';

const WHAT = 'mirroring a volume';

export function mirrorRoutes(app: FastifyInstance, { node }: ClusterBackend): void {
  app.get('/skein/mirrors', async (_request, reply): Promise<MirrorListJson> => {
    const [control, context] = [node.control(), callContext(reply)];
    const mirrors = await control.listMirrors(context).catch(nameOldLeader(WHAT, control, context));
    return { Mirrors: mirrors.map(writeMirror) };
  });

  app.post('/skein/mirrors', async (request, reply) => {
    const [control, context, asked] = [node.control(), callContext(reply), body(request, 'Mirror')];
    const change = {
      name: asked.string('Name'),
      from: asked.string('From'),
      sizeBytes: asked.unsigned('SizeBytes'),
      node: asked.string('Node'),
      isEnd: asked.boolean('Off'),
      isForced: asked.boolean('Force'),
      author: authorName(request.raw),
    };
    return control.changeMirror(change, context).then(writeAnswer, nameOldLeader(WHAT, control, context));
  });

  app.post('/skein/mirrors/promote', async (request, reply) => {
    const [control, context, asked] = [node.control(), callContext(reply), body(request, 'Promotion')];
    const dryRun = new Query(request).boolean('dryRun');
    return control
      .promoteMirror({ name: asked.string('Name'), node: asked.string('Node'), dryRun }, context)
      .then(writeAnswer, nameOldLeader(WHAT, control, context));
  });
}

export function writeMirror(mirror: ListedMirror): MirrorJson {
  return {
    ID: mirror.id,
    Names: mirror.names,
    SizeBytes: mirror.sizeBytes,
    Port: mirror.port,
    State: mirror.state,
    HomeID: mirror.homeId,
    Home: mirror.home,
    MirrorID: mirror.mirrorId,
    Mirror: mirror.mirror,
    IsServing: mirror.isServing,
    LeftBytes: mirror.leftBytes,
    ...(mirror.behindSince !== undefined && { BehindSince: new Date(mirror.behindSince).toISOString() }),
    Risk: mirror.risk,
  };
}

function writeAnswer({ operationId, notes }: MirrorAnswer): MirrorAnswerJson {
  return { OperationID: operationId, Notes: notes };
}
