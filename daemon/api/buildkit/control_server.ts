// The gRPC server that buildx talks to. It has no listener, because its connections come from the Engine API.
import type { EventEmitter } from 'node:events';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import {
  type handleServerStreamingCall,
  type handleUnaryCall,
  type Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  status,
} from '@grpc/grpc-js';
import { endsWithin } from '../../../shared/async/time_limit.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import { readableMessage, SkeinError } from '../../../shared/errors.ts';
import { newId } from '../../../shared/ids.ts';
import {
  codecOf,
  DAEMON_METHODS,
  type MessageName,
  type Received,
  type Sent,
} from '../../../shared/wire/buildkit.ts';
import type { CacheUsage } from '../../../worker/build/api.ts';
import { localPlatform } from '../../../worker/image/platform.ts';
import { notImplemented } from '../errors.ts';
import { CACHE_TYPES } from '../system/json/disk_usage.ts';
import { beyondLimit, filterCache, shownId } from './cache_choice.ts';
import { buildCancelled } from './errors.ts';
import { HOST_GATEWAY_MARK } from './frontend_options.ts';
import { graphOf, remoteIn } from './graphs.ts';
import { Meetings } from './meetings.ts';
import { type BuildKitDependencies, OpenBuild } from './open_build.ts';
import { bytesIn, type Link, Session } from './session.ts';
import { writeTime } from './status_feed.ts';

/** A bake has three calls open for each target. */
const CALLS_MAX = 4096;
/** A build that is over waits so long for a client that has not yet asked for its progress. */
const WATCH_MS = 3000;
/** An error travels in a header. */
const ERROR_MAX_BYTES = 4096;

const enabled = (...ids: readonly string[]) => ids.map((id) => ({ id, enabled: true }));
const CAPABILITIES: Sent<'Capabilities'> = {
  ofGateway: enabled(
    'solve.base',
    'statfile',
    'readfile',
    'return',
    'proto.refarray',
    'reference.output',
    'frontend.inputs',
    'importcaches',
    'gateway.solve.evaluate',
    'gateway.evaluate',
  ),
  ofSolver: enabled(
    'file.base',
    'exporter.multiple',
    'gc.freespacefilter',
    'source.http',
    'source.git',
    ...['fullurl', 'keepgitdir', 'httpauth', 'subdir', 'knownsshhosts', 'mountsshsock'].map(
      (name) => `source.git.${name}`,
    ),
    'constraints',
    'platform',
    'meta.description',
  ),
};

interface Call {
  readonly metadata: Metadata;
  readonly signal: AbortSignal;
}

export class ControlServer {
  private readonly dependencies: BuildKitDependencies;
  private readonly builds: Meetings<OpenBuild>;
  private readonly server = new Server({
    'grpc.enable_channelz': 0,
    'grpc.max_concurrent_streams': CALLS_MAX,
  });
  private readonly injector = this.server.createConnectionInjector(ServerCredentials.createInsecure());
  private onError: ((error: unknown) => void) | undefined;

  constructor(dependencies: BuildKitDependencies) {
    this.dependencies = dependencies;
    this.builds = new Meetings(dependencies.clock, 'build');
    // Without the label of a snapshotter, buildx itself refuses several platforms, attestations and exports of the cache.
    const labels = { 'org.mobyproject.buildkit.worker.moby.host-gateway-ip': HOST_GATEWAY_MARK };
    this.server.addService(DAEMON_METHODS, {
      workers: unary<'Nothing', 'Workers'>(async () => ({
        workers: [{ id: 'skein', labels, platforms: [localPlatform()] }],
      })),
      ping: unary<'Nothing', 'Capabilities'>(async () => CAPABILITIES),
      build: unary<'BuildRequest', 'BuildAnswer'>((request, call) => this.build(request, call)),
      status: streaming<'Name', 'Status'>(async ({ name }, { signal }) => {
        const build = await this.builds.wait(name, signal);
        build.watched.set();
        return build.feed.messages();
      }),
      frontend: unary<'FrontendRequest', 'FrontendAnswer'>(async (request, call) => {
        if (request.frontend === '') {
          remoteIn(request.graph);
          // The graph is its own name, so nothing must be kept.
          const id = codecOf('Graph')
            .serialize({ ...request.graph })
            .toString('base64');
          return { result: { reference: { id, graph: request.graph } } };
        }
        const id = await this.run(await this.buildOf(call), request, call.signal);
        return { result: { reference: { id, graph: graphOf(id) } } };
      }),
      statFile: unary<'FileRequest', 'FileAnswer'>(async (request, call) => ({
        file: { path: Buffer.from(request.path), size: (await this.readFile(request, call)).length },
      })),
      readFile: unary<'FileRequest', 'Bytes'>(async (request, call) => ({
        data: await this.readFile(request, call),
      })),
      // BuildKit builds when a result is needed. Here each result is built already.
      evaluate: unary<'Nothing', 'Nothing'>(async () => ({})),
      end: unary<'Ending', 'Nothing'>(async ({ failure }, call) => {
        (await this.buildOf(call)).ended.set(failure?.message);
        return {};
      }),
      session: (call: ServerDuplexStream<Received<'Bytes'>, Sent<'Bytes'>>) => this.sessionIn(call),
      usage: unary<'UsageRequest', 'Usage'>(async (request) => ({
        records: (await this.usage(request)).chosen.map(writeUsage),
      })),
      prune: streaming<'PruneRequest', 'UsageRecord'>(async (request) =>
        (await this.prune(request)).map(writeUsage),
      ),
    });
  }

  /**
   * The caller closes the connection when the daemon stops.
   * @param onError hears why builds fail, until the next connection comes. grpc-js does not tell a call's connection
   */
  serve(connection: Duplex, onError: (error: unknown) => void): void {
    this.onError = onError;
    this.injector.injectConnection(connection);
  }

  /** @throws SkeinError `bad-id`, `too-many-builds`. The connection is unused then. */
  openSession(link: Link, headers: Readonly<Record<string, unknown>>): void {
    const { clock, random, builder, sessions } = this.dependencies;
    const header = (name: string): string => String(headers[`x-docker-expose-session-${name}`] ?? '');
    const socketPath = join(builder.runDirectory, newId(random));
    sessions.requireRoom(header('uuid'));
    const session = new Session({ clock, link }, { socketPath, sharedKey: header('sharedkey') });
    link.connection.once('close', sessions.add(header('uuid'), session));
  }

  private sessionIn(call: ServerDuplexStream<Received<'Bytes'>, Sent<'Bytes'>>): void {
    const connection = bytesIn(call);
    call.once('cancelled', () => connection.destroy());
    connection.once('end', () => connection.destroy()).once('close', () => call.end());
    try {
      this.openSession({ connection, input: (chunk) => chunk }, call.metadata.getMap());
    } catch (error) {
      call.emit('error', statusOf(error));
    }
  }

  private buildOf({ metadata, signal }: Call): Promise<OpenBuild> {
    return this.builds.wait(String(metadata.get('buildkit-controlapi-buildid')[0] ?? ''), signal);
  }

  private async build(request: Received<'BuildRequest'>, { signal }: Call): Promise<Sent<'BuildAnswer'>> {
    const build = new OpenBuild(this.dependencies, request);
    const remove = this.builds.add(request.ref, build);
    try {
      if (request.frontend !== '' || request.graph !== null) {
        await this.run(build, { ...request, inputs: {} }, signal);
      } else {
        const failure = await untilAborted(build.ended.value, signal);
        if (failure !== undefined) {
          throw new SkeinError('invalid', 'build-failed', failure);
        }
      }
      return { facts: build.facts };
    } finally {
      build.feed.close();
      void endsWithin(this.dependencies.clock, WATCH_MS, build.watched.value).then(remove);
    }
  }

  private run(build: OpenBuild, frontend: Received<'FrontendRequest'>, signal: AbortSignal): Promise<string> {
    return build.run(frontend, signal).catch((error: unknown) => {
      this.onError?.(error);
      throw error;
    });
  }

  private async readFile({ reference, path }: Received<'FileRequest'>, { signal }: Call): Promise<Buffer> {
    const source = remoteIn(codecOf('Graph').deserialize(Buffer.from(reference, 'base64')));
    const text = await this.dependencies.builder.readRemote(source, path, signal);
    if (text === undefined) {
      // buildx looks for these words.
      throw new SkeinError('not-found', 'no-remote-file', `${path}: no such file or directory`);
    }
    return Buffer.from(text);
  }

  private async usage({ filters, unusedNs }: Received<'UsageRequest'>) {
    const { builder, clock, imageUsage } = this.dependencies;
    const all = await builder.usage((await imageUsage()).steps);
    return { all, chosen: filterCache(all, filters, clock.now() - unusedNs / 1e6) };
  }

  private async prune(request: Received<'PruneRequest'>): Promise<readonly CacheUsage[]> {
    if (request.minFreeBytes > 0) {
      throw notImplemented('--min-free-space of builder prune: use --max-used-space');
    }
    const keptBytes = Math.max(request.reservedBytes, request.maxUsedBytes);
    const { all, chosen } = await this.usage(request);
    const going = new Set(beyondLimit(all, chosen, keptBytes).map(({ id }) => id));
    const isAll = keptBytes === 0 && request.unusedNs === 0 && request.filters.join('') === '';
    const deleted = new Set(
      (await this.dependencies.builder.prune(isAll ? undefined : (id) => going.has(id))).deleted,
    );
    return all.filter(({ id }) => deleted.has(id));
  }
}

function writeUsage(usage: CacheUsage): Sent<'UsageRecord'> {
  return {
    id: shownId(usage),
    type: CACHE_TYPES[usage.kind],
    mutable: usage.kind !== 'step',
    inUse: usage.isInUse,
    size: usage.sizeBytes,
    created: writeTime(usage.createdAt),
    used: writeTime(usage.usedAt),
  };
}

function unary<Request extends MessageName, Answer extends MessageName>(
  answer: (request: Received<Request>, call: Call) => Promise<Sent<Answer>>,
): handleUnaryCall<Received<Request>, Sent<Answer>> {
  return (call, done) =>
    void answer(call.request, callOf(call)).then(
      (value) => done(null, value),
      (error: unknown) => done(statusOf(error)),
    );
}

function streaming<Request extends MessageName, Answer extends MessageName>(
  answers: (
    request: Received<Request>,
    call: Call,
  ) => Promise<AsyncIterable<Sent<Answer>> | Iterable<Sent<Answer>>>,
): handleServerStreamingCall<Received<Request>, Sent<Answer>> {
  return async (stream) => {
    const call = callOf(stream);
    try {
      for await (const answer of await answers(stream.request, call)) {
        await untilAborted(new Promise((sent) => stream.write(answer, sent)), call.signal);
      }
      stream.end();
    } catch (error) {
      stream.emit('error', statusOf(error));
    }
  };
}

function callOf(call: EventEmitter & Pick<Call, 'metadata'>): Call {
  const cancel = new AbortController();
  call.once('cancelled', () => cancel.abort(buildCancelled()));
  return { metadata: call.metadata, signal: cancel.signal };
}

/** buildx prints the message of this code alone, and reads a meaning into some others. */
function statusOf(error: unknown) {
  return {
    code: status.UNKNOWN,
    details: Buffer.from(readableMessage(error)).toString('utf8', 0, ERROR_MAX_BYTES),
  };
}
