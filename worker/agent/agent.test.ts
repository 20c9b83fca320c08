// Sessions with the managers as transcripts on a virtual clock.
import { beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { reviseView } from '../../shared/model/networks/view_revision.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';
import type { LogService } from '../../shared/protocol/logs.ts';
import { seededRandom } from '../../shared/random.ts';
import { networkViewDigest } from '../../shared/wire/calls/view.ts';
import { VirtualClock, settle } from '../../test/support/virtual_clock.ts';
import type { AddressClaims } from '../address_claim/api.ts';
import { Agent } from './agent.ts';
import type { AssignmentDelta } from './assignment_set.ts';
import { NO_VOLUMES } from './test/no_volumes.ts';
import type { VolumeSource } from './volume_teller.ts';
import { FakeManagers } from './test/fake_dispatcher.ts';
import { SAMPLE_DESCRIPTION, sampleTask, sampleView, taskId } from './test/samples.ts';

const MANAGERS = [
  { nodeId: 'm1', address: 'a:2377' },
  { nodeId: 'm2', address: 'b:2377' },
];

const unused = (): never => {
  throw new Error('no test asks for logs');
};
const NO_LOGS: LogService = { subscribe: unused, listen: unused, publish: unused };

const NO_CLAIMS: AddressClaims = {
  enter: () => undefined,
  exit: () => undefined,
  leave: () => undefined,
  opened: () => undefined,
  closed: () => undefined,
  assigned: () => [],
  unassigned: () => undefined,
  refused: () => undefined,
};

class Scene {
  readonly clock = new VirtualClock();
  readonly managers = new FakeManagers();
  readonly applied: string[] = [];
  isLeaderless = false;
  private readonly listeners = new Set<(update: StatusUpdate) => void>();
  viewApplied: (networkId: string, version: number) => void = () => undefined;
  readonly agent: Agent;

  constructor(
    pending: readonly StatusUpdate[] = [],
    claims: AddressClaims = NO_CLAIMS,
    volumes: VolumeSource = NO_VOLUMES,
  ) {
    this.agent = new Agent(
      {
        clock: this.clock,
        random: seededRandom(1),
        log: silentLogger,
        dialer: {
          dispatcher: (address) => this.managers.dispatcher(address),
          logs: () => NO_LOGS,
        },
        logs: { serve: () => Promise.resolve() },
        channels: { join: () => undefined, stop: () => undefined },
        volumes,
        claims,
        absence: {
          begin: () => {
            this.isLeaderless = true;
          },
          end: () => {
            this.isLeaderless = false;
          },
        },
        tasks: {
          apply: (delta, full) => this.applied.push(`${full ? 'full' : 'more'} ${describeDelta(delta)}`),
          drained: (ids) => this.applied.push(`drained ${ids.join(' ')}`),
          statuses: () => pending,
          onStatus: (listener) => {
            this.listeners.add(listener);
            return () => this.listeners.delete(listener);
          },
        },
        network: {
          setIdentity: (identity) => this.applied.push(`identity ${identity.overlayIndex}`),
          setView: (view) => this.applied.push(`view ${view.networkId}@${view.version}`),
          removeView: (id) => this.applied.push(`no view ${id}`),
          retainViews: async () => undefined,
          onEncryption: () => () => undefined,
          onApplied: (listener) => {
            this.viewApplied = listener;
            return () => undefined;
          },
        },
      },
      {
        nodeId: 'n1',
        managers: MANAGERS,
        description: SAMPLE_DESCRIPTION,
        address: '10.0.0.1',
        vtepAddress: '10.0.0.1',
      },
    );
  }

  status(number: number, state: StatusUpdate['status']['state']): void {
    const { status } = sampleTask(taskId(number));
    for (const listener of [...this.listeners]) {
      listener({ taskId: taskId(number), status: { ...status, state } });
    }
  }
}

function describeDelta(delta: AssignmentDelta): string {
  const short = (id: string): string => id.replace(/0+$/, '');
  return [
    ...delta.updatedTasks.map((task) => `+${short(task.id)}`),
    ...delta.removedTasks.map((id) => `-${short(id)}`),
  ].join(' ');
}

describe('the agent', () => {
  let scene: Scene;
  beforeEach(() => {
    scene = new Scene();
  });

  it('asks the leader that another manager names', async () => {
    scene.managers.leader = 'b:2377';
    await scene.agent.start();
    await scene.clock.advance(150);
    expect(scene.managers.transcript).toEqual(['a:2377 refuses', 'b:2377 accepts', 'register']);
    expect(scene.agent.connection()).toMatchObject({ state: 'connected', managerAddress: 'b:2377' });
    await scene.agent.stop();
  });

  it.each([
    ['a session begins', () => Object.assign(scene.managers, { leader: 'b:2377' })],
    ['its managers change', () => scene.agent.move({ managers: MANAGERS, address: '', vtepAddress: '' })],
  ])('remembers that its node was removed until %s', async (_, change) => {
    scene.managers.remover = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(1_000);
    scene.managers.remover = '';
    await scene.clock.advance(1_000);
    expect(scene.agent.connection()).toMatchObject({ error: 'not the leader', isRemoved: true });
    change();
    await scene.clock.advance(10_000);
    expect(scene.agent.connection()).not.toHaveProperty('isRemoved');
    await scene.agent.stop();
  });

  it('remembers a manager with another root while it asks the others', async () => {
    scene.managers.stranger = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(1_000);
    scene.managers.stranger = '';
    await scene.clock.advance(1_000);
    expect(scene.agent.connection()).toMatchObject({ error: 'not the leader', stranger: 'a:2377' });
    await scene.agent.stop();
  });

  it('counts as without a leader from its start or the end of a session until assignments come', async () => {
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(10);
    expect(scene.isLeaderless).toBe(true);
    scene.managers.tell({
      kind: 'assignments',
      mode: 'full',
      base: 0,
      sequence: 1,
      changes: [],
      more: false,
    });
    await scene.clock.advance(10_000);
    expect(scene.isLeaderless).toBe(false);
    scene.managers.fail();
    await scene.clock.advance(10);
    expect(scene.isLeaderless).toBe(true);
    await scene.agent.stop();
    expect(scene.isLeaderless).toBe(false);
  });

  it('tells a description that changes while its registration is on the way', async () => {
    const description = { ...SAMPLE_DESCRIPTION, trustRootPem: 'another root' };
    scene.managers.leader = 'a:2377';
    scene.managers.beforeAnswer = () => scene.agent.describe(description);
    await scene.agent.start();
    await scene.clock.advance(10);
    expect(scene.managers.received).toMatchObject([
      { kind: 'register', description: SAMPLE_DESCRIPTION },
      { kind: 'describe', description },
    ]);
    await scene.agent.stop();
  });

  it('reconnects to the same manager with its new description', async () => {
    const description = { ...SAMPLE_DESCRIPTION, trustRootPem: 'another root' };
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(10);
    scene.agent.reconnect(description);
    await scene.clock.advance(150);
    expect(scene.managers.transcript).toEqual(['a:2377 accepts', 'register', 'a:2377 accepts', 'register']);
    expect(scene.managers.received.at(-1)).toMatchObject({ kind: 'register', description });
    await scene.agent.stop();
  });

  it('finds a new leader within a second, and sends unacknowledged states again', async () => {
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(10);
    scene.status(1, 'preparing');
    scene.status(1, 'running');
    await settle();
    scene.managers.fail();
    await scene.clock.advance(2_000);
    scene.status(2, 'running');
    scene.managers.transcript.length = 0;
    scene.managers.leader = 'b:2377';
    await scene.clock.advance(1_000);
    expect(scene.managers.transcript.filter((line) => !line.endsWith('refuses'))).toEqual([
      'b:2377 accepts',
      'register',
      'status #1: task1 running, task2 running',
    ]);
    await scene.agent.stop();
  });

  it('tells a restored leader each acknowledged state that it lacks', async () => {
    const at = (number: number, state: StatusUpdate['status']['state']) => {
      const task = sampleTask(taskId(number));
      return { ...task, status: { ...task.status, state } };
    };
    const onNode = [
      at(1, 'shutdown'),
      at(2, 'running'),
      at(3, 'running'),
      at(4, 'preparing'),
      at(5, 'running'),
    ];
    const restored = [at(1, 'running'), at(2, 'running'), at(3, 'starting'), at(4, 'assigned')];
    const { agent, clock, managers } = new Scene(onNode.map(({ id, status }) => ({ taskId: id, status })));
    managers.leader = 'a:2377';
    await agent.start();
    await clock.advance(10);
    managers.tell({ kind: 'status-ack', sequence: 1 });
    await settle();
    managers.fail();
    managers.leader = 'b:2377';
    await clock.advance(1_000);
    managers.transcript.length = 0;
    const changes = restored.map((task) => ({ action: 'update', item: { kind: 'task', task } }) as const);
    managers.tell({ kind: 'assignments', mode: 'full', base: 0, sequence: 1, changes, more: false });
    await settle();
    expect(managers.transcript).toEqual(['status #1: task1 shutdown, task3 running, task4 preparing']);
    await agent.stop();
  });

  it('leaves a silent manager, and asks it again when no other one leads', async () => {
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(5_000);
    expect(scene.agent.connection().state).toBe('connected');
    scene.managers.answering = false;
    await scene.clock.advance(2_500);
    expect(scene.agent.connection().state).toBe('connected');
    await scene.clock.advance(1_100);
    expect(scene.managers.transcript.at(-1)).toBe('b:2377 refuses');
    await scene.clock.advance(2_000);
    expect(scene.managers.transcript.filter((line) => line === 'register')).toHaveLength(2);
    await scene.agent.stop();
  });

  it('applies increments, and asks for a full set when one is missing', async () => {
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(10);
    const update = (number: number) =>
      ({ action: 'update', item: { kind: 'task', task: sampleTask(taskId(number)) } }) as const;
    const { managers } = scene;
    managers.tell({
      kind: 'assignments',
      mode: 'full',
      base: 0,
      sequence: 1,
      changes: [update(1), update(2)],
      more: false,
    });
    managers.tell({
      kind: 'assignments',
      mode: 'increment',
      base: 1,
      sequence: 2,
      changes: [update(3), { action: 'remove', kind: 'task', id: taskId(1) }],
      more: false,
    });
    const late = { kind: 'assignments', mode: 'increment', base: 3, sequence: 4 } as const;
    managers.tell({ ...late, changes: [update(9)], more: false });
    await settle();
    expect(managers.transcript.at(-1)).toBe('resync');
    const full = { kind: 'assignments', mode: 'full', base: 0, sequence: 4 } as const;
    managers.tell({ ...full, changes: [update(3)], more: false });
    managers.tell({ kind: 'drained', taskIds: ['x'] });
    await settle();
    expect(scene.applied).toEqual([
      'full +task1 +task2',
      'more +task3 -task1',
      'full +task3 -task2',
      'drained x',
    ]);
    await scene.agent.stop();
  });

  it('names its views to the next leader, whose full set may revise them', async () => {
    const { managers, clock } = scene;
    const view = sampleView('net');
    const full = { kind: 'assignments', mode: 'full', base: 0, sequence: 1, more: false } as const;
    managers.leader = 'a:2377';
    await scene.agent.start();
    await clock.advance(10);
    managers.tell({ ...full, changes: [{ action: 'update', item: { kind: 'view', view } }] });
    await settle();
    managers.fail();
    managers.leader = 'b:2377';
    await clock.advance(1_000);
    const named = managers.received.flatMap((one) => (one.kind === 'register' ? [one.heldViews] : []));
    expect(named).toEqual([[], [{ networkId: 'net', digest: networkViewDigest(view) }]]);
    const revision = reviseView({ ...view, version: 7 }, { ...view, version: 9 });
    managers.tell({ ...full, changes: [{ action: 'revise', revision }] });
    await settle();
    expect(scene.applied.filter((line) => line.includes('view'))).toEqual(['view net@1', 'view net@9']);
    await scene.agent.stop();
  });

  it('applies a full set of several messages only when it is complete', async () => {
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(10);
    const task = (number: number) =>
      ({ action: 'update', item: { kind: 'task', task: sampleTask(taskId(number)) } }) as const;
    const view = { action: 'update', item: { kind: 'view', view: sampleView('mesh') } } as const;
    const { managers } = scene;
    const full = { kind: 'assignments', mode: 'full', base: 0 } as const;
    const next = { kind: 'assignments', mode: 'increment' } as const;
    managers.tell({ ...full, sequence: 1, changes: [task(1), task(2), task(3), view], more: false });
    await settle();
    expect(scene.applied.splice(0)).toEqual(['view mesh@1', 'full +task1 +task2 +task3']);
    managers.tell({ ...full, sequence: 2, changes: [task(1)], more: true });
    managers.tell({ ...next, base: 2, sequence: 3, changes: [task(2)], more: true });
    await settle();
    expect(scene.applied).toEqual([]);
    managers.tell({ ...next, base: 3, sequence: 4, changes: [view], more: false });
    managers.tell({ ...next, base: 4, sequence: 5, changes: [task(4)], more: false });
    await settle();
    expect(scene.applied).toEqual(['view mesh@1', 'full +task1 +task2 -task3', 'more +task4']);
    expect(managers.transcript).not.toContain('resync');
    await scene.agent.stop();
  });

  it('remembers the managers, gives the network its identity, and reports applied views', async () => {
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(10);
    scene.managers.tell({
      kind: 'session',
      managers: [{ nodeId: 'm3', address: 'c:2377' }],
      desiredRole: 'worker',
      availability: 'active',
      overlayIndex: 7,
      dataPathPort: 4789,
      rootCertPem: '',
    });
    scene.viewApplied('net1', 5);
    await settle();
    expect(scene.applied).toEqual(['identity 7']);
    expect(scene.managers.transcript.at(-1)).toBe('views-applied net1@5');
    scene.managers.fail();
    await scene.clock.advance(2_000);
    expect(scene.managers.transcript).toContain('c:2377 refuses');
    await scene.agent.stop();
    expect(scene.agent.connection().state).toBe('disconnected');
  });

  it('changes nothing on the node without a leader', async () => {
    await scene.agent.start();
    await scene.clock.advance(60_000);
    expect(scene.applied).toEqual([]);
    // Twenty quick tries come first. Then the pauses grow up to 8 s.
    expect(scene.managers.transcript.length).toBeGreaterThan(20);
    expect(scene.managers.transcript.length).toBeLessThan(45);
    await scene.agent.stop();
  });

  it('asks each new leader to move its tasks, and waits until none runs', async () => {
    const pending = [
      { taskId: taskId(1), status: { ...sampleTask(taskId(1)).status, state: 'running' } },
    ] as const;
    const running: StatusUpdate[] = [...pending];
    scene = new Scene(running);
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await scene.clock.advance(10);
    let isOver = false;
    const over = scene.agent.handOver().then(() => {
      isOver = true;
    });
    await settle();
    expect(scene.managers.transcript.at(-1)).toBe('leaving');
    scene.managers.fail();
    scene.managers.transcript.length = 0;
    scene.managers.leader = 'b:2377';
    await scene.clock.advance(2_000);
    expect(scene.managers.transcript).toContain('leaving');
    expect(isOver).toBe(false);
    running.length = 0;
    scene.status(1, 'shutdown');
    await over;
    await scene.agent.stop();
  });

  it('leaves when the manager ends the stream after the farewell', async () => {
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await settle();
    let isOver = false;
    const left = scene.agent.leave().then(() => {
      isOver = true;
    });
    scene.managers.tell({ kind: 'heartbeat', heartbeatPeriodMs: 1_000 });
    await settle();
    expect([scene.managers.transcript.at(-1), isOver]).toEqual(['farewell', false]);
    scene.managers.fail();
    await left;
  });

  it('says farewell when its machine stops, and keeps the addresses of plain containers', async () => {
    let releases = 0;
    scene = new Scene([], {
      ...NO_CLAIMS,
      leave: () => {
        releases += 1;
      },
    });
    scene.managers.leader = 'a:2377';
    await scene.agent.start();
    await settle();
    const down = scene.agent.bidFarewell();
    await settle();
    expect([scene.managers.transcript.at(-1), releases]).toEqual(['farewell', 0]);
    await scene.clock.advance(2_000);
    await down;
  });

  it('leaves at once without a session', async () => {
    await scene.agent.start();
    await settle();
    await scene.agent.leave();
    expect(scene.managers.transcript).not.toContain('farewell');
  });

  it('limits the wait for its tasks to move, and does not wait without a session', async () => {
    const status = { ...sampleTask(taskId(1)).status, state: 'running' as const };
    scene = new Scene([{ taskId: taskId(1), status }]);
    await scene.agent.start();
    await scene.agent.handOver();
    scene.managers.leader = 'a:2377';
    await scene.clock.advance(5_000);
    const over = scene.agent.handOver();
    await scene.clock.advance(31_000);
    await over;
    await scene.agent.stop();
  });
});
