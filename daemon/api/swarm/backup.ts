// /skein/swarm/backup and /skein/swarm/restore: skein's own calls, below a prefix that Docker does not use. What
// passes here is sealed; the passphrase comes in a header or body and is written nowhere.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import type { ClusterBackend, RestoreRequest } from '../backend.ts';
import type { RouteTools } from '../route_group.ts';
import { body, callContext, Query } from '../request.ts';
import { sendStream } from '../streams/streaming.ts';
import { withUpload } from '../streams/upload.ts';

const PASSPHRASE_HEADER = 'x-skein-passphrase';
const UNLOCK_KEY_HEADER = 'x-skein-unlock-key';

export function backupRoutes(app: FastifyInstance, backend: ClusterBackend, { log }: RouteTools): void {
  app.post('/skein/swarm/backup', async (request, reply) => {
    const fields = body(request, 'BackupRequest');
    const wanted = {
      passphrase: fields.string('Passphrase'),
      useUnlockKey: fields.boolean('UseUnlockKey'),
    };
    const parts = backend.node.backup().create(wanted, callContext(reply))[Symbol.asyncIterator]();
    // The first part tells whether there will be a backup: a refusal must still be an answer with a status.
    const first = await parts.next();
    return sendStream(reply, 'application/octet-stream', dataOf(first, parts), log);
  });
  app.post('/skein/swarm/restore', (request, reply) => restore(backend, request, reply));
}

async function* dataOf(
  first: IteratorResult<{ readonly data: Uint8Array }>,
  rest: AsyncIterator<{ readonly data: Uint8Array }>,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    for (let part = first; part.done !== true; part = await rest.next()) {
      yield part.value.data;
    }
  } finally {
    await rest.return?.();
  }
}

function restore(
  backend: ClusterBackend,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  return withUpload(request, async (backup) => {
    const query = new Query(request);
    const nodeId = await backend.node.restore({
      listenAddr: query.string('listenAddr'),
      advertiseAddr: query.string('advertiseAddr'),
      dataPathAddr: query.string('dataPathAddr'),
      backup,
      secret: secretOf(request),
    });
    return reply.type('application/json').send(JSON.stringify(nodeId));
  });
}

/** Header values are base64, since a passphrase may hold any character. */
function secretOf(request: FastifyRequest): RestoreRequest['secret'] {
  const value = (name: string): string => {
    const header = request.headers[name];
    return typeof header === 'string' ? Buffer.from(header, 'base64').toString() : '';
  };
  const passphrase = value(PASSPHRASE_HEADER);
  const unlockKey = value(UNLOCK_KEY_HEADER);
  if ((passphrase === '') === (unlockKey === '')) {
    throw new SkeinError(
      'invalid',
      'restore-secret',
      `a restore needs either a passphrase (${PASSPHRASE_HEADER}) or an unlock key (${UNLOCK_KEY_HEADER}), in base64`,
    );
  }
  return passphrase === ''
    ? { kind: 'unlock-key', text: unlockKey }
    : { kind: 'passphrase', text: passphrase };
}
