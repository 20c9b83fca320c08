// Forwards requests about containers of other nodes to those nodes, and returns the answers. Connections that leave
// HTTP are joined byte by byte. remote_containers.ts finds the node.
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { type Duplex, Transform, type TransformCallback } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { behindStream } from '../../../shared/async/behind_stream.ts';
import { inBatches } from '../../../shared/async/batches.ts';
import { pipe } from '../../../shared/async/pipe.ts';
import { systemClock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { admissionOf } from '../access/admission.ts';
import { limitedCallerOf } from '../access/caller.ts';
import { clientName, headersWithClient } from '../client_name.ts';
import { callContext } from '../request.ts';
import { noticeDeath, readUpgradeBody, takeConnection, takeUpgraded } from '../streams/hijack.ts';
import { frame } from '../streams/log_stream.ts';
import { taskFields } from '../swarm/task_fields.ts';
import type { ForwardableUpgrade } from '../upgrades.ts';
import { drain } from '../streams/upload.ts';
import { askedVersion, VERSION_HEADER } from '../version.ts';
import { ChannelPool } from './channel_pool.ts';
import { type RemoteBackend, RemoteContainers } from './remote_containers.ts';

/** Calls about one container or one command. */
const CONTAINER_CALL = /^\/containers\/(?!(?:create|json|prune)(?:[/?]|$))([^/?]+)/;
const COMMAND_CALL = /^\/exec\/([^/?]+)/;
/** The list of another node's containers, its figures, its volumes, or its images. `node` is skein's own parameter. */
const LIST_CALL =
  /^\/(?:containers\/json|skein\/figures\/history|skein\/images\/(?:prune|volumes|shipped)|skein\/volumes\/(?:of-stack|shipped)|skein\/node\/volumes[^?]*)\?(?:.*&)?node=([^&]+)/;
const INSPECTS = /^\/containers\/([^/?]+)\/json(?:\?|$)/;
const MAKES_COMMAND = /^\/containers\/[^/?]+\/exec(?:\?|$)/;
/** Calls whose connection leaves HTTP, also when the client did not ask for an upgrade. */
const TAKES_CONNECTION = /^\/(?:containers\/[^/?]+\/attach|exec\/[^/?]+\/start)(?:\?|$)/;
/** Calls that may move gigabytes. */
const COPIES = /^(?:GET|PUT) \/containers\/[^/?]+\/(?:archive|export)(?:\?|$)/;
/** Largest body that is read whole. Requests that start a command and answers with its id are much shorter. */
const BODY_MAX_BYTES = 64 * 1024;
/** Several times the largest spec of a service. */
const INSPECT_MAX_BYTES = 16 * 1024 * 1024;
/** Status line and headers of an answer to an upgrade. */
const ANSWER_HEAD_BYTES = 1_024;
/** Headers of one connection, not of the request. */
const HOP_HEADERS = /^(?:connection|keep-alive|proxy-.*|te|trailer)$/i;

interface TakenConnection {
  readonly connection: Duplex;
  /** Returns the part of the client's bytes that is input. Absent: all of them. */
  readonly input?: (chunk: Buffer) => Buffer;
}

export class Forwarder {
  private readonly remote: RemoteContainers;
  private readonly channels: ChannelPool;
  private readonly backend: RemoteBackend;
  private readonly log: Logger;

  constructor(dependencies: { readonly backend: RemoteBackend; readonly log: Logger }, app: FastifyInstance) {
    const open = (nodeId: Id): Duplex => dependencies.backend.node.openChannel(nodeId);
    this.channels = new ChannelPool({ clock: systemClock, open });
    app.addHook('onClose', async () => this.channels.stop());
    this.backend = dependencies.backend;
    this.log = dependencies.log;
    this.remote = new RemoteContainers(dependencies.backend);
    const take = async (request: FastifyRequest, reply: FastifyReply) => {
      const nodeId = await this.nodeOf(request.raw, request.url, () => callContext(reply));
      if (nodeId !== undefined) {
        this.note(nodeId, request.raw);
        await this.forward(nodeId, request, reply);
      }
    };
    app.addHook('onRequest', async (request, reply) =>
      hasCheckedBody(request) ? undefined : take(request, reply),
    );
    app.addHook('preHandler', async (request, reply) =>
      hasCheckedBody(request) ? take(request, reply) : undefined,
    );
  }

  /** An upgraded connection. @returns false when this node serves it */
  async forwardUpgrade({ request, url, socket, head }: ForwardableUpgrade): Promise<boolean> {
    const gone = new AbortController();
    socket.once('close', () =>
      gone.abort(new SkeinError('unavailable', 'client-gone', 'the client is gone')),
    );
    const nodeId = await this.nodeOf(request, url, () => ({ peer: { kind: 'local' }, signal: gone.signal }));
    if (nodeId === undefined) {
      return false;
    }
    this.note(nodeId, request);
    // Versions of Node leave a body in different places, so it is taken out here. Only a command's start needs it.
    const hasOptions = COMMAND_CALL.test(url);
    const body = hasOptions ? await readUpgradeBody(request, socket, head) : '';
    const client = hasOptions ? { connection: socket } : takeUpgraded({ request, socket, head });
    const channel = this.channels.take(nodeId);
    channel.write(wholeRequest(request, url, headersWithClient(request), body));
    this.join(client, channel, url);
    return true;
  }

  private async nodeOf(
    request: IncomingMessage,
    url: string,
    context: () => Parameters<RemoteContainers['nodeOf']>[1],
  ) {
    const admission = admissionOf(request);
    if (admission === undefined && limitedCallerOf(request) !== undefined) {
      // The other node takes every call as an admin's, and may have a route that this one lacks.
      return undefined;
    }
    if (admission?.nodeId !== undefined) {
      return admission.nodeId === this.backend.node.status().nodeId ? undefined : admission.nodeId;
    }
    const [, container] = CONTAINER_CALL.exec(url) ?? [];
    if (container !== undefined) {
      return await this.remote.nodeOf(decoded(container), context());
    }
    const [, listed] = LIST_CALL.exec(url) ?? [];
    if (listed !== undefined) {
      return await this.remote.listedNode(decoded(listed), context());
    }
    const [, command] = COMMAND_CALL.exec(url) ?? [];
    return command === undefined ? undefined : this.remote.nodeOfCommand(command);
  }

  /** Logs which node gets the request. That node logs the command itself. */
  private note(nodeId: Id, request: IncomingMessage): void {
    const { method, url = '' } = request;
    const level = method === 'GET' || method === 'HEAD' ? 'debug' : 'info';
    this.log[level](
      { client: clientName(request), node: nodeId, method, path: url.replace(/\?.*/, '') },
      'a request goes to another node',
    );
  }

  private async forward(nodeId: Id, request: FastifyRequest, reply: FastifyReply): Promise<void> {
    if (request.method === 'POST' && TAKES_CONNECTION.test(request.url)) {
      await this.forwardConnection(nodeId, request, reply);
      return;
    }
    const { raw } = request;
    const direct = COPIES.test(`${request.method} ${request.url}`)
      ? await this.openDirect(nodeId)
      : undefined;
    if (direct !== undefined && request.method === 'GET') {
      await this.forwardDownload(direct, request, reply);
      return;
    }
    const [, inspected = ''] = INSPECTS.exec(request.url) ?? [];
    const task = await taskFields(this.backend, inspected, reply);
    const answer = await this.ask(nodeId, request, direct);
    const { statusCode = 502 } = answer;
    const makesCommand = raw.method === 'POST' && MAKES_COMMAND.test(request.url) && statusCode === 201;
    const shows = admissionOf(raw)?.rule.shows;
    const isForGate = typeof shows === 'function' || (shows !== undefined && makesCommand);
    if ((task !== undefined || isForGate) && statusCode < 300) {
      const text = String(await bodyOf(answer, INSPECT_MAX_BYTES));
      if (makesCommand) {
        this.noteCommand(text, nodeId);
      }
      await reply
        .code(statusCode)
        .send(task === undefined ? Object(JSON.parse(text)) : { ...task, ...JSON.parse(text) });
      return;
    }
    reply.hijack();
    const headers = without(answer.rawHeaders, HOP_HEADERS);
    if (makesCommand || Number(answer.headers['content-length']) <= BODY_MAX_BYTES) {
      // A short answer goes out in one write, so the client wakes once.
      await bodyOf(answer).then(
        (body) => {
          if (makesCommand) {
            this.noteCommand(body.toString(), nodeId);
          }
          reply.raw.writeHead(statusCode, headers).end(body);
        },
        () => reply.raw.destroy(),
      );
      return;
    }
    reply.raw.writeHead(statusCode, headers);
    // Clients of a stream wait for the headers, which may come long before the first output.
    reply.raw.flushHeaders();
    await pipe(answer, reply.raw).catch((error: unknown) =>
      this.log.debug({ node: nodeId, error: errorMessage(error) }, 'a forwarded answer was cut'),
    );
  }

  /** Undefined if there is none. An ordinary channel then does the work, or tells the client what is wrong. */
  private openDirect(nodeId: Id): Promise<Duplex | undefined> {
    return this.backend.directChannels.open(nodeId).catch((error: unknown) => {
      this.log.info({ node: nodeId, error: errorMessage(error) }, 'a copy gets no direct channel');
      return undefined;
    });
  }

  /** The answer passes as it comes, because reading its HTTP would cost a tenth of the time. It ends the connection. */
  private async forwardDownload(
    direct: Duplex,
    { raw, url }: FastifyRequest,
    reply: FastifyReply,
  ): Promise<void> {
    const headers = [...without(headersWithClient(raw), HOP_HEADERS), 'Connection', 'close'];
    reply.hijack();
    const socket = takeConnection(raw);
    direct.write(wholeRequest(raw, url, headers, ''));
    await pipeline(direct, inBatches(systemClock), socket).catch((error: unknown) =>
      this.log.debug({ error: errorMessage(error) }, 'a forwarded answer was cut'),
    );
    direct.destroy();
    socket.destroy();
  }

  /** Resolves when the headers of the answer are here. The body of the request is sent meanwhile. */
  private ask(nodeId: Id, request: FastifyRequest, direct?: Duplex): Promise<IncomingMessage> {
    const { raw, url } = request;
    const channel = direct === undefined ? this.channels.take(nodeId) : behindStream(direct);
    return new Promise((resolve, reject) => {
      const given = without(headersWithClient(raw), HOP_HEADERS);
      const checked = hasCheckedBody(request) ? JSON.stringify(request.body) : undefined;
      const headers = checked === undefined ? given : withLength(given, checked);
      const there = httpRequest({
        method: raw.method,
        path: url,
        setDefaultHeaders: false,
        headers: [...headers, VERSION_HEADER, askedVersion(request), 'Connection', 'keep-alive'],
        createConnection: () => channel,
      });
      there.shouldKeepAlive = true;
      there.once('response', resolve);
      there.on('error', reject);
      channel.once('error', reject);
      // Node's HTTP client says this when the request and the answer are complete.
      channel.once('free', () => {
        channel.off('error', reject);
        if (direct === undefined) {
          this.channels.give(nodeId, channel);
        } else {
          direct.destroy();
        }
      });
      if (checked !== undefined) {
        there.end(checked);
        return;
      }
      // An ordinary channel joins small chunks by itself.
      (direct === undefined ? pipeline(raw, there) : pipeline(raw, inBatches(systemClock), there)).catch(
        reject,
      );
    });
  }

  /** For clients that take over the connection without asking for an upgrade. */
  private async forwardConnection(nodeId: Id, request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const { raw, url } = request;
    const named = headersWithClient(raw);
    const body = (await bodyOf(raw)).toString();
    await drain(raw);
    reply.hijack();
    const socket = takeConnection(raw);
    noticeDeath(socket);
    const channel = this.channels.take(nodeId);
    channel.write(wholeRequest(raw, url, [...without(named, /^connection$/i), 'Connection', 'close'], body));
    this.join({ connection: socket }, channel, url);
  }

  /** Copies bytes in both directions until both sides have ended. */
  private join({ connection: client, input }: TakenConnection, channel: Duplex, url: string): void {
    let begun = '';
    channel.once('data', (chunk: Buffer) => {
      begun = chunk.toString('latin1', 0, ANSWER_HEAD_BYTES);
    });
    const cut = (error: unknown): void => {
      if (!client.destroyed && !client.writableEnded) {
        this.remote.forgetCommand(COMMAND_CALL.exec(url)?.[1] ?? '');
        client.end(begun === '' ? refusal(error) : lastWords(begun, error));
      }
      channel.destroy();
    };
    client.on('error', () => channel.destroy());
    client.once('close', () => channel.destroy());
    channel.once('error', cut);
    const transform = (chunk: Buffer, _: unknown, done: TransformCallback) => done(null, input?.(chunk));
    (input === undefined ? client : client.pipe(new Transform({ transform }))).pipe(channel);
    channel.pipe(client);
  }

  private noteCommand(text: string, nodeId: Id): void {
    try {
      const id: unknown = Reflect.get(Object(JSON.parse(text)), 'Id');
      if (typeof id === 'string') {
        this.remote.noteCommand(id, nodeId);
      }
    } catch {
      // The client gets the same answer, and cannot use it either.
    }
  }
}

/** @param headers names and values in turn */
function without(headers: readonly string[], names: RegExp): string[] {
  return headers.filter((_, at) => !names.test(headers[at - (at % 2)] ?? ''));
}

function withLength(headers: readonly string[], body: string): string[] {
  const length = ['Content-Length', String(Buffer.byteLength(body))];
  return [...without(headers, /^(?:transfer-encoding|content-length)$/i), ...length];
}

/** The gate checks the body of such a request, so it is forwarded after that, as it was read. */
function hasCheckedBody({ raw }: FastifyRequest): boolean {
  return admissionOf(raw)?.rule.checkBody !== undefined;
}

function wholeRequest(
  { method = 'GET' }: IncomingMessage,
  url: string,
  given: readonly string[],
  body: string,
): string {
  const headers = withLength(given, body);
  const lines = headers.flatMap((name, at) => (at % 2 === 0 ? [`${name}: ${headers[at + 1] ?? ''}`] : []));
  return `${method} ${url} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n${body}`;
}

/**
 * The reason why the session ends, as output of the container.
 * @param answer the beginning of the answer, which says whether the output has frames
 */
function lastWords(answer: string, error: unknown): Buffer {
  const text = Buffer.from(`\r\n${errorMessage(error)}\r\n`);
  return answer.includes('multiplexed-stream') ? frame('stderr', text) : text;
}

function refusal(error: unknown): string {
  const message = JSON.stringify({ message: errorMessage(error) });
  return (
    'HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/json\r\n' +
    `Content-Length: ${Buffer.byteLength(message)}\r\nConnection: close\r\n\r\n${message}`
  );
}

async function bodyOf(message: IncomingMessage, maxBytes = BODY_MAX_BYTES): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of message) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > maxBytes) {
      throw new SkeinError('invalid', 'bad-body', `the request has more than ${maxBytes} bytes`);
    }
  }
  return Buffer.concat(chunks);
}

/** A name with a broken escape stays as it is. No container has such a name. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
