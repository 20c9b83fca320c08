import { expect, it } from 'vitest';
import { seededRandom } from '../../shared/random.ts';
import { node, service, serviceSpec, task, taskSpec } from '../../test/support/objects.ts';
import { atOnce } from '../../shared/async/slices.ts';
import { NodeResources } from './node_resources.ts';
import { planRebalance } from './rebalance.ts';

/** All ten replicas run on n1. */
function crowded(maxReplicas: number) {
  const spec = taskSpec({ placement: { constraints: [], preferences: [], platforms: [], maxReplicas } });
  const resources = new NodeResources(seededRandom(1));
  resources.reset(['n1', 'n2', 'n3'].map((id) => node({ id })));
  const status = { state: 'running', timestamp: 0, message: '', error: '', ports: [] } as const;
  const tasks = Array.from({ length: 10 }, (_, at) =>
    task({ id: `t${at}`, slot: at + 1, nodeId: 'n1', spec, status }),
  );
  for (const one of tasks) {
    resources.noteTask(one, 0);
  }
  const web = service({ id: 'web', spec: serviceSpec({ name: 'web', task: spec }) });
  const loads = () => [...resources.nodes()].map((entry) => `${entry.load}/${entry.serviceLoad('web')}`);
  const loadsInPauses: string[] = [];
  const moves = atOnce(planRebalance(web, tasks, resources, 0), () => loadsInPauses.push(loads().join(' ')));
  const targets = typeof moves === 'string' ? moves : moves.map(({ toNodeId }) => toNodeId).sort();
  return { targets, loadsInPauses };
}

it('a plan counts its own moves against the limits of a node', () => {
  expect(crowded(0).targets).toEqual(['n2', 'n2', 'n2', 'n3', 'n3', 'n3']);
  expect(crowded(2).targets).toEqual(['n2', 'n2', 'n3', 'n3']);
});

it('a plan can pause after each move', () => {
  const [six, four] = [crowded(0), crowded(2)];
  expect(six.loadsInPauses.length - four.loadsInPauses.length).toBe(2);
});

it('the scheduler sees no booking of a plan that pauses', () => {
  expect(new Set(crowded(0).loadsInPauses)).toEqual(new Set(['10/10 0/0 0/0']));
});
