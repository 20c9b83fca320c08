// /skein/dry-run takes the requests that create and update services, and says what they would do. It is a path and not a
// parameter, because a daemon of a release before 1.0.0 would ignore the parameter and make the change.
import type { FastifyInstance } from 'fastify';
import type { DryRun } from '../../../shared/protocol/advice.ts';
import { writeServiceSpec } from './json/service.ts';
import { randomName } from '../containers/random_name.ts';
import { callContext } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { nameOldLeader, writeVerdict } from './advice.ts';
import { readCreation, readUpdate, type ServiceBackend } from './services.ts';

export function dryRunRoutes(app: FastifyInstance, backend: ServiceBackend, { random }: RouteTools): void {
  app.post('/skein/dry-run/services/create', async (request, reply) => {
    const context = callContext(reply);
    const control = backend.node.control();
    const { spec, warnings } = await readCreation(request, backend, context);
    return control
      .tryCreateService({ spec: { ...spec, name: spec.name || randomName(random, 1) } }, context)
      .then((run) => writeDryRun(run, warnings), nameOldLeader('a dry run', control, context));
  });

  app.post('/skein/dry-run/services/:id/update', async (request, reply) => {
    const context = callContext(reply);
    const control = backend.node.control();
    const { update, warnings } = await readUpdate(request, backend, context);
    return control
      .tryUpdateService(update, context)
      .then((run) => writeDryRun(run, warnings), nameOldLeader('a dry run', control, context));
  });
}

function writeDryRun(run: DryRun, imageWarnings: readonly string[]): object {
  return {
    Spec: writeServiceSpec(run.spec),
    Warnings: [...imageWarnings, ...run.warnings],
    Nodes: run.nodes.map(({ nodeId, hostname, before, stopped, started }) => ({
      NodeID: nodeId,
      Hostname: hostname,
      Before: before,
      Stopped: stopped,
      Started: started,
    })),
    Waiting: run.waiting,
    Obstacle: run.obstacle,
    ObstacleKind: run.obstacleKind,
    Rival: run.rival,
    LeftData: run.leftData?.map(({ text, replaced }) => ({ Text: text, Replaced: replaced })),
    Refusals: run.refusals.map(writeVerdict),
    OmittedRefusals: run.omittedRefusals,
    Notes: run.notes,
  };
}
