// /services and /tasks, without their logs.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Random } from '../../../shared/random.ts';
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { hasDomains, isProtected } from '../../../shared/model/networks/domains.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { requireStack } from '../access/refusals.ts';
import type { ClusterBackend } from '../backend.ts';
import type { Fields } from '../fields.ts';
import { readServiceSpec, writeService } from './json/service.ts';
import { networkTexts, tasksJson } from './json/task.ts';
import { randomName } from '../containers/random_name.ts';
import { parseRegistryAuth } from '../../../worker/image/registry_auth.ts';
import { registryAuthHeader } from '../images/registry_auth.ts';
import type { RouteTools } from '../route_group.ts';
import { body, callContext, parameter, Query, type RequestContext } from '../request.ts';
import { sendStream } from '../streams/streaming.ts';
import { isFromStackFile, withManagedReplicas } from './managed_replicas.ts';
import { taskSlices } from './task_list.ts';
import { type ImageRightsBackend, imageRights } from '../images/image_rights.ts';
import { specOfVersion } from '../../../shared/model/rollout.ts';
import { allServices } from './paged_lists.ts';

/** Random names that are tried for one service. There are ten thousand, so this many are hardly all taken. */
const NAME_ATTEMPTS = 5;

export type ServiceBackend = ImageRightsBackend;

export function serviceRoutes(
  app: FastifyInstance,
  backend: ServiceBackend,
  { log, random }: RouteTools,
): void {
  app.get('/services', async (request, reply) => {
    const query = new Query(request);
    const asked = { filters: query.filters(), status: query.boolean('status') };
    return await allServices(backend.node.control(), asked, callContext(reply), ({ service, status }) =>
      writeService(service, status),
    );
  });

  app.post('/services/create', async (request, reply) => {
    const context = callContext(reply);
    const pinned = await readCreation(request, backend, context);
    const { service, ...created } = await create(backend, pinned.spec, random, context);
    const warnings = [...pinned.warnings, ...created.warnings];
    return reply.code(201).send({ ID: service.id, ...(warnings.length > 0 && { Warnings: warnings }) });
  });

  app.get('/services/:id', async (request, reply) => {
    const insertDefaults = new Query(request).boolean('insertDefaults');
    const ref = parameter(request, 'id');
    return writeService(await backend.node.control().getService({ ref, insertDefaults }, callContext(reply)));
  });

  app.post('/services/:id/update', async (request, reply) => {
    const context = callContext(reply);
    const pinned = await readUpdate(request, backend, context);
    const updated = await backend.node.control().updateService(pinned.update, context);
    const warnings = [
      ...pinned.warnings,
      ...updated.warnings,
      ...openingWarnings(pinned.undone, updated.service.spec),
    ];
    return { Warnings: warnings.length > 0 ? warnings : null };
  });

  app.delete('/services/:id', async (request, reply) => {
    await backend.node.control().removeService({ ref: parameter(request, 'id') }, callContext(reply));
    return reply.code(200).send();
  });

  app.get('/tasks', async (request, reply) => {
    const context = callContext(reply);
    const query = new Query(request);
    const filters = query.filters();
    const slices = await taskSlices(backend.node.control(), filters, context, query.page());
    const writer = taskWriter(backend, context);
    const write: typeof writer = (tasks, before) =>
      writer('_up-to-date' in filters ? tasks.map(forProgress) : tasks, before);
    return Symbol.asyncIterator in slices
      ? sendStream(reply, 'application/json', jsonList(slices, write), log)
      : reply.type('application/json').send(`[${await write([...slices].flat())}]`);
  });

  app.get('/tasks/:id', async (request, reply) => {
    const context = callContext(reply);
    const task = await backend.node.control().getTask({ ref: parameter(request, 'id') }, context);
    return reply.type('application/json').send(String(await taskWriter(backend, context)([task])));
  });
}

/** Whoever rolls back has not typed that the site shall be open. @param undone undefined unless it is a rollback */
function openingWarnings(undone: ServiceSpec | undefined, spec: ServiceSpec): readonly string[] {
  return undone !== undefined && isProtected(undone) && hasDomains(spec) && !isProtected(spec)
    ? [
        `the earlier spec has no login and no allow list: the domains of ${spec.name} are now open to everybody`,
      ]
    : [];
}

interface SentSpec {
  readonly json: Fields;
  /** The client's credentials for the registry. */
  readonly auth: string | undefined;
}

interface SentUpdate extends SentSpec {
  readonly stored: Service;
  /** Docker's `registryAuthFrom`. */
  readonly authFrom: string;
  readonly resolvesImage: boolean;
  /** A rollback returns to the pin of an earlier spec. */
  readonly rollbackTo?: ServiceSpec | undefined;
}

export function readCreation(request: FastifyRequest, backend: ServiceBackend, context: CallContext) {
  return pinnedCreation(
    { json: body(request, 'ServiceSpec'), auth: registryAuthHeader(request) },
    backend,
    context,
  );
}

export async function pinnedCreation(
  { json, auth }: SentSpec,
  backend: ServiceBackend,
  context: CallContext,
) {
  const spec = withRegistryAuth(readServiceSpec(json), auth);
  await imageRights(backend, context)?.checkContainer(spec.task.container, undefined);
  return backend.clusterImages.pinner.pin(spec, context);
}

export async function pinnedUpdate(update: SentUpdate, backend: ServiceBackend, context: RequestContext) {
  const { signal, caller } = context;
  const { json, auth, stored, authFrom, resolvesImage, rollbackTo } = update;
  // The manager would refuse it too late: the stored login goes to the image's registry first.
  requireStack(caller, `service ${stored.spec.name}`, stackOf(stored.spec));
  const sent = rollbackTo ?? readServiceSpec(json);
  const spec = auth === undefined ? keepRegistryAuth(sent, stored, authFrom) : withRegistryAuth(sent, auth);
  if (rollbackTo === undefined) {
    await imageRights(backend, context)?.checkContainer(spec.task.container, stored.spec.task.container);
  }
  const asked = { stored: stored.spec, isAsked: resolvesImage, signal };
  const pinned =
    rollbackTo === undefined ? await backend.clusterImages.pinner.pin(spec, asked) : { spec, warnings: [] };
  return isFromStackFile(json) ? { ...pinned, spec: withManagedReplicas(pinned.spec, stored.spec) } : pinned;
}

export async function readUpdate(request: FastifyRequest, backend: ServiceBackend, context: CallContext) {
  const query = new Query(request);
  const ref = parameter(request, 'id');
  const rollback = query.string('rollback') || 'none';
  // A number is skein's own: a version of the service's history.
  const isNumber = /^\d+$/.test(rollback);
  if (rollback !== 'none' && rollback !== 'previous' && !isNumber) {
    throw new SkeinError('invalid', 'bad-rollback', `unrecognized rollback option ${rollback}`);
  }
  const control = backend.node.control();
  const version = query.version();
  const json = body(request, 'ServiceSpec');
  const given = readServiceSpec(json);
  const stored = await control.getService({ ref, insertDefaults: false }, context);
  const sent = isNumber ? specOfVersion(stored, Number(rollback)) : given;
  const asked = {
    json,
    auth: registryAuthHeader(request),
    stored,
    authFrom: query.string('registryAuthFrom'),
    // `resolveImage` is skein's own parameter.
    resolvesImage: query.boolean('resolveImage'),
    rollbackTo: rollback === 'none' ? undefined : sent,
  };
  const pinned = await pinnedUpdate(asked, backend, context);
  // `service update` of skein and of docker sends credentials, or says where they are. A deploy from a file may do so too.
  const namesAuth = query.string('registryAuthFrom') === 'spec' || registryAuthHeader(request) !== undefined;
  const isTyped = rollback === 'none' && namesAuth && !isFromStackFile(json);
  const update = {
    ref,
    version,
    spec: pinned.spec,
    rollback: rollback === 'previous' ? 'previous' : 'none',
    ...(isTyped && { isTyped }),
  } as const;
  return { update, warnings: pinned.warnings, undone: rollback === 'none' ? undefined : stored.spec };
}

/** A service without a name gets a random one, and another if that is taken. */
async function create(
  backend: ClusterBackend,
  spec: ServiceSpec,
  random: Random,
  context: CallContext,
): Promise<{ readonly service: Service; readonly warnings: readonly string[] }> {
  const control = backend.node.control();
  if (spec.name !== '') {
    return control.createService({ spec }, context);
  }
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await control.createService({ spec: { ...spec, name: randomName(random, attempt) } }, context);
    } catch (error) {
      const taken = error instanceof SkeinError && error.kind === 'already-exists';
      if (!taken || attempt + 1 >= NAME_ATTEMPTS) {
        throw error;
      }
    }
  }
}

/**
 * The progress display of the docker command asks with the private filter `_up-to-date`. It waits for ever unless the slots
 * of a job count from 0. Everywhere else they count from 1, because clients take slot 0 for a task of a global service.
 */
function forProgress(task: Task): Task {
  return task.jobIteration !== undefined && task.slot > 0 ? { ...task, slot: task.slot - 1 } : task;
}

/** The writer returns the JSON of the tasks, with commas between them. */
export function taskWriter(backend: ClusterBackend, context: RequestContext) {
  const grant = context.caller?.grant.spec;
  let byId: ReadonlyMap<string, string> | undefined;
  return async (tasks: readonly Task[], before?: string): Promise<Buffer> => {
    if (byId === undefined && tasks.some((task) => task.networks.length > 0)) {
      const networks = await backend.node.control().listNetworks({ filters: {} }, context);
      byId = networkTexts(networks, grant);
    }
    return tasksJson(tasks, byId ?? new Map(), before, grant);
  };
}

/** One JSON array from slices, none of which is empty. */
async function* jsonList(
  slices: AsyncIterable<readonly Task[]>,
  write: ReturnType<typeof taskWriter>,
): AsyncGenerator<string | Buffer> {
  let before = '';
  yield '[';
  for await (const slice of slices) {
    yield await write(slice, before);
    before = ',';
  }
  yield ']';
}

/** The nodes need the client's credentials to pull. */
function withRegistryAuth(spec: ServiceSpec, header: string | undefined): ServiceSpec {
  return header === undefined || parseRegistryAuth(header) === undefined ? spec : withAuth(spec, header);
}

function withAuth(spec: ServiceSpec, registryAuth: string): ServiceSpec {
  return { ...spec, task: { ...spec.task, container: { ...spec.task.container, registryAuth } } };
}

/** An update without credentials keeps those of the present spec, or of the one before it. */
function keepRegistryAuth(spec: ServiceSpec, service: Service, from: string): ServiceSpec {
  const source = from === 'previous-spec' ? service.previousSpec : service.spec;
  const kept = source?.task.container.registryAuth;
  return kept === undefined ? spec : withAuth(spec, kept);
}
