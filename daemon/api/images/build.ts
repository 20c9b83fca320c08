// Images of Dockerfiles: /build for the classic builder's clients, and /grpc and /session for those of BuildKit.
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { pipe } from '../../../shared/async/pipe.ts';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { once } from '../../../shared/once.ts';
import type { BuildEvent, BuildRequest } from '../../../worker/build/api.ts';
import type { Builder } from '../../../worker/build/builder.ts';
import { limitedCallerOf } from '../access/caller.ts';
import { ControlServer } from '../buildkit/control_server.ts';
import { Meetings } from '../buildkit/meetings.ts';
import { type BuildKitDependencies, NO_CACHE_FROM } from '../buildkit/open_build.ts';
import { TracedBuilds } from '../buildkit/traced_builds.ts';
import type { ImageUsageSource } from '../containers/container_size.ts';
import { notImplemented } from '../errors.ts';
import { buildStepTest } from './image_filter.ts';
import { isGiven, readBuild, writeBuildEvent } from './json/build.ts';
import { callContext, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { answerUpgrade, takeUpgraded } from '../streams/hijack.ts';
import { answerWithProgress } from '../streams/progress.ts';
import { withUpload } from '../streams/upload.ts';
import { type BuildService, fencedBuilder } from './fenced_builder.ts';
import type { ImageRightsBackend } from './image_rights.ts';
import { filterContext } from './images.ts';

export interface BuildBackend extends ImageUsageSource, ImageRightsBackend {
  readonly builder: Builder;
}

const BUILDKIT = '2';

export function buildRoutes(
  app: FastifyInstance,
  backend: BuildBackend,
  { log, random, recorder, upgrades }: RouteTools,
): void {
  const { builder, images } = backend;
  const servicesOf = buildServices(backend, { log, random });

  upgrades.add('POST', '/grpc', (upgrade) => {
    const { connection } = takeUpgraded(upgrade);
    switchToHttp2(connection);
    const onError = (error: unknown) => recorder.noteRefusal(upgrade.request, '/grpc', error);
    servicesOf(upgrade.request).control().serve(connection, onError);
  });

  upgrades.add('POST', '/session', (upgrade) => {
    const link = takeUpgraded(upgrade);
    servicesOf(upgrade.request).control().openSession(link, upgrade.request.headers);
    switchToHttp2(link.connection.pause());
  });

  for (const path of ['/grpc', '/session']) {
    app.post(path, () => {
      throw new SkeinError('invalid', 'no-upgrade', `POST ${path} needs the header Upgrade: h2c`);
    });
  }

  app.post('/build/cancel', (request, reply) => {
    servicesOf(request.raw).traced.cancel(new Query(request).string('id'));
    return reply.send();
  });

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
    const { deleted, reclaimedBytes } = await servicesOf(request.raw).builder.prune(
      isChosen && ((_id, step) => step !== undefined && isChosen(step)),
    );
    return { CachesDeleted: deleted, SpaceReclaimed: reclaimedBytes };
  });

  app.post('/build', (request, reply) => {
    const query = new Query(request);
    if (query.string('version') === BUILDKIT) {
      return servicesOf(request.raw).traced.answer(request, reply);
    }
    if (isGiven(query, 'outputs')) {
      throw notImplemented('outputs of the classic builder: add version=2');
    }
    const options = readBuild(query, request.headers);
    const { signal } = callContext(reply);
    const build = (context: BuildRequest['context']) =>
      answerWithProgress(reply, log, async (send) => {
        let warning = isGiven(query, 'cachefrom') ? `[Warning] ${NO_CACHE_FROM}\n` : '';
        const tell = (event: BuildEvent): void => {
          // With the first output, because an answer must not begin before the upload has ended.
          const line = writeBuildEvent(
            event.kind === 'output' ? { ...event, text: warning + event.text } : event,
            query,
          );
          warning = event.kind === 'output' ? '' : warning;
          if (line !== undefined) {
            send(line);
          }
        };
        const image = await servicesOf(request.raw).builder.build({ ...options, context }, tell, signal);
        if (query.boolean('q')) {
          send({ stream: `${image.id}\n` });
        }
      });
    const address = query.string('remote');
    return address === ''
      ? withUpload(request, (archive) => build({ kind: 'archive', archive }))
      : build({ kind: 'address', address });
  });

  upgrades.add('POST', '/skein/build/agents/:id', (upgrade) => {
    const step = builder.agents.take(upgrade.id);
    const { connection } = answerUpgrade(upgrade)('application/octet-stream');
    // The step hears of a failure by the end of its connection.
    const end = () => connection.destroy();
    pipe(step, connection, step).then(end, end);
  });
}

/** Each grant has its own, so that no client can join the session or the build of another. */
function buildServices(backend: BuildBackend, { log, random }: Pick<RouteTools, 'log' | 'random'>) {
  const around = (builder: BuildService) => {
    const dependencies: BuildKitDependencies = {
      clock: systemClock,
      random,
      builder,
      imageUsage: () => backend.imageUsage(),
      sessions: new Meetings(systemClock, 'session'),
    };
    const control = once(() => new ControlServer(dependencies));
    return { builder, control, traced: new TracedBuilds({ ...dependencies, log }) };
  };
  const open = around(backend.builder);
  const byGrant = new Map<Id, typeof open>();
  return (request: IncomingMessage): typeof open => {
    const grantId = limitedCallerOf(request)?.grant.id;
    if (grantId === undefined) {
      return open;
    }
    const living = new Set([...backend.accessBook.grants.values()].map(({ id }) => id));
    for (const removed of [...byGrant.keys()].filter((id) => !living.has(id))) {
      byGrant.delete(removed);
    }
    const services = byGrant.get(grantId) ?? around(fencedBuilder(backend, grantId));
    byGrant.set(grantId, services);
    return services;
  };
}

function switchToHttp2(socket: Duplex): void {
  // HTTP/2 knows no half-closed connection.
  socket.once('end', () => socket.destroy());
  socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n');
}
