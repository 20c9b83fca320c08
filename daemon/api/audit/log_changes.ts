// Logs one line for each call that changes something: the client, the object and the outcome. Every node does it, for the
// host's own log. `recorder.ts` writes what `skein audit` lists.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { fieldOf } from '../../../shared/json_fields.ts';
import type { Logger } from '../../../shared/log.ts';
import { clientName } from '../client_name.ts';
import { changesNothing } from './actions.ts';
import { shown } from './shown.ts';
import { callOf, namesIn } from './subject.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** What the call has made, where the request does not tell. */
    made: string;
  }
}

const HAS_OWN_LINE = /^\/exec\/|^\/containers\/:id\/(?:exec|attach|archive)$/;

export function logChanges(app: FastifyInstance, log: Logger): void {
  app.decorateRequest('made', '');
  app.addHook('onRequest', (request, reply, done) => {
    if (isChange(request)) {
      // The kernel names the client only while it is connected.
      const client = clientName(request.raw);
      reply.raw.once('close', () => {
        const line = {
          client,
          method: request.method,
          path: shown(request.url.replace(/\?.*/s, '')),
          object: shown(objectOf(request)),
          ...(reply.raw.headersSent && { status: reply.raw.statusCode }),
        };
        log.info(line, 'a client asked for a change');
      });
    }
    done();
  });
  app.addHook('preSerialization', (request, _reply, answer, done) => {
    const made = request.method === 'POST' ? (fieldOf(answer, 'Id') ?? fieldOf(answer, 'Name')) : undefined;
    request.made = typeof made === 'string' ? made : request.made;
    done(null, answer);
  });
}

function isChange({ method, routeOptions: { url: path } }: FastifyRequest): boolean {
  return path !== undefined && !changesNothing({ method, path }) && !HAS_OWN_LINE.test(path);
}

function objectOf(request: FastifyRequest): string {
  return [...new Set([...namesIn(callOf(request)), request.made])].join(' ').trim();
}
