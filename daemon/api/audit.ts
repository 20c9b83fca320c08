// Logs one line for each call that changes something: the client, the object and the outcome. A new route is logged unless it
// is excepted here. Only named fields are logged, because bodies, headers and queries hold secrets.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { fieldOf } from '../../shared/json_fields.ts';
import type { Logger } from '../../shared/log.ts';
import { beginningOf } from '../../shared/text.ts';
import { clientName } from './client_name.ts';
import { parameter, Query } from './request.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** What the call has made, where the request does not tell. */
    made: string;
  }
}

const CHANGES_NOTHING = /^\/skein\/(?:backups\/list|doctor|dry-run|network\/check)|\/(?:wait|resize)$/;
const HAS_OWN_LINE = /^\/exec\/|^\/containers\/:id\/(?:exec|attach|archive)$/;
const QUERY_NAMES = ['name', 'container', 'fromImage', 'repo', 'tag', 't'];
const BODY_NAMES = ['Name', 'Container'];
const MAX_TEXT_LENGTH = 500;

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

function isChange(request: FastifyRequest): boolean {
  const route = request.method === 'GET' || request.method === 'HEAD' ? undefined : request.routeOptions.url;
  return route !== undefined && !CHANGES_NOTHING.test(route) && !HAS_OWN_LINE.test(route);
}

function objectOf(request: FastifyRequest): string {
  const query = new Query(request);
  const names = [
    ...['id', 'name', '*'].map((name) => parameter(request, name)),
    ...QUERY_NAMES.flatMap((name) => query.strings(name)),
    ...BODY_NAMES.map((name) => fieldOf(request.body, name)),
    request.made,
  ];
  return [...new Set(names.filter((name) => typeof name === 'string' && name !== ''))].join(' ');
}

/** People try `user:password@registry/image`. */
function shown(text: string): string {
  return beginningOf(text, MAX_TEXT_LENGTH).replace(/[^\s/]*(?:@|%40)(?!sha256)/g, '***@');
}
