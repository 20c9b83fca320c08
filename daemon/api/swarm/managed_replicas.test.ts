import { expect, it } from 'vitest';
import { serviceSpec, taskSpec } from '../../../test/support/objects.ts';
import { withManagedReplicas } from './managed_replicas.ts';

const SCALED = { 'skein.replicas-min': '3', 'skein.replicas-max': '5' };
const CRON = { 'swarm.cronjob.enable': 'true', 'swarm.cronjob.schedule': '0 3 * * *' };
const spec = (labels: Record<string, string>, replicas: number) =>
  serviceSpec({ labels, mode: { kind: 'replicated', replicas } });

it.each([
  [SCALED, 4, 1, 4],
  [SCALED, 9, 1, 5],
  [SCALED, 4, 0, 0],
  [SCALED, 0, 3, 3],
  [CRON, 1, 0, 1],
  [{}, 4, 1, 1],
])('with %j, %i replicas and %i in the file make %i', (labels, stored, asked, replicas) => {
  expect(withManagedReplicas(spec(labels, asked), spec(labels, stored)).mode).toMatchObject({ replicas });
});

it('a changed cron job waits for its time', () => {
  const changed = {
    ...spec(CRON, 0),
    task: taskSpec({ container: { ...taskSpec().container, image: 'other' } }),
  };
  expect(withManagedReplicas(changed, spec(CRON, 1))).toBe(changed);
});
