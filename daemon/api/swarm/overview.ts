// GET /skein/overview: the cluster in short and then its changes, one JSON object a line (`shared/api/overview.ts`).
// GET /skein/domains: the domains, their entry nodes and their faults (`shared/api/domain_list.ts`).
// GET /skein/history: the figures and the timeline of up to 14 days (`shared/api/history.ts`).
import type { FastifyInstance } from 'fastify';
import type { OverviewPart } from '../../../shared/protocol/overview.ts';
import { OVERVIEW_LINE } from '../access/shown/cluster.ts';
import type { ClusterBackend } from '../backend.ts';
import { callContext, Query, type RequestContext } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';

export function overviewRoutes(app: FastifyInstance, { node }: ClusterBackend, { log }: RouteTools): void {
  app.get('/skein/domains', (_request, reply) => node.overview().listDomains(callContext(reply)));
  app.get('/skein/history', (request, reply) => {
    const query = new Query(request);
    const wanted = {
      service: query.string('service'),
      node: query.string('node'),
      since: query.time('since'),
      until: query.time('until'),
    };
    return node.overview().readHistory(wanted, callContext(reply));
  });
  app.get('/skein/overview', (_request, reply) => {
    const context = callContext(reply);
    return sendStream(reply, 'application/json', lines(node.overview().watch(context), context), log);
  });
}

async function* lines(
  parts: AsyncIterable<OverviewPart>,
  { signal, caller }: RequestContext,
): AsyncGenerator<string> {
  try {
    for await (const { json } of parts) {
      yield `${caller === undefined ? json : JSON.stringify(OVERVIEW_LINE(JSON.parse(json)))}\n`;
    }
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
  }
}
