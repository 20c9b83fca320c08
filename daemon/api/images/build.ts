// /build: images of Dockerfiles, as docker's classic builder and docker-compose ask for them.
import { pipeline } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import type { BuildEvent, BuildRequest } from '../../../worker/build/api.ts';
import type { Builder } from '../../../worker/build/builder.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import { notImplemented } from '../errors.ts';
import { buildStepTest } from './image_filter.ts';
import { isGiven, readBuild, writeBuildEvent } from './json/build.ts';
import { callContext, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { answerUpgrade } from '../streams/hijack.ts';
import { answerWithProgress } from '../streams/progress.ts';
import { withUpload } from '../streams/upload.ts';
import { filterContext } from './images.ts';

export interface BuildBackend {
  readonly builder: Builder;
  readonly images: ImageStore;
}

const NO_CACHE_FROM =
  '[Warning] --cache-from was not used: the cache has the steps that this node has built\n';

export function buildRoutes(
  app: FastifyInstance,
  { builder, images }: BuildBackend,
  { log, upgrades }: RouteTools,
): void {
  app.post('/build/prune', async (request) => {
    const query = new Query(request);
    const kept = ['keep-storage', 'reserved-space', 'max-used-space', 'min-free-space'].find(
      (name) => !['', '0'].includes(query.string(name)),
    );
    if (kept !== undefined) {
      throw notImplemented(`${kept} of build prune`);
    }
    const filters = query.filters();
    const isChosen =
      Object.keys(filters).length === 0 ? undefined : buildStepTest(filters, filterContext(images));
    const { deleted, reclaimedBytes } = await builder.prune(isChosen);
    return { CachesDeleted: deleted, SpaceReclaimed: reclaimedBytes };
  });

  app.post('/build', (request, reply) => {
    const query = new Query(request);
    const options = readBuild(query, request.headers);
    const { signal } = callContext(reply);
    const build = (context: BuildRequest['context']) =>
      answerWithProgress(reply, log, async (send) => {
        let warning = isGiven(query, 'cachefrom') ? NO_CACHE_FROM : '';
        const tell = (event: BuildEvent): void => {
          // With the first output, because an answer must not begin before the upload has ended.
          const line = writeBuildEvent(
            event.kind === 'output' ? { ...event, text: warning + event.text } : event,
            query,
          );
          warning = '';
          if (line !== undefined) {
            send(line);
          }
        };
        const image = await builder.build({ ...options, context }, tell, signal);
        send({ aux: { ID: image.id } });
        if (query.boolean('q')) {
          send({ stream: `${image.id}\n` });
        }
      });
    return query.string('remote') === '' ? withUpload(request, build) : build(query.string('remote'));
  });

  upgrades.add('POST', '/skein/build/agents/:id', (upgrade) => {
    const step = builder.agents.take(upgrade.id);
    const { connection } = answerUpgrade(upgrade)('application/octet-stream');
    // The step hears of a failure by the end of its connection.
    pipeline(step, connection, step, () => connection.destroy());
  });
}
