// The Engine API as one fastify application: Docker's headers, versions and error bodies around the groups of routes.
// Routes translate, and the backend decides.
import fastify, {
  type FastifyError,
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
} from 'fastify';
import { ERROR_CODE_HEADER } from '../../shared/api/error_code.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { type Random, systemRandom } from '../../shared/random.ts';
import { identify } from './access/caller.ts';
import { Gate } from './access/gate.ts';
import { logChanges } from './audit/log_changes.ts';
import { Recorder } from './audit/recorder.ts';
import { httpStatus, nameFullDisk } from './errors.ts';
import { Forwarder } from './remote/forwarder.ts';
import { type Backend, ROUTE_GROUPS } from './routes.ts';
import { drain } from './streams/upload.ts';
import { Upgrades } from './upgrades.ts';
import { API_VERSION, stripVersion } from './version.ts';

export interface ApiDependencies {
  readonly backend: Backend;
  readonly log: Logger;
  /** For the names of containers and services without one. */
  readonly random?: Random;
}

/** The largest JSON body: a config of 1000 KiB in base64, with room to spare. Archives are streamed. */
const BODY_LIMIT_BYTES = 8 * 1024 * 1024;
/** The longest part of a path, in characters. Names and ids are shorter. */
const MAX_PARAM_LENGTH = 1024;

export interface AppOptions {
  readonly tls?: TlsMaterial;
  /** Whether clients may call this path, which has no version. Absent: they may call all. */
  readonly serves?: (path: string) => boolean;
  /** Whether calls about containers of other nodes go there. */
  readonly forwards?: boolean;
}

export interface TlsMaterial {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** The application without a listener. Tests call it through `inject`. */
export async function buildApi(
  dependencies: ApiDependencies,
  { tls, serves = () => true, forwards = false }: AppOptions = {},
): Promise<FastifyInstance> {
  const options = {
    bodyLimit: BODY_LIMIT_BYTES,
    routerOptions: { maxParamLength: MAX_PARAM_LENGTH, ignoreTrailingSlash: true },
    rewriteUrl: (request: { url?: string | undefined }) => rewrite(request.url ?? '/'),
    forceCloseConnections: true,
    exposeHeadRoutes: false,
    // Otherwise fastify loads ajv and a second compiler of schemas.
    schemaController: { compilersFactory: { buildValidator: refuseSchemas, buildSerializer: refuseSchemas } },
    // A URL that cannot be decoded never reaches a route or a hook.
    frameworkErrors: (error: FastifyError, _request: FastifyRequest, reply: FastifyReply) => {
      reply
        .code(400)
        .headers({ ...dockerHeaders(dependencies.backend.version), 'content-type': 'application/json' })
        .send(Buffer.from(JSON.stringify({ message: error.message })));
    },
  };
  const app: FastifyInstance =
    tls === undefined
      ? fastify(options)
      : fastify({ ...options, https: { ...tls, requestCert: true, rejectUnauthorized: true } });
  bodies(app);
  const { backend, log } = dependencies;
  const recorder = new Recorder({ backend }, app);
  app.addHook('onRequest', (request, reply, done) => {
    reply.headers(dockerHeaders(backend.version));
    identify(request.raw, backend.accessBook);
    done(serves(request.url) ? undefined : onlyContainers());
  });
  // docker compares the type as text: fastify's charset would make it print progress lines unread.
  app.addHook('onSend', async (_request, reply) => {
    if (reply.getHeader('content-type') === 'application/json; charset=utf-8') {
      reply.header('content-type', 'application/json');
    }
  });
  app.setErrorHandler((error: FastifyError | SkeinError, request, reply) =>
    sendError(nameFullDisk(error), request, reply, log),
  );
  app.setNotFoundHandler((request, reply) => notFound(request, reply));
  const gate = new Gate({ backend }, app);
  recorder.nameRemovals(app);
  const forwarder = forwards ? new Forwarder({ backend, log }, app) : undefined;
  const forward: Forwarder['forwardUpgrade'] | undefined =
    forwarder && ((upgrade) => forwarder.forwardUpgrade(upgrade));
  // After the forwarder, which logs the calls that it takes.
  logChanges(app, log);
  const tools = {
    log,
    random: dependencies.random ?? systemRandom,
    recorder,
    upgrades: new Upgrades(
      { app, log },
      {
        serves,
        follow: (upgrade, serve) => recorder.followUpgrade(upgrade, serve),
        admit: async (upgrade) => {
          identify(upgrade.request, backend.accessBook);
          return await gate.admitUpgrade(upgrade);
        },
        ...(forward !== undefined && { forward }),
      },
    ),
  };
  for (const routes of ROUTE_GROUPS) {
    routes(app, backend, tools);
  }
  await app.ready();
  return app;
}

function refuseSchemas(): never {
  throw new Error('routes have no schemas: they read their requests by `Fields` and `Query`');
}

function onlyContainers(): SkeinError {
  return new SkeinError('denied', 'only-containers', 'a manager reaches only containers of this node');
}

/** What every answer of the Engine API carries. */
function dockerHeaders(version: string): Record<string, string> {
  return {
    'api-version': API_VERSION,
    'docker-experimental': 'false',
    ostype: 'linux',
    server: `Docker/${version} (linux) skein`,
  };
}

const BAD_VERSION = '/_bad-version';

function rewrite(url: string): string {
  try {
    return stripVersion(url);
  } catch {
    return `${BAD_VERSION}${url}`;
  }
}

/** JSON whatever the type says, since Docker's clients are lax; archives as they stream in. */
function bodies(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser<string>(
    /^application\/(?:json|.*\+json)/,
    { parseAs: 'string' },
    (request, text, done) => {
      if (isArchive(request)) {
        done(null, undefined);
        return;
      }
      if (text.trim() === '') {
        done(null, undefined);
        return;
      }
      try {
        done(null, JSON.parse(text));
      } catch (error) {
        done(new SkeinError('invalid', 'malformed-json', `invalid JSON: ${errorMessage(error)}`));
      }
    },
  );
  app.addContentTypeParser('*', (_request, payload, done) => done(null, payload));
}

function isArchive(request: FastifyRequest): boolean {
  return /^\/(?:build(?:\?|$)|images\/(?:load|create)|containers\/[^/]+\/archive)/.test(request.url);
}

async function sendError(
  error: FastifyError | SkeinError,
  request: FastifyRequest,
  reply: FastifyReply,
  log: Logger,
): Promise<FastifyReply> {
  if (error instanceof SkeinError) {
    if (error.kind === 'internal') {
      log.error(
        { error: error.message, code: error.code, method: request.method, url: request.url },
        'a request failed',
      );
    }
    return reply
      .code(httpStatus(error))
      .header(ERROR_CODE_HEADER, error.code)
      .send({ message: error.message });
  }
  // fastify's own refusals (body too large, bad content length) carry a status; anything else is a defect.
  const status = error.statusCode ?? 500;
  if (status >= 500) {
    const { method, url } = request;
    if (reply.raw.destroyed) {
      log.info({ error: error.message, method, url }, 'a client left before its answer');
    } else {
      log.error({ error: error.stack ?? error.message, method, url }, 'a request failed');
    }
    return reply.code(500).send({ message: "internal error: see the daemon's log" });
  }
  // A client cut off while it sends its body would report a broken pipe instead of the reason.
  await drain(request.raw);
  const message =
    error.code === 'FST_ERR_CTP_BODY_TOO_LARGE'
      ? `the request body is larger than ${BODY_LIMIT_BYTES / 1024 / 1024} MiB`
      : error.message;
  return reply.code(status).send({ message });
}

/** Paths of the Engine API that skein does not serve say so by name; others do not exist. */
const ENGINE_PATHS =
  /^\/(?:containers|exec|volumes|plugins|build|commit|auth|session|grpc|system|networks|images|swarm|nodes|services|tasks|secrets|configs|distribution)(?:\/|\?|$)/;

/** For the first call of `docker plugin install`. */
const PLUGIN_ADVICE =
  "skein runs no managed plugins. Run a volume plugin's program on the host, with its socket in /run/docker/plugins";

function notFound(request: FastifyRequest, reply: FastifyReply): FastifyReply {
  if (request.url.startsWith(BAD_VERSION)) {
    try {
      stripVersion(request.url.slice(BAD_VERSION.length));
    } catch (error) {
      return reply.code(400).send({ message: errorMessage(error) });
    }
  }
  const path = request.url.replace(/\?.*$/, '');
  if (ENGINE_PATHS.test(request.url)) {
    // The words "not supported" let `docker inspect NAME` go on to the next kind of object.
    const advice = path === '/plugins/privileges' ? `: ${PLUGIN_ADVICE}` : '';
    const message = `not implemented: ${request.method} ${path} is not supported${advice}`;
    return reply.code(501).send({ message });
  }
  return reply.code(404).header(ERROR_CODE_HEADER, 'page-not-found').send({ message: 'page not found' });
}
