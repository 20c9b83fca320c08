// Calls of skein's own: metrics, what the cluster uses now, and the last hour of a node or a container. The forwarder
// takes a request for another node's history to that node.
import type { FastifyInstance } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { EXPOSITION_TYPE } from '../../../shared/metrics/exposition.ts';
import { FIGURES_PERIOD_MS, type NodeFigures } from '../../../shared/model/figures.ts';
import type { FigureService } from '../../../shared/protocol/figures.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { History } from '../../../worker/measures/history.ts';
import { type ContainerSource, findContainer } from '../containers/find_container.ts';
import { writeFigures, writeMachine, writeUse } from './json/figures.ts';
import { callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';

export interface FigureBackend extends ContainerSource {
  /** @throws SkeinError `not-a-manager`, `not-in-swarm`, `locked` */
  readonly figures: () => FigureService;
  readonly useHistory: History;
  /** In Prometheus's text format. */
  readonly metrics: () => Promise<Buffer>;
}

export function figureRoutes(app: FastifyInstance, backend: FigureBackend, { log }: RouteTools): void {
  app.get('/metrics', async (_request, reply) => {
    const text = await backend.metrics();
    return reply.type(EXPOSITION_TYPE).send(text);
  });

  app.get('/skein/figures', async (request, reply) => {
    const context = callContext(reply);
    const first = await readAll(backend, context);
    return new Query(request).boolean('stream')
      ? sendStream(reply, 'application/json', rounds(backend, first, context), log)
      : writeFigures(first);
  });

  app.get('/skein/figures/history', async () => ({
    Samples: backend.useHistory.ofMachine().map(writeMachine),
  }));

  app.get('/containers/:id/figures', async (request) => {
    const { record, taskId } = findContainer(backend, parameter(request, 'id')).view();
    return { Samples: backend.useHistory.ofContainer(taskId ?? record.id).map(writeUse) };
  });
}

async function readAll(backend: FigureBackend, context: CallContext): Promise<readonly NodeFigures[]> {
  const nodes: NodeFigures[] = [];
  try {
    for await (const node of backend.figures().read(context)) {
      nodes.push(node);
    }
  } catch (error) {
    throw error instanceof SkeinError && error.code === 'method-not-served'
      ? new SkeinError(
          'not-implemented',
          'leader-too-old',
          'figures need this release on the leader: upgrade it first (see `skein node ls`)',
        )
      : error;
  }
  return nodes;
}

/** A round without a leader is empty, so the stream outlasts an election and shows no old figures. */
async function* rounds(
  backend: FigureBackend,
  first: readonly NodeFigures[],
  context: CallContext,
): AsyncGenerator<string> {
  const { signal } = context;
  for (let nodes = first; !signal.aborted;) {
    yield `${JSON.stringify(writeFigures(nodes))}\n`;
    try {
      await systemClock.sleep(FIGURES_PERIOD_MS, signal);
      nodes = await readAll(backend, context);
    } catch (error) {
      if (!(error instanceof SkeinError && error.retryable)) {
        throw error;
      }
      nodes = [];
    }
  }
}
