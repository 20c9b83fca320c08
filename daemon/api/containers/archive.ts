// The files of containers: /containers/{id}/archive, changes and export.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import type { ContainerFiles, FileOwner } from '../../../worker/container_files/container_files.ts';
import type { FileChange } from '../../../worker/container_files/file_request.ts';
import { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import { clientName } from '../client_name.ts';
import { type ContainerSource, findContainer } from './find_container.ts';
import { writePathStat } from './json/path_stat.ts';
import { callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';
import { withUpload } from '../streams/upload.ts';

const STAT_HEADER = 'X-Docker-Container-Path-Stat';
const KINDS: Readonly<Record<FileChange['kind'], number>> = { modified: 0, added: 1, deleted: 2 };

export interface ArchiveBackend extends ContainerSource {
  readonly files: ContainerFiles;
}

export function archiveRoutes(app: FastifyInstance, backend: ArchiveBackend, { log }: RouteTools): void {
  const { files } = backend;
  const found = (request: FastifyRequest): FileOwner => fileOwner(backend, parameter(request, 'id'));
  /** Finds the container, and logs who copies which of its files. */
  const copied = (request: FastifyRequest, path: string, direction: 'into' | 'out of'): FileOwner => {
    const owner = found(request);
    const container = owner.view.record.name;
    log.info(
      { client: clientName(request.raw), container, path },
      `a client copies files ${direction} a container`,
    );
    return owner;
  };

  app.head('/containers/:id/archive', async (request, reply) => {
    const stat = await files.stat(found(request), pathOf(request), callContext(reply).signal);
    return reply.code(200).header(STAT_HEADER, writePathStat(stat)).send();
  });

  app.get('/containers/:id/archive', async (request, reply) => {
    const { signal } = callContext(reply);
    const path = pathOf(request);
    const { stat, archive } = await files.read(copied(request, path, 'out of'), path, signal);
    reply.header(STAT_HEADER, writePathStat(stat));
    return sendStream(reply, 'application/x-tar', archive, log);
  });

  app.put('/containers/:id/archive', (request, reply) =>
    withUpload(request, async (archive) => {
      const query = new Query(request);
      const options = {
        keepsKinds: query.boolean('noOverwriteDirNonDir'),
        toUser: query.boolean('copyUIDGID'),
      };
      const path = pathOf(request);
      await files.write(copied(request, path, 'into'), path, archive, options, callContext(reply).signal);
      return reply.code(200).send();
    }),
  );

  app.get('/containers/:id/changes', async (request, reply) => {
    const changes = await files.changes(found(request), callContext(reply).signal);
    return sendStream(reply, 'application/json', jsonOf(changes), log);
  });

  app.get('/containers/:id/export', async (request, reply) => {
    const archive = await files.export(copied(request, '/', 'out of'), callContext(reply).signal);
    return sendStream(reply, 'application/octet-stream', archive, log);
  });
}

/** @throws SkeinError `no-such-container`, `ambiguous-container` */
export function fileOwner(source: ContainerSource, reference: string): FileOwner {
  const container = findContainer(source, reference);
  return {
    reference,
    view: container.view(),
    ...(container instanceof PlainContainer && { plain: container }),
  };
}

/** The parameter `path`, with one character for each byte: names of files need not be UTF-8. */
function pathOf({ raw }: FastifyRequest): string {
  const url = raw.url ?? '';
  const [, text = ''] =
    /^path=(.*)$/s.exec(
      url
        .slice(url.indexOf('?') + 1)
        .split('&')
        .find((pair) => pair.startsWith('path=')) ?? '',
    ) ?? [];
  const path = text
    .replaceAll('+', ' ')
    .replace(/%([0-9a-f]{2})/gi, (_whole, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
  if (path === '') {
    throw new SkeinError('invalid', 'no-path', "bad parameter: 'path' cannot be empty");
  }
  if (path.includes('\0')) {
    throw new SkeinError('invalid', 'bad-path', "bad parameter: 'path' cannot have a zero byte");
  }
  return path;
}

/** Docker answers null when nothing changed. */
async function* jsonOf(changes: AsyncIterable<FileChange>): AsyncGenerator<string> {
  let isFirst = true;
  for await (const { path, kind } of changes) {
    yield `${isFirst ? '[' : ','}${JSON.stringify({ Path: path, Kind: KINDS[kind] })}`;
    isFirst = false;
  }
  yield isFirst ? 'null\n' : ']\n';
}
