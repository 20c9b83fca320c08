// Calls of skein that list, change and promote mirrors.
import type { FastifyInstance } from 'fastify';
import type {
  MirrorAnswerJson,
  MirrorFactsJson,
  MirrorJson,
  MirrorListJson,
} from '../../../shared/api/mirrors.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import { MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import type { ListedMirror, MirrorAnswer, MirrorFacts } from '../../../shared/protocol/mirrors.ts';
import { shellWord } from '../../../shared/text.ts';
import { badVolume } from '../../../worker/volume/errors.ts';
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

/** The leader reads the label only from the mounts of services, so on a new volume it would promise what nobody keeps. */
export function refuseMirrorLabel(name: string, labels: Labels): void {
  if (MIRROR_LABEL in labels) {
    throw badVolume(
      `the label ${MIRROR_LABEL} works only in a stack file or in the mount of a service. Create the volume without it. Once a service uses it, run \`skein volume mirror --size 20g ${shellWord(name)}\``,
    );
  }
}

export function writeMirrorFacts(facts: MirrorFacts): MirrorFactsJson {
  return {
    ID: facts.id,
    State: facts.state,
    SizeBytes: facts.sizeBytes,
    LeftBytes: facts.leftBytes,
    IsLabelled: facts.isLabelled,
    ...(facts.behindSince !== undefined && { BehindSince: new Date(facts.behindSince).toISOString() }),
  };
}

function writeMirror(mirror: ListedMirror): MirrorJson {
  return {
    ...writeMirrorFacts(mirror),
    Names: mirror.names,
    Port: mirror.port,
    HomeID: mirror.homeId,
    Home: mirror.home,
    MirrorID: mirror.mirrorId,
    Mirror: mirror.mirror,
    IsServing: mirror.isServing,
    Risk: mirror.risk?.text ?? '',
  };
}

function writeAnswer({ operationId, notes }: MirrorAnswer): MirrorAnswerJson {
  return { OperationID: operationId, Notes: notes };
}
