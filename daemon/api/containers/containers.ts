// /containers: plain containers of this node. Attaching is in attach.ts, since it leaves HTTP.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import type { Random } from '../../../shared/random.ts';
import type { WaitCondition } from '../../../worker/plain_container/api.ts';
import type { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import type { ExecSessions } from '../../../worker/runtime/exec/exec_sessions.ts';
import type { Outlets } from '../../../worker/runtime/outlets.ts';
import { signalNumber } from '../../../worker/runtime/spec/signals.ts';
import type { UserNetworks } from '../../../worker/user_network/user_networks.ts';
import type { StopWish } from '../../../worker/plain_container/ending.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import { imageNotFound } from '../../../worker/image/errors.ts';
import { isFor, platformWarnings } from '../../../worker/image/platform.ts';
import type { TaskContainer } from '../../workload/task_containers.ts';
import type { HostFacts } from '../backend.ts';
import { taskFields } from '../swarm/task_fields.ts';
import { type ContainerSource, findContainer, findPlainContainer } from './find_container.ts';
import { containerSize, type ImageUsageSource } from './container_size.ts';
import { readContainerConfig } from './json/container_config.ts';
import { withNetworkNames } from './json/container_network.ts';
import { createWarnings } from './json/container_unserved.ts';
import { writeContainer } from './json/container_view.ts';
import { randomName } from './random_name.ts';
import type { LivingContainers } from '../../../worker/runtime/living_containers.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';
import { checkTwins } from '../volumes/empty_twins.ts';
import { refuseMissingVolume } from '../volumes/missing_volume.ts';
import type { VolumeBackend } from '../volumes/volumes.ts';
import { containerLog } from './container_log.ts';

const NAME_ATTEMPTS = 20;
/** Programs that use Docker's Go library without naming themselves. */
const GO_LIBRARY = /^(Go-http-client|moby-client)\//;
const CONDITIONS: readonly WaitCondition[] = ['not-running', 'next-exit', 'removed'];

export interface ContainerBackend extends VolumeBackend, ContainerSource, ImageUsageSource {
  readonly userNetworks: UserNetworks;
  readonly images: ImageStore;
  readonly execs: ExecSessions;
  readonly living: LivingContainers;
  readonly outlets: Pick<Outlets, 'jsonLogPath'>;
  host(): HostFacts;
}

export function containerRoutes(
  app: FastifyInstance,
  backend: ContainerBackend,
  { log, random }: RouteTools,
): void {
  const { containers, images } = backend;
  const shown = (request: FastifyRequest): PlainContainer | TaskContainer =>
    findContainer(backend, parameter(request, 'id'));
  const found = (request: FastifyRequest): PlainContainer =>
    findPlainContainer(backend, parameter(request, 'id'));

  app.post('/containers/create', async (request, reply) => {
    const query = new Query(request);
    const json = body(request, 'ContainerConfig');
    const { kept: asked, warnings: dropped } = backend.living.supported(
      readContainerConfig(json, backend.host().logDriver),
    );
    const nameOf = (target: string) => backend.userNetworks.find(target)?.spec.name;
    const config = { ...asked, networking: withNetworkNames(asked.networking, nameOf) };
    const platform = query.string('platform');
    refusePlatform(backend, config.spec.image, platform);
    const name = query.string('name').replace(/^\//, '') || freeName(backend, random);
    const twins = await checkTwins(backend, config.spec.mounts, callContext(reply).signal);
    const container = await containers.create(config, name).catch(refuseMissingVolume);
    const image = platform === '' ? images.find(config.spec.image) : undefined;
    const warnings = [
      ...dropped,
      ...twins,
      ...createWarnings(json.section('HostConfig'), config),
      ...(image === undefined ? [] : platformWarnings(image)),
    ];
    return reply.code(201).send({ Id: container.id, Warnings: warnings });
  });

  app.get('/containers/:id/json', async (request, reply) => {
    await awaitStart(backend, request);
    const view = shown(request).view();
    const { securityOptions, cgroupVersion, runtime } = backend.host();
    const image = images.find(view.record.imageId);
    const execs = backend.execs.of(view.taskId ?? view.record.id).filter(({ state }) => state !== 'exited');
    const reference = parameter(request, 'id');
    const logPath = view.logPath && (await backend.outlets.jsonLogPath(view.record.id));
    return {
      ...(view.taskId?.startsWith(reference) === true && (await taskFields(backend, reference, reply))),
      ...writeContainer(view, image?.config, {
        appArmor: securityOptions.includes('name=apparmor'),
        runtime,
        ownCgroups: cgroupVersion === '2',
        subnetsOf: (networkId) =>
          (backend.userNetworks.get(networkId) ?? backend.userNetworks.find(networkId))?.subnets ?? [],
      }),
      ...(logPath !== undefined && { LogPath: logPath }),
      ...(execs.length > 0 && { ExecIDs: execs.map(({ id }) => id) }),
      ...(new Query(request).boolean('size') &&
        (await containerSize(backend, view, await backend.imageUsage()))),
    };
  });

  app.get('/containers/:id/logs', async (request, reply) =>
    containerLog(shown(request), new Query(request), { reply, log, context: callContext(reply) }),
  );

  app.post('/containers/:id/start', async (request, reply) => {
    const started = await shown(request).start();
    return reply.code(started ? 204 : 304).send();
  });

  app.post('/containers/:id/stop', async (request, reply) => {
    const stopped = await shown(request).stop(stopWish(new Query(request)));
    return reply.code(stopped ? 204 : 304).send();
  });

  app.post('/containers/:id/restart', async (request, reply) => {
    await found(request).restart(stopWish(new Query(request)));
    return reply.code(204).send();
  });

  app.post('/containers/:id/kill', async (request, reply) => {
    const container = shown(request);
    try {
      await container.kill(new Query(request).string('signal') || 'KILL');
    } catch (error) {
      throw error instanceof SkeinError && error.code === 'container-not-running'
        ? new SkeinError(
            'conflict',
            error.code,
            `cannot kill container: ${parameter(request, 'id')}: ${error.message}`,
          )
        : error;
    }
    return reply.code(204).send();
  });

  app.post('/containers/:id/wait', async (request, reply) => {
    const text = new Query(request).string('condition') || 'not-running';
    const condition = CONDITIONS.find((one) => one === text);
    if (condition === undefined) {
      throw new SkeinError('invalid', 'bad-condition', `invalid condition: "${text}"`);
    }
    const ended = shown(request).wait(condition, callContext(reply).signal);
    // docker starts the container only once it has this answer's headers.
    return sendStream(reply, 'application/json', waitAnswer(ended), log);
  });

  app.post('/containers/:id/resize', async (request, reply) => {
    const query = new Query(request);
    const [height, width] = [Number(query.string('h')), Number(query.string('w'))];
    if (!isCharacters(height) || !isCharacters(width)) {
      throw new SkeinError('invalid', 'bad-size', 'the size of a terminal takes h and w, in characters');
    }
    shown(request).resize({ height, width });
    return reply.code(200).send();
  });

  app.post('/containers/:id/rename', async (request, reply) => {
    const name = new Query(request).string('name').replace(/^\//, '');
    await containers.rename(found(request), name);
    return reply.code(204).send();
  });

  app.delete('/containers/:id', async (request, reply) => {
    const query = new Query(request);
    const container = shown(request);
    if (query.boolean('link')) {
      // Docker's answer for a name that is no link.
      const message = 'Conflict, cannot remove the default link name of the container';
      throw new SkeinError('internal', 'no-such-link', message);
    }
    await container.remove({ force: query.boolean('force'), volumes: query.boolean('v') });
    return reply.code(204).send();
  });

  // `docker rm --link CONTAINER/ALIAS`
  app.delete('/containers/:id/:alias', async (request, reply) => {
    if (!new Query(request).boolean('link')) {
      throw new SkeinError(
        'invalid',
        'bad-name',
        'a name with a slash is that of a link: remove it with rm --link',
      );
    }
    await found(request).unlink(parameter(request, 'alias'));
    return reply.code(204).send();
  });
}

async function* waitAnswer(ended: Promise<{ readonly exitCode: number }>): AsyncGenerator<string> {
  const { exitCode } = await ended;
  yield `${JSON.stringify({ StatusCode: exitCode })}\n`;
}

function freeName({ containers }: ContainerBackend, random: Random): string {
  for (let attempt = 0; attempt < NAME_ATTEMPTS; attempt += 1) {
    const name = randomName(random, attempt);
    if (containers.isFree(name)) {
      return name;
    }
  }
  throw new SkeinError(
    'exhausted',
    'no-free-name',
    'no free name was found for the container: give it one (--name)',
  );
}

function refusePlatform({ images }: ContainerBackend, reference: string, platform: string): void {
  const image = images.find(reference);
  if (platform !== '' && image !== undefined && !isFor(image, platform)) {
    throw imageNotFound(`${reference} for platform ${platform}`);
  }
}

/** @throws SkeinError `bad-time` */
function stopWish(query: Query): StopWish {
  const [time, stopSignal] = [query.string('t'), query.string('signal')];
  const graceSeconds = Number(time);
  // A wrong signal must fail before the container counts as stopped.
  signalNumber(stopSignal || 'TERM');
  if (!Number.isSafeInteger(graceSeconds)) {
    throw new SkeinError('invalid', 'bad-time', `invalid time '${time}': it takes whole seconds`);
  }
  return { ...(time !== '' && { graceSeconds }), ...(stopSignal !== '' && { stopSignal }) };
}

function isCharacters(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= 0xffff;
}

/**
 * cAdvisor inspects a container by its full id as soon as its cgroup exists. If it does not run then, cAdvisor never shows its
 * name and labels. dockerd answers only after a start. Other clients get their answer at once, because a task may wait long.
 */
async function awaitStart(backend: ContainerBackend, request: FastifyRequest): Promise<void> {
  if (GO_LIBRARY.test(request.headers['user-agent'] ?? '')) {
    const id = parameter(request, 'id');
    const container = findContainer(backend, id);
    const { record, taskId } = container.view();
    const isRunning = (): boolean =>
      taskId === undefined ? container.view().pid > 0 : backend.taskContainers.isRunning(taskId);
    if (record.id === id) {
      await backend.living.whileStarting(taskId ?? id, isRunning);
    }
  }
}
