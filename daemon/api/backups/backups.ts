// /skein/backups: backups by restic. A manager forwards these calls to the leader's daemon, which asks the nodes at
// /skein/backups/node. Passwords come in bodies, and no answer has them.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { DUMP_SOURCE_HEADER, EARLIER_DUMP_HEADER } from '../../../shared/api/backups.ts';
import { readableMessage, SkeinError } from '../../../shared/errors.ts';
import type { Fields } from '../../../shared/json_fields.ts';
import { backupFailed } from '../../../worker/backup/errors.ts';
import type { RestoreWork } from '../../../worker/backup/unpack.ts';
import type { Backups } from '../../backup/backups.ts';
import type { ClusterBackend } from '../backend.ts';
import { type Followed, followNode } from '../remote/follow_node.ts';
import { body, callContext, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { answerWithProgress } from '../streams/progress.ts';
import { sendStream } from '../streams/streaming.ts';
import {
  readBackupIds,
  readClusterRestore,
  readFetch,
  readMoment,
  readSaveOrder,
  readSetRequest,
  readTarget,
  readWish,
} from './json.ts';

export interface BackupBackend extends ClusterBackend {
  readonly backups: () => Backups;
}

type Handler = (fields: Fields, followed: Followed, request: FastifyRequest) => Promise<unknown>;

export function resticRoutes(
  app: FastifyInstance,
  { node, backups }: BackupBackend,
  { log }: RouteTools,
): void {
  const here = (handler: Handler) => (request: FastifyRequest, reply: FastifyReply) =>
    answerWithProgress(reply, log, async (tell) => {
      const { signal } = callContext(reply);
      const result = await handler(body(request, 'Backup'), { signal, tell }, request).catch(nameFailure);
      tell({ Result: result ?? {} });
    });

  const atLeader = (handler: Handler) =>
    here(async (fields, followed, request) => {
      const { leader, leaderNodeId } = await node.managerState();
      if (leader) {
        return handler(fields, followed, request);
      }
      if (leaderNodeId === '' || new Query(request).boolean('forwarded')) {
        throw new SkeinError(
          'unavailable',
          'no-leader',
          'the managers have no leader at the moment: try again',
        );
      }
      return followNode(
        node.openChannel(leaderNodeId),
        `${request.routeOptions.url}?forwarded=1`,
        request.body,
        followed,
      );
    });

  app.get('/skein/backups', (_request, reply) => backups().status(callContext(reply).signal));
  app.post(
    '/skein/backups/set',
    atLeader(async (fields, followed) => {
      await backups().set(readSetRequest(fields), followed);
      return (await backups().status(followed.signal)).Cluster;
    }),
  );
  app.post(
    '/skein/backups/forget',
    atLeader((fields, followed) => backups().forget(readBackupIds(fields), followed)),
  );
  app.post(
    '/skein/backups/off',
    atLeader((_fields, followed) => backups().change('off', followed)),
  );
  app.post(
    '/skein/backups/resume',
    atLeader((_fields, followed) => backups().change('resume', followed)),
  );
  app.post(
    '/skein/backups/now',
    atLeader((_fields, followed) => backups().make(followed)),
  );
  app.post(
    '/skein/backups/list',
    atLeader((_fields, followed) => backups().list(followed)),
  );
  app.post(
    '/skein/backups/restore',
    atLeader((fields, followed) => backups().restoreData(readWish(fields), readMoment(fields), followed)),
  );
  app.post('/skein/backups/dump', async (request, reply) => {
    const fields = body(request, 'Backup');
    const { source, earlier, bytes } = await backups()
      .dump(readWish(fields), readMoment(fields), callContext(reply).signal)
      .catch(nameFailure);
    if (earlier !== undefined) {
      reply.header(EARLIER_DUMP_HEADER, earlier);
    }
    return sendStream(reply.header(DUMP_SOURCE_HEADER, source), 'application/octet-stream', bytes, log);
  });
  app.post(
    '/skein/backups/restore-cluster',
    here((fields, followed) => backups().restoreCluster(readClusterRestore(fields), followed)),
  );
  app.post(
    '/skein/backups/node/save',
    here((fields, followed) => backups().here.save(readSaveOrder(fields), workOf(followed))),
  );
  app.post(
    '/skein/backups/node/unnamed',
    here(async () => ({ Volumes: await backups().here.unnamed() })),
  );
  app.post(
    '/skein/backups/node/unlock',
    here((fields, { signal }) => backups().here.open(readTarget(fields)).unlock(signal)),
  );
  app.post(
    '/skein/backups/node/restore',
    here(async (fields, followed) => ({
      Aside: await backups().here.restore(
        readTarget(fields),
        fields.objects('Fetches').map(readFetch),
        workOf(followed),
      ),
    })),
  );
}

function workOf({ signal, tell }: Followed): RestoreWork {
  return { signal, onProgress: (Progress) => tell({ Progress }), onNote: (Note) => tell({ Note }) };
}

/** A missing folder or a full disk is no defect of skein, so the person gets the system's words. */
function nameFailure(error: unknown): never {
  throw error instanceof Error && 'syscall' in error ? backupFailed(readableMessage(error)) : error;
}
