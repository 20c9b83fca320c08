import { expect, test } from 'vitest';
import { inSlices } from '../../../shared/async/slices.ts';
import { systemClock } from '../../../shared/clock.ts';
import type { Service } from '../../../shared/model/service.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { node, service, serviceSpec } from '../../../test/support/objects.ts';
import { clusterMetrics } from './cluster_metrics.ts';

test.each<[Service['spec']['mode'], number]>([
  [{ kind: 'replicated', replicas: 3 }, 3],
  [{ kind: 'global' }, 1],
  [{ kind: 'replicated-job', maxConcurrent: 2, totalCompletions: 2 }, 0],
])('a service of mode %j without tasks should have %i replicas', async (mode, wanted) => {
  const store = memoryStore();
  await store.update((tx) => {
    tx.create('node', node({ id: 'a' }));
    tx.create('node', node({ id: 'b', status: { state: 'down', message: '', address: '' } }));
    tx.create('service', service({ id: 's', spec: serviceSpec({ name: 'web', mode }) }));
  });
  expect(await inSlices(systemClock, clusterMetrics(store, new Map()))).toContain(
    `skein_service_desired_replicas{service="web"} ${wanted}\n`,
  );
});
