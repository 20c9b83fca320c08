// Attaching to a container: the connection leaves HTTP and carries the container's streams. A client that asks for an
// upgrade gets 101, any other gets 200, as from Docker. Browsers attach by a websocket.
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { createWebSocketStream, WebSocketServer } from 'ws';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { once } from '../../../shared/once.ts';
import { clientName } from '../client_name.ts';
import { type ContainerSource, findContainer } from './find_container.ts';
import { isRestarting, pausedBefore } from '../../../worker/plain_container/errors.ts';
import { parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { serveClient, type Wishes } from '../streams/attached_client.ts';
import { closeConnection } from '../streams/console_client.ts';
import { requireDetachKeys } from '../streams/detach_keys.ts';
import { type Answer, answerPlainly, answerUpgrade, takeConnection } from '../streams/hijack.ts';
import { drain } from '../streams/upload.ts';
import type { UpgradeRequest } from '../upgrades.ts';

/** The largest message of a websocket. Nobody types more at once. */
const MESSAGE_MAX_BYTES = 1024 * 1024;

type Attachable = ReturnType<typeof findContainer>;

export function attachRoutes(
  app: FastifyInstance,
  backend: ContainerSource,
  { log, upgrades }: RouteTools,
): void {
  const websockets = once(
    () => new WebSocketServer({ noServer: true, clientTracking: false, maxPayload: MESSAGE_MAX_BYTES }),
  );
  upgrades.add('POST', '/containers/:id/attach', (upgrade) => {
    const container = findContainer(backend, upgrade.id);
    const wants = wishes(container, upgrade.query, false);
    attach({ ...upgrade, container, wants, answer: answerUpgrade(upgrade) }, log);
  });
  upgrades.add('GET', '/containers/:id/attach/ws', (upgrade) => {
    const container = findContainer(backend, upgrade.id);
    const wants = wishes(container, upgrade.query, true);
    attach({ ...upgrade, container, wants, answer: answerWebsocket(websockets(), upgrade) }, log);
  });
  app.get('/containers/:id/attach/ws', async () => {
    throw badHandshake();
  });
  app.post('/containers/:id/attach', async (request, reply) => {
    const container = findContainer(backend, parameter(request, 'id'));
    const wants = wishes(container, new Query(request), false);
    await drain(request.raw);
    reply.hijack();
    const socket = takeConnection(request.raw);
    upgrades.keep(socket);
    attach({ request: request.raw, container, socket, wants, answer: answerPlainly(socket) }, log);
  });
}

/** @throws SkeinError `bad-detach-keys`, `container-paused` */
function wishes(container: Attachable, query: Query, isWebsocket: boolean): Wishes {
  if (container.view().status === 'paused') {
    throw pausedBefore(container.record.id, 'attach');
  }
  if (container.view().status === 'restarting') {
    throw isRestarting(container.record.id);
  }
  const detachKeys = requireDetachKeys(query.string('detachKeys'));
  // A websocket that chooses no stream gets all of them, as in Docker before API 1.42.
  const isAll = isWebsocket && !['stdin', 'stdout', 'stderr'].some((name) => query.boolean(name));
  return {
    stdin: (isAll || query.boolean('stdin')) && container.record.config.spec.openStdin,
    stdout: isAll || query.boolean('stdout'),
    stderr: isAll || query.boolean('stderr'),
    logs: query.boolean('logs'),
    stream: query.boolean('stream'),
    detachKeys,
  };
}

function answerWebsocket(websockets: WebSocketServer, { request, socket, head }: UpgradeRequest): Answer {
  return () => {
    let connection: Duplex | undefined;
    // The library calls back at once. If it refuses the handshake, it never does.
    websockets.handleUpgrade(request, socket, head, (websocket) => {
      connection = createWebSocketStream(websocket);
      connection.on('error', () => socket.destroy());
    });
    if (connection === undefined) {
      throw badHandshake();
    }
    return { connection, input: (chunk) => chunk, hasFrames: false };
  };
}

function badHandshake(): SkeinError {
  return new SkeinError(
    'invalid',
    'bad-handshake',
    'this call takes a websocket: send the headers of its handshake',
  );
}

function attach(
  call: {
    readonly request: IncomingMessage;
    readonly container: Attachable;
    readonly socket: Duplex;
    readonly wants: Wishes;
    readonly answer: Answer;
  },
  log: Logger,
): void {
  const { request, container, socket, wants, answer } = call;
  log.info(
    { client: clientName(request), container: container.record.name, stdin: wants.stdin },
    'a client attaches to a container',
  );
  const { tty } = container.record.config.spec;
  const gone = new AbortController();
  socket.once('close', () =>
    gone.abort(new SkeinError('unavailable', 'client-gone', 'the client closed the connection')),
  );
  // The client starts the container as soon as it has the answer, so the streams are opened before.
  const opening = wants.stream ? container.openConsole(gone.signal) : undefined;
  // Nobody waits for it if the answer fails.
  opening?.catch(() => undefined);
  const { connection, input, hasFrames } = answer(
    `application/vnd.docker.${tty ? 'raw-stream' : 'multiplexed-stream'}`,
  );
  const client = { container, wants, connection, input, isFramed: hasFrames && !tty };
  serveClient(client, opening, { log, signal: gone.signal }).catch((error: unknown) => {
    log.debug(
      { container: container.record.id, error: errorMessage(error) },
      'cannot serve an attached client',
    );
    closeConnection(connection);
  });
}
