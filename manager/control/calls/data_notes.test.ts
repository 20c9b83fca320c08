import { describe, expect, it, vi } from 'vitest';
import type { Task } from '../../../shared/model/task.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { containerSpec, node, service, task, taskSpec } from '../../../test/support/objects.ts';

const HOUR = 3_600_000;
const mount = { type: 'volume', source: 'data', target: '/data', readOnly: false } as const;
const spec = taskSpec({ container: containerSpec({ mounts: [mount] }) });
const shipping = taskSpec({
  container: containerSpec({
    mounts: [{ ...mount, volume: { noCopy: false, labels: { 'skein.files': 'archive' } } }],
  }),
});

function ran(id: string, nodeId: string, desiredState: Task['desiredState']): Task {
  const base = task({ id, nodeId, spec, serviceId: 'db', desiredState });
  const container = { containerId: id, pid: 1, exitCode: 0 };
  return { ...base, status: { ...base.status, state: 'running', container } };
}

/** What `service ps` shows of a replica on n2, which ran on n1 before if `moved`, and on n2 before that if `returned`. */
async function noteOf(scene: {
  readonly moved: boolean;
  readonly returned?: boolean;
  readonly isShipped?: boolean;
  readonly n1: 'ready' | 'down';
  readonly volumes: Readonly<Record<string, number>>;
}): Promise<string> {
  const { api, store, volumes, clock, context } = await harness((tx) => {
    const base = node({ id: 'n1' });
    tx.create('node', { ...base, status: { ...base.status, state: scene.n1 } });
    tx.create('node', node({ id: 'n2' }));
    tx.create('service', service({ id: 'db' }));
    if (scene.returned === true) {
      tx.create('task', ran('older', 'n2', 'shutdown'));
    }
    if (scene.moved) {
      tx.create('task', ran('old', 'n1', 'shutdown'));
    }
  });
  await clock.advance(HOUR);
  const begun = store.now();
  await store.update((tx) =>
    tx.create('task', { ...ran('new', 'n2', 'running'), spec: scene.isShipped ? shipping : spec }),
  );
  for (const [nodeId, ageMs] of Object.entries(scene.volumes)) {
    volumes.replace(nodeId, [{ name: 'data', createdAt: begun - ageMs, usedAt: begun }]);
  }
  return (await api.getTask({ ref: 'new' }, context)).status.error;
}

describe('where the data of a replica is', () => {
  it.each([
    [
      'moved from a dead node',
      { moved: true, n1: 'down', volumes: { n2: 0 } },
      'data is on n1 (down): volume data began empty here',
    ],
    [
      'a volume of shipped files',
      { moved: true, isShipped: true, n1: 'down', volumes: { n2: 0 } },
      'data is on n1 (down): volume data began with the shipped files here',
    ],
    [
      'the dead node is back',
      { moved: true, n1: 'ready', volumes: { n1: HOUR, n2: 0 } },
      'data is on n1: volume data began empty here',
    ],
    [
      'a new service while the node is down',
      { moved: false, n1: 'down', volumes: { n1: HOUR, n2: 0 } },
      'data is on n1 (down): volume data began empty here',
    ],
    ['returned to an older volume', { moved: true, n1: 'ready', volumes: { n1: HOUR, n2: HOUR } }, ''],
    [
      'returned soon after it had moved away',
      { moved: true, returned: true, n1: 'ready', volumes: { n1: 0, n2: 0 } },
      '',
    ],
    ['a first start', { moved: false, n1: 'ready', volumes: { n2: 0 } }, ''],
  ] as const)('%s', async (_title, scene, note) => {
    expect(await noteOf(scene)).toBe(note);
  });
});

it('a list searches the nodes once for all replicas with the same volume', async () => {
  const { api, volumes, context } = await harness((tx) => {
    for (const slot of [1, 2, 3]) {
      tx.create('task', { ...ran(`t${slot}`, `n${slot}`, 'running'), slot });
    }
  });
  const search = vi.spyOn(volumes, 'nodesWith');
  expect(await api.listTasks({ filters: {} }, context)).toHaveLength(3);
  expect(search).toHaveBeenCalledOnce();
});
