// GET /containers/{id}/logs, and the log of a container as the beginning of an attached stream.
import type { FastifyReply } from 'fastify';
import type { Logger } from '../../../shared/log.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import type { LogReadOptions } from '../../../worker/runtime/logs/log_reader.ts';
import { formatLogLine, type LogFormat } from '../streams/log_stream.ts';
import type { Query } from '../request.ts';
import { sendStream } from '../streams/streaming.ts';
import { readLogOptions } from '../swarm/logs.ts';

type Logged = Pick<PlainContainer, 'record' | 'log' | 'logDetails'>;

export function containerLog(
  container: Logged,
  query: Query,
  {
    reply,
    log,
    context,
  }: { readonly reply: FastifyReply; readonly log: Logger; readonly context: CallContext },
): FastifyReply {
  const options = readLogOptions(query);
  const raw = container.record.config.spec.tty;
  const format = { timestamps: query.boolean('timestamps'), details: query.boolean('details'), raw };
  const type = `application/vnd.docker.${raw ? 'raw-stream' : 'multiplexed-stream'}`;
  return sendStream(reply, type, logFrames(container, options, format, context.signal), log);
}

export async function* logFrames(
  container: Logged,
  options: LogReadOptions,
  format: LogFormat,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  for await (const line of container.log(options, signal)) {
    yield formatLogLine(line.isUnended ? { ...line, isOpen: true } : line, container.logDetails, format);
  }
}
