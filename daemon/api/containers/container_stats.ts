// GET /containers/{id}/stats: what a container uses, once or every second.
import { totalmem } from 'node:os';
import type { FastifyInstance } from 'fastify';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { ContainerSample } from '../../../worker/measures/api.ts';
import type { ContainerMeasures } from '../../../worker/measures/container_measures.ts';
import { isUp } from '../../../worker/plain_container/api.ts';
import type { LivingContainers } from '../../../worker/runtime/living_containers.ts';
import { isOlderApi } from '../version.ts';
import { type ContainerSource, findContainer } from './find_container.ts';
import { writeStats } from './json/container_stats.ts';
import { callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';

export interface ContainerStatsBackend extends ContainerSource {
  readonly living: LivingContainers;
  readonly measures: ContainerMeasures;
}

export function containerStatsRoutes(
  app: FastifyInstance,
  backend: ContainerStatsBackend,
  { log }: RouteTools,
): void {
  const { living, measures } = backend;

  app.get('/containers/:id/stats', async (request, reply) => {
    const container = findContainer(backend, parameter(request, 'id'));
    const query = new Query(request);
    const isStream = query.strings('stream').length === 0 || query.boolean('stream');
    const isOneShot = query.boolean('one-shot');
    if (isStream && isOneShot) {
      throw new SkeinError('invalid', 'bad-stats', 'cannot have stream=true and one-shot=true');
    }
    const { record, taskId, status } = container.view();
    const runtimeId = taskId ?? record.id;
    const subject = {
      id: record.id,
      name: record.name,
      memoryBytes: totalmem(),
      ...(!isOlderApi(request, '1.52') && { system: 'linux' }),
    };
    const { signal } = callContext(reply);
    if (isStream) {
      return sendStream(reply, 'application/json', lines(), log);
    }
    if (!isUp(status)) {
      return writeStats(subject, undefined, undefined);
    }
    if (isOneShot) {
      return writeStats(subject, (await measures.now([runtimeId])).get(runtimeId), undefined);
    }
    const before = await measures.next(runtimeId);
    return writeStats(subject, await measures.next(runtimeId), before);

    async function* lines(): AsyncGenerator<string> {
      let before: ContainerSample | undefined;
      while (!signal.aborted) {
        const sample = await untilAborted(measures.next(runtimeId), signal);
        if (sample === undefined && !living.isKnown(runtimeId) && container.view().status !== 'created') {
          return;
        }
        yield `${JSON.stringify(writeStats({ ...subject, name: container.record.name }, sample, before))}\n`;
        before = sample;
      }
    }
  });
}
