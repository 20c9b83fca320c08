// /skein/backups: backups by restic. A manager forwards these calls to the leader's daemon, which asks the nodes at
// /skein/backups/node. Passwords come in bodies, and no answer has them.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AS_HEADER } from '../../../shared/api/access.ts';
import {
  DUMP_SOURCE_HEADER,
  EARLIER_DUMP_HEADER,
  VANISHED_DUMP_HEADER,
} from '../../../shared/api/backups.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { type Fields, fieldOf } from '../../../shared/json_fields.ts';
import type { BeginRequest } from '../../../shared/protocol/backup.ts';
import type { Backups } from '../../backup/backups.ts';
import { requireOwnData } from '../access/own_data.ts';
import { limitedCallerOf, peerOf } from '../access/caller.ts';
import { judgeIntent } from '../access/intents.ts';
import type { ClusterBackend } from '../backend.ts';
import { CLIENT_HEADER, authorName } from '../client_name.ts';
import { type Followed, followNode } from '../remote/follow_node.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';
import { readBackupIds, readClusterRestore, readMoment, readSetRequest, readWish } from './json.ts';
import { type Handler, nameFailure, withLines } from './lines.ts';
import { nodeStepRoutes } from './node_steps.ts';

export interface BackupBackend extends ClusterBackend {
  readonly backups: () => Backups;
}

export function resticRoutes(
  app: FastifyInstance,
  { node, backups }: BackupBackend,
  tools: RouteTools,
): void {
  const { log } = tools;
  const here = (handler: Handler) => withLines(log, handler);

  const askLeader = async (handler: Handler, sent: unknown, followed: Followed, request: FastifyRequest) => {
    const { leader, leaderNodeId } = await node.managerState();
    if (leader) {
      return handler(body(request, 'Backup'), followed, request);
    }
    if (leaderNodeId === '' || new Query(request).boolean('forwarded')) {
      throw new SkeinError(
        'unavailable',
        'no-leader',
        'the managers have no leader at the moment: try again',
      );
    }
    const path = `${request.routeOptions.url}?forwarded=1`;
    const grant = limitedCallerOf(request.raw)?.grant.spec.name;
    return followNode(node.openChannel(leaderNodeId), path, sent, followed, {
      [CLIENT_HEADER]: authorName(request.raw),
      ...(grant !== undefined && { [AS_HEADER]: grant }),
    });
  };

  const atLeader = (handler: Handler) =>
    here((_fields, followed, request) => askLeader(handler, request.body, followed, request));

  // The leader only begins the operation. This daemon follows it, so that the answer outlives an election.
  const operation = (wishOf: (fields: Fields) => BeginRequest['wish']) =>
    here(async (fields, followed, request) => {
      const author = authorName(request.raw);
      const begin = () => backups().begin({ wish: wishOf(fields), author }, followed, peerOf(request.raw));
      const result = await askLeader(begin, { ...Object(request.body), Detach: true }, followed, request);
      const id = fieldOf(result, 'Operation');
      return typeof id === 'string' && !fields.boolean('Detach') ? backups().follow(id, followed) : result;
    });

  app.get('/skein/backups/made/:id', async (request, reply) => {
    const id = parameter(request, 'id');
    const made = await backups().madeBy(id, callContext(reply).signal);
    if (made === undefined) {
      throw new SkeinError(
        'not-found',
        'no-backup-made',
        `operation ${id} has made no backup: see \`skein operation ls\``,
      );
    }
    return made;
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
    operation((fields) => ({ kind: 'forget', ids: readBackupIds(fields) })),
  );
  app.post(
    '/skein/backups/off',
    atLeader((_fields, followed) => backups().off(followed)),
  );
  app.post(
    '/skein/backups/resume',
    atLeader((fields, followed) => backups().resume(fields.boolean('Force'), followed)),
  );
  app.post(
    '/skein/backups/now',
    operation(() => ({ kind: 'backup', isScheduled: false })),
  );
  app.post(
    '/skein/backups/list',
    atLeader((_fields, followed) => backups().list(followed)),
  );
  app.post(
    '/skein/backups/restore',
    operation((fields) => ({ kind: 'restore', ...readWish(fields), ...readMoment(fields) })),
  );
  app.post('/skein/backups/dump', async (request, reply) => {
    const fields = body(request, 'Backup');
    const context = callContext(reply);
    const wish = readWish(fields);
    await requireOwnData(wish.names[0] ?? '', node.control(), context);
    await judgeIntent(node, reply, () => ({ volumes: readWish(fields).names }));
    const { source, earlier, vanished, bytes } = await backups()
      .dump(wish, readMoment(fields), context.signal)
      .catch(nameFailure);
    if (earlier !== undefined) {
      reply.header(EARLIER_DUMP_HEADER, earlier);
    }
    if (vanished !== undefined) {
      reply.header(VANISHED_DUMP_HEADER, vanished);
    }
    return sendStream(reply.header(DUMP_SOURCE_HEADER, source), 'application/octet-stream', bytes, log);
  });
  app.post(
    '/skein/backups/restore-cluster',
    here((fields, followed) => backups().restoreCluster(readClusterRestore(fields), followed)),
  );
  nodeStepRoutes(app, backups, tools);
}
