// Where a task goes whose mount cannot create the volume of a plugin.
import { expect, test } from 'vitest';
import { EXTERNAL_LABEL } from '../../shared/api/stack_names.ts';
import type { Mount } from '../../shared/model/container.ts';
import { seededRandom } from '../../shared/random.ts';
import { harness } from '../../test/support/control_harness.ts';
import { containerSpec, node, task, taskSpec } from '../../test/support/objects.ts';
import { NodeResources } from './node_resources.ts';
import { confirmNode, placeGroup } from './placement.ts';

const REPORTED = { name: 'data', storage: 'shared', plugin: 'rclone', createdAt: 1, usedAt: 1 } as const;
const EXTERNAL = {
  noCopy: false,
  labels: { [EXTERNAL_LABEL]: 'true' },
  driver: { name: 'rclone', options: {} },
};

/** Both nodes have the plugin, and only n2 has the volume. */
async function scene(state: 'ready' | 'drained' | 'down' | 'unknown', volume?: Mount['volume']) {
  const { store, volumes } = await harness();
  const resources = new NodeResources(seededRandom(3));
  for (const id of ['n1', 'n2']) {
    const { description, status, spec } = node({ id });
    const own = id === 'n2' ? state : 'ready';
    const plugins = [{ type: 'Volume', name: 'rclone' }];
    resources.putNode(
      node({
        id,
        spec: { ...spec, availability: own === 'drained' ? 'drain' : 'active' },
        status: { ...status, state: own === 'drained' ? 'ready' : own },
        ...(description && { description: { ...description, engine: { ...description.engine, plugins } } }),
      }),
    );
  }
  volumes.replace('n1', []);
  volumes.replace('n2', state === 'unknown' ? undefined : [REPORTED]);
  const mount: Mount = {
    type: 'volume',
    source: 'data',
    target: '/data',
    readOnly: false,
    ...(volume && { volume }),
  };
  const spec = taskSpec({ container: containerSpec({ mounts: [mount] }) });
  return { resources, spec, sources: { view: store.view, places: volumes } };
}

test.each([
  ['no driver', 'ready', undefined, /^n2 n2$/],
  ['no driver', 'down', undefined, /volume data of the plugin rclone is missing on 1 node/],
  ['no driver', 'unknown', undefined, /waiting until all nodes have reported/],
  ['an external volume', 'ready', EXTERNAL, /^n2 n2$/],
  ['an external volume', 'drained', EXTERNAL, /volume data of the plugin rclone is missing on 1 node/],
  ['an external volume', 'down', EXTERNAL, /^n1 n1$/],
] as const)('tasks name %s, and the node with the volume is %s', async (_, state, volume, expected) => {
  const { resources, spec, sources } = await scene(state, volume);
  const tasks = [1, 2].map((slot) => task({ id: `t${slot}`, slot, spec }));
  const { assignments, unplaced } = placeGroup(resources, tasks, 0, sources);
  const results = [...assignments.map((one) => one.nodeId), ...unplaced.map((one) => one.explanation)];
  expect(results.join(' ')).toMatch(expected);
});

test('tasks leave a drained node once another node reports their external volume', async () => {
  const { resources, spec, sources } = await scene('drained', EXTERNAL);
  sources.places.change('n1', [REPORTED], []);
  const { assignments } = placeGroup(resources, [task({ id: 't1', spec })], 0, sources);
  expect(assignments).toMatchObject([{ nodeId: 'n1' }]);
});

test('a global task without a driver waits on a node that lacks the volume', async () => {
  const { resources, spec, sources } = await scene('ready');
  const { unplaced } = confirmNode(resources, task({ id: 't1', nodeId: 'n1', spec }), sources);
  expect(unplaced[0]?.explanation).toContain('volume data of the plugin rclone is missing');
});
