// /services/{id}/logs and /tasks/{id}/logs
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { readableMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { LogMessage, LogOptions, LogSelector } from '../../../shared/protocol/logs.ts';
import type { ClusterBackend } from '../backend.ts';
import { formatLogError, formatLogLine, type LogFormat, serviceDetails } from '../streams/log_stream.ts';
import type { RouteTools } from '../route_group.ts';
import { callContext, parameter, Query } from '../request.ts';
import { sendStream } from '../streams/streaming.ts';

export function logRoutes(app: FastifyInstance, backend: ClusterBackend, { log }: RouteTools): void {
  app.get('/services/:id/logs', async (request, reply) => {
    const context = callContext(reply);
    const ref = parameter(request, 'id');
    const service = await backend.node.control().getService({ ref, insertDefaults: false }, context);
    const selector = { serviceIds: [service.id], taskIds: [], nodeIds: [] };
    const { tty } = service.spec.task.container;
    return sendLogs(new Query(request), { backend, reply, log, context, selector, tty });
  });

  app.get('/tasks/:id/logs', async (request, reply) => {
    const context = callContext(reply);
    const task = await backend.node.control().getTask({ ref: parameter(request, 'id') }, context);
    const selector = { serviceIds: [], taskIds: [task.id], nodeIds: [] };
    const { tty } = containerSpecOf(task);
    return sendLogs(new Query(request), { backend, reply, log, context, selector, tty });
  });
}

const US_PER_MS = 1_000;

interface LogAnswer {
  readonly backend: ClusterBackend;
  readonly reply: FastifyReply;
  readonly log: Logger;
  readonly context: CallContext;
  readonly selector: LogSelector;
  readonly tty: boolean;
}

function sendLogs(query: Query, answer: LogAnswer): FastifyReply {
  const { backend, reply, context, selector, tty } = answer;
  const options = readLogOptions(query);
  const format: LogFormat = {
    timestamps: query.boolean('timestamps'),
    details: query.boolean('details'),
    raw: tty,
  };
  const messages = backend.node.logs().subscribe({ selector, options }, context);
  const type = `application/vnd.docker.${tty ? 'raw-stream' : 'multiplexed-stream'}`;
  return sendStream(reply, type, logFrames(messages, format, context), answer.log);
}

/** The status is already sent when reading fails, so the reason goes into the stream, as with Docker. */
async function* logFrames(
  messages: AsyncIterable<LogMessage>,
  format: LogFormat,
  context: CallContext,
): AsyncGenerator<Buffer> {
  try {
    for await (const message of messages) {
      yield formatLogLine(message, serviceDetails(message), format);
    }
  } catch (error) {
    if (!context.signal.aborted) {
      yield formatLogError(readableMessage(error), format);
    }
  }
}

export function readLogOptions(query: Query): LogOptions {
  const stdout = query.boolean('stdout');
  const stderr = query.boolean('stderr');
  if (!stdout && !stderr) {
    throw new SkeinError('invalid', 'no-stream', 'Bad parameters: you must choose at least one stream');
  }
  return { stdout, stderr, ...readLogRange(query) };
}

export function readLogRange(query: Query): Omit<LogOptions, 'stdout' | 'stderr'> {
  const tail = query.string('tail');
  const lines = tail === '' || tail === 'all' ? -1 : Number(tail);
  if (!Number.isSafeInteger(lines)) {
    throw new SkeinError('invalid', 'bad-tail', `invalid tail '${tail}': it takes a number of lines or all`);
  }
  return {
    follow: query.boolean('follow'),
    tail: Math.max(-1, lines),
    // The managers forward whole microseconds. Rounding must not cut off a line that was asked for.
    since: Math.floor((query.time('since') ?? 0) * US_PER_MS) / US_PER_MS,
    until: Math.ceil((query.time('until') ?? 0) * US_PER_MS) / US_PER_MS,
  };
}
