// Where replicas with a plain volume go: each case is a cluster, who ran where, and what the scheduler decides.
import { describe, expect, it } from 'vitest';
import type { Node } from '../../shared/model/node.ts';
import type { Endpoint, TaskSpec } from '../../shared/model/service.ts';
import type { Task, TaskState } from '../../shared/model/task.ts';
import { seededRandom } from '../../shared/random.ts';
import { containerSpec, node, task, taskSpec } from '../../test/support/objects.ts';
import type { ReadView } from '../store/api.ts';
import { VolumePlaces } from '../store/volume_places.ts';
import { NodeResources } from './node_resources.ts';
import { placeGroup } from './placement.ts';

const NOW = 1_000_000;

function withVolume(source = 'data', labels: Readonly<Record<string, string>> = {}): TaskSpec {
  const volume = { noCopy: false, labels };
  return taskSpec({
    container: containerSpec({
      mounts: [{ type: 'volume', source, target: '/data', readOnly: false, volume }],
    }),
  });
}

const WAITING = withVolume('data', { 'skein.wait-for-data': 'true' });

/** `db.1@n2 down`: slot 1 of db had a task on n2, in this state. Later ones are newer. */
interface Past {
  readonly slot: number;
  readonly nodeId: string;
  readonly state: TaskState;
  readonly wanted?: boolean;
}

interface Scene {
  readonly nodes: Readonly<Record<string, 'up' | 'down' | 'drained'>>;
  readonly past?: readonly Past[];
  /** Volumes that nodes told of, with the time of their last use. */
  readonly volumes?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly slots: readonly number[];
  readonly spec?: TaskSpec;
  /** `ready`: it starts when the others of its slot have ended. */
  readonly desiredState?: TaskState;
  readonly endpoint?: Endpoint;
}

/** `1@n2 2: no suitable node (…)` */
function decide({ nodes, past = [], volumes = {}, slots, spec = withVolume(), ...over }: Scene): string {
  const resources = new NodeResources(seededRandom(3));
  for (const [id, how] of Object.entries(nodes)) {
    const base = node({ id });
    const over: Partial<Node> = {
      status: { ...base.status, state: how === 'down' ? 'down' : 'ready' },
      spec: { ...base.spec, availability: how === 'drained' ? 'drain' : 'active' },
    };
    resources.putNode(node({ id, ...over }));
  }
  const meta = (createdAt: number) => ({ version: 0, createdAt, updatedAt: createdAt });
  const before = past.map(({ slot, nodeId, state, wanted = false }, index): Task => {
    const base = task({ id: `old${index}`, slot, nodeId, spec, meta: meta(index), ...over });
    const container = { containerId: 'c', pid: 1, exitCode: 0 };
    const status = { ...base.status, state, container, timestamp: 0 };
    return { ...base, desiredState: wanted ? 'running' : 'shutdown', status };
  });
  for (const one of before) {
    resources.noteTask(one, NOW);
  }
  const places = new VolumePlaces();
  for (const [id, named] of Object.entries(volumes)) {
    places.replace(
      id,
      Object.entries(named).map(([name, usedAt]) => ({ name, createdAt: 0, usedAt })),
    );
  }
  const fresh = slots.map((slot): Task => {
    const base = task({
      id: `new${slot}`,
      slot,
      spec,
      meta: meta(NOW),
      ...over,
    });
    return { ...base, status: { ...base.status, state: 'pending' } };
  });
  const view = {
    tasksBySlot: (_service: string, slot: number) => [...before, ...fresh].filter((one) => one.slot === slot),
    tasksByService: () => [...before, ...fresh],
    get: () => undefined,
  } as unknown as ReadView;
  const plan = placeGroup(resources, fresh, NOW, { view, places });
  return [
    ...plan.assignments.map((one) => `${one.task.slot}@${one.nodeId}`),
    ...plan.unplaced.map((one) => `${one.task.slot}: ${one.explanation}`),
  ]
    .sort()
    .join(' ');
}

const ON_PORT: Endpoint = {
  spec: { mode: 'vip', ports: [] },
  ports: [{ name: '', protocol: 'tcp', target: 5432, published: 5432, mode: 'host' }],
  virtualIps: [],
};
const LARGE: TaskSpec = {
  ...withVolume(),
  resources: {
    limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
    reservations: { nanoCpus: 0, memoryBytes: 3 * 2 ** 30, generic: [] },
  },
};
const UP = { n1: 'up', n2: 'up', n3: 'up' } as const;

describe('a replica with a plain volume', () => {
  it.each<readonly [string, Scene, string]>([
    [
      'returns to the node where it ran',
      { nodes: UP, past: [{ slot: 1, nodeId: 'n2', state: 'failed' }], slots: [1] },
      '1@n2',
    ],
    [
      'as does each of several',
      {
        nodes: UP,
        past: ['n3', 'n1', 'n2'].map((nodeId, index) => ({ slot: index + 1, nodeId, state: 'shutdown' })),
        slots: [1, 2, 3],
      },
      '1@n3 2@n1 3@n2',
    ],
    [
      'while the old one still serves (start-first)',
      { nodes: UP, past: [{ slot: 1, nodeId: 'n2', state: 'running', wanted: true }], slots: [1] },
      '1@n2',
    ],
    [
      'does not mind the memory that its old task frees before it starts',
      {
        nodes: UP,
        past: [{ slot: 1, nodeId: 'n2', state: 'running' }],
        slots: [1],
        spec: LARGE,
        desiredState: 'ready',
      },
      '1@n2',
    ],
    [
      'waits for the port of the host that its old task frees',
      { nodes: UP, past: [{ slot: 1, nodeId: 'n2', state: 'running' }], slots: [1], endpoint: ON_PORT },
      '1: no suitable node (host-mode port already in use on 1 node)',
    ],
    [
      'starts elsewhere at once when that node is down',
      {
        nodes: { ...UP, n2: 'down' },
        past: [
          { slot: 1, nodeId: 'n2', state: 'running' },
          { slot: 2, nodeId: 'n1', state: 'running', wanted: true },
        ],
        slots: [1],
      },
      '1@n3',
    ],
    [
      'stays where its newest data is after the first node came back',
      {
        nodes: UP,
        past: [
          { slot: 1, nodeId: 'n2', state: 'orphaned' },
          { slot: 1, nodeId: 'n3', state: 'shutdown' },
        ],
        slots: [1],
      },
      '1@n3',
    ],
    [
      'leaves a node that it shared with another replica for its own older data',
      {
        nodes: UP,
        past: [
          { slot: 1, nodeId: 'n2', state: 'orphaned' },
          { slot: 2, nodeId: 'n3', state: 'running', wanted: true },
          { slot: 1, nodeId: 'n3', state: 'shutdown' },
        ],
        slots: [1],
      },
      '1@n2',
    ],
    [
      'of a new service goes where the volume is, last used first',
      { nodes: UP, volumes: { n1: { data: 5 }, n2: { other: 9 }, n3: { data: 7 } }, slots: [1] },
      '1@n3',
    ],
    [
      'does not go where somebody removed the volume',
      {
        nodes: { n1: 'up', n2: 'up' },
        past: [
          { slot: 2, nodeId: 'n1', state: 'running', wanted: true },
          { slot: 1, nodeId: 'n1', state: 'shutdown' },
        ],
        volumes: { n1: {}, n2: {} },
        slots: [1],
      },
      '1@n2',
    ],
    [
      'finds a volume that is named after its slot',
      {
        nodes: UP,
        spec: withVolume('data-{{.Task.Slot}}'),
        volumes: { n1: { 'data-2': 1 }, n2: { 'data-3': 1 }, n3: { 'data-1': 1 } },
        slots: [1, 2, 3],
      },
      '1@n3 2@n1 3@n2',
    ],
  ])('%s', (_title, scene, decision) => {
    expect(decide(scene)).toBe(decision);
  });

  it.each<readonly [string, Scene, string]>([
    [
      'waits for the node where it ran',
      { nodes: { ...UP, n2: 'down' }, past: [{ slot: 1, nodeId: 'n2', state: 'running' }], slots: [1] },
      '1: no suitable node (volume data has its data on n2, which is down)',
    ],
    [
      'waits for a node that told of the volume, one replica for each',
      {
        nodes: { ...UP, n2: 'drained' },
        volumes: { n1: { data: 1 }, n2: { data: 1 }, n3: {} },
        slots: [1, 2, 3],
      },
      '1@n1 2: no suitable node (volume data has its data on n2, which is drained) 3@n3',
    ],
    ['does not wait when there is no data yet', { nodes: { n1: 'up', n2: 'down' }, slots: [1] }, '1@n1'],
  ])('that asks to wait %s', (_title, scene, decision) => {
    expect(decide({ ...scene, spec: WAITING })).toBe(decision);
  });
});
