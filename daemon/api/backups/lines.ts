// Answers a long call about backups with lines of progress and notes, and then its result.
import type { FastifyReply, FastifyRequest } from 'fastify';
import { readableMessage } from '../../../shared/errors.ts';
import type { Fields } from '../../../shared/json_fields.ts';
import type { Logger } from '../../../shared/log.ts';
import { backupFailed } from '../../../worker/backup/errors.ts';
import type { Followed } from '../remote/follow_node.ts';
import { body, callContext } from '../request.ts';
import { answerWithProgress } from '../streams/progress.ts';

export type Handler = (fields: Fields, followed: Followed, request: FastifyRequest) => Promise<unknown>;

export function withLines(log: Logger, handler: Handler) {
  return (request: FastifyRequest, reply: FastifyReply) =>
    answerWithProgress(reply, log, async (tell) => {
      const { signal } = callContext(reply);
      const result = await handler(body(request, 'Backup'), { signal, tell }, request).catch(nameFailure);
      tell({ Result: result ?? {} });
    });
}

/** A missing folder or a full disk is no defect of skein, so the person gets the system's words. */
export function nameFailure(error: unknown): never {
  throw error instanceof Error && 'syscall' in error ? backupFailed(readableMessage(error)) : error;
}
