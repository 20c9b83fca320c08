// Moves of volumes beside everything else that people do: the real control API and loops, with simulated nodes.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { copiesOf } from '../../manager/data/homes/records.ts';
import { forgetRemoved } from '../../manager/data/homes/release.ts';
import { beginOperation, getOperation, putOperation } from '../../manager/operations/records.ts';
import type { OperationRunner } from '../../manager/operations/runner.ts';
import { SkeinError } from '../../shared/errors.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { dataClaim } from '../../shared/model/operation.ts';
import type { ServiceSpec, TaskSpec } from '../../shared/model/service.ts';
import type { DataMove, MovePhase } from '../../shared/model/volumes/data_move.ts';
import { isFolder } from '../../shared/model/volumes/volume.ts';
import type { MoveSteps } from '../../shared/protocol/move_steps.ts';
import { taskSpec } from '../support/objects.ts';
import { moveRunner } from './move_runner.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;
let mover: OperationRunner;
let failure: SkeinError | undefined;
let installedRounds: number[];
let source: string;
let target: string;

/** Each takes a second. */
function steps(_id: string, { round }: DataMove, signal: AbortSignal): MoveSteps {
  const giving =
    <T>(result: T) =>
    async () => {
      await loops.clock.sleep(1_000, signal);
      return failure === undefined ? result : Promise.reject(failure);
    };
  return {
    offer: giving({ volumes: [], shipped: [], bytes: 0, diskBytes: 0 }),
    accept: giving(undefined),
    mark: giving(1),
    copy: giving(true),
    flush: giving(undefined),
    install: () => {
      installedRounds.push(round);
      return giving([])();
    },
    confirm: giving(undefined),
    end: giving([]),
  };
}

function lead(): Promise<void> {
  mover = moveRunner(loops, steps);
  return mover.start();
}

function using(sources: readonly string[], over: Partial<TaskSpec> = {}): Partial<ServiceSpec> {
  const mounts = sources.map(
    (name, index) =>
      ({
        type: isFolder(name) ? 'bind' : 'volume',
        source: name,
        target: `/${index}`,
        readOnly: false,
      }) as const,
  );
  return {
    mode: { kind: 'replicated', replicas: 1 },
    task: taskSpec({ container: { ...taskSpec().container, mounts }, ...over }),
  };
}

const on = (nodeId: string) => ({
  placement: { constraints: [`node.id==${nodeId}`], preferences: [], maxReplicas: 0, platforms: [] },
});
const pass = () => loops.clock.advance(120_000);
const where = (name = 'db') =>
  loops
    .running(name)
    .map(({ nodeId }) => nodeId)
    .join();
const move = (to = target, name = 'data') =>
  loops.api.moveData({ name, from: '', to, author: 'bob' }, CONTEXT);
const drain = () => loops.api.moveData({ name: '', from: source, to: '', drainMs: 3_600_000 }, CONTEXT);
const last = async () => (await loops.api.listDataMoves(CONTEXT)).moves.at(-1)?.move;
const availability = () => loops.store.view.get('node', source)?.spec.availability;

async function reach(phase: MovePhase): Promise<void> {
  for (let turn = 0; turn < 200 && (await last())?.phase !== phase; turn += 1) {
    await loops.clock.advance(200);
  }
  expect((await last())?.phase).toBe(phase);
}

async function expectHome(nodeId: string): Promise<void> {
  await pass();
  const homes = copiesOf(loops.store.view, 'data').filter(({ state }) => state === 'home');
  expect([where(), ...homes.map((home) => home.nodeId)]).toEqual([nodeId, nodeId]);
}

beforeEach(async () => {
  failure = undefined;
  installedRounds = [];
  loops = new OperatedLoops();
  loops.behaviour = { ...loops.behaviour, stopMs: 1_000 };
  await loops.start(3);
  await lead();
  await loops.create('db', using(['data']));
  await pass();
  source = where();
  target = [...loops.store.view.all('node')].find(({ id }) => id !== source)?.id ?? '';
});
afterEach(async () => {
  await mover.stop();
  await loops.stop();
});

it('a group moves with all its volumes, and back', async () => {
  await loops.create('side', using(['data', 'logs']));
  await pass();
  const { moves } = await move();
  expect(moves).toMatchObject([{ move: { names: ['data', 'logs'] } }]);
  expect((await move()).moves[0]?.id).toBe(moves[0]?.id);
  await expectHome(target);
  expect(where('side')).toBe(target);
  expect(copiesOf(loops.store.view, 'logs')).toContainEqual(
    expect.objectContaining({ nodeId: source, state: 'left' }),
  );
  await move(source);
  await expectHome(source);
  await loops.clock.advance(3_600_000);
  expect(await last()).toBeUndefined();
});

it('the volumes of a removed service move together', async () => {
  await loops.change('db', using(['data', 'logs']));
  await pass();
  await loops.remove('db');
  await pass();
  await move();
  await pass();
  await loops.create('db', using(['data', 'logs']));
  await expectHome(target);
});

it('a report from before the arrival does not end the new home', async () => {
  await loops.remove('db');
  await move();
  await reach('done');
  loops.volumes.replace(target, []);
  await loops.store.update((tx) => forgetRemoved({ tx, places: loops.volumes }, target));
  expect(copiesOf(loops.store.view, 'data')).toHaveLength(2);
});

describe.each(['copying', 'stopping', 'syncing', 'switching'] as const)('while %s', (phase) => {
  beforeEach(async () => {
    await move();
    await reach(phase);
  });

  it.each<[string, () => Promise<unknown>]>([
    [
      'another leader',
      () =>
        mover
          .stop()
          .then(() => loops.changeLeader())
          .then(lead),
    ],
    ['an update', () => loops.change('db', using(['data'], { forceUpdate: 1 }))],
    ['a constraint that names the target', () => loops.change('db', using(['data'], on(target)))],
    [
      'a new service of the same name',
      () => loops.remove('db').then(() => loops.create('db', using(['data']))),
    ],
    [
      'a refused release',
      () =>
        expect(loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT)).rejects.toThrow(
          '--cancel data',
        ),
    ],
  ])('the move goes on after %s', async (_name, act) => {
    await act();
    await reach('switching');
    expect(where()).toBe('');
    await expectHome(target);
    expect(await last()).toMatchObject({ phase: 'done', untidy: [] });
  });

  it.each<[string, () => unknown]>([
    ['cancelled', () => loops.api.cancelDataMove({ ref: 'data', author: 'ann' }, CONTEXT)],
    ['not in the cluster', () => loops.removeNode(target)],
    ['a constraint keeps db', () => loops.change('db', using(['data'], on(source)))],
    [
      'cut off',
      () => {
        failure = new SkeinError('unavailable', 'test', 'cut off');
      },
    ],
  ])('the data stays, with the reason "%s"', async (reason, act) => {
    await act();
    await expectHome(source);
    expect(await last()).toMatchObject({ phase: 'failed', error: expect.stringContaining(reason) });
  });
});

it.each<[string, () => Promise<unknown>]>([
  ['--constraint-rm', () => loops.change('db', using(['data'], on(source)))],
  ['bound folder /srv/db', () => loops.change('db', using(['data', '/srv/db']))],
  ['is a home or in use', () => loops.create('other', using(['data'], on(target)))],
  ['would not follow', () => loops.create('all', { ...using(['data']), mode: { kind: 'global' } })],
  [
    'would not start again',
    () =>
      loops.create('once', using(['data'], { restart: { condition: 'none', delayMs: 0, maxAttempts: 0 } })),
  ],
  [
    'insufficient resources',
    () =>
      loops.change(
        'db',
        using(['data'], {
          resources: {
            limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
            reservations: { nanoCpus: 1e15, memoryBytes: 0, generic: [] },
          },
        }),
      ),
  ],
  ['upgrade', () => loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-moves'))],
])('a move is refused with "%s"', async (message, arrange) => {
  await arrange();
  await pass();
  await expect(loops.api.moveData({ name: 'data', from: source, to: target }, CONTEXT)).rejects.toThrow(
    message,
  );
});

it('a drain moves the volumes while their services run, and names the folders', async () => {
  await loops.create('files', using(['/srv/files'], on(source)));
  await pass();
  const { moves, notes } = await drain();
  expect(notes).toEqual([expect.stringContaining('folder /srv/files cannot leave')]);
  await loops.clock.advance(3_000);
  expect([where(), availability()]).toEqual([source, 'pause']);
  await expectHome(moves[0]?.move.to.nodeId ?? '');
  expect(availability()).toBe('drain');
});

it('a move that breaks after the stop ends its drain, so that the service runs again', async () => {
  await drain();
  await reach('syncing');
  failure = new SkeinError('unavailable', 'test', 'cut off');
  await loops.clock.advance(5_000);
  expect([where(), availability()]).toEqual([source, 'active']);
});

it('a task that waits for a drained node names the move, and follows it', async () => {
  await loops.api.drainNode({ ref: source, withinMs: 0 }, CONTEXT);
  await pass();
  expect(
    loops
      .tasks('db')
      .map(({ status }) => status.error)
      .join(),
  ).toContain('`skein volume move data NODE`');
  await move();
  await expectHome(target);
});

describe.each([
  ['operation', FEATURE_PLUGINS],
  ['volume', FEATURE_PLUGINS.filter(({ name }) => name !== 'operations')],
] as const)('a move in the table %s', (table, features) => {
  let id: string;
  const shown = () => loops.api.getOperation({ ref: id.slice(0, 6), after: '' }, CONTEXT);
  const elect = async () => {
    await mover.stop();
    await lead();
    await loops.clock.advance(100);
  };

  beforeEach(async () => {
    await loops.store.update((tx) => {
      for (const node of [...tx.all('node')].filter((one) => one.id === source)) {
        tx.update('node', { ...node, role: 'manager' });
      }
    });
    await loops.setFeatures(features);
    id = (await move()).moves[0]?.id ?? '';
  });

  it('is listed with its author, and stays in that table after an upgrade', async () => {
    await reach('syncing');
    await loops.setFeatures(FEATURE_PLUGINS);
    expect(await loops.api.listOperations(CONTEXT)).toMatchObject([
      { id, kind: 'move', state: 'running', phase: 'syncing', author: 'bob', claims: ['data data'] },
    ]);
    await expectHome(target);
    expect(await shown()).toMatchObject({ state: 'done', error: '' });
    expect(loops.store.view.get(table, id)).toBeDefined();
    expect(loops.store.view.count('operation')).toBe(table === 'operation' ? 1 : 0);
  });

  it('is cancelled as an operation', async () => {
    await reach('syncing');
    await loops.api.cancelOperation({ ref: id.slice(0, 6), author: 'ann' }, CONTEXT);
    expect(await shown()).toMatchObject({ state: 'cancelled', cancelledBy: 'ann' });
    await expectHome(source);
    expect(await last()).toMatchObject({ phase: 'failed', untidy: [] });
  });

  it('is installed in the round that sealed it, also by the next leader', async () => {
    await reach('switching');
    await elect();
    await expectHome(target);
    expect(installedRounds).toEqual([1, 1]);
  });

  it('survives an error after twelve elections', async () => {
    for (let count = 0; count < 12; count += 1) {
      await elect();
    }
    failure = new SkeinError('unavailable', 'test', 'cut off');
    await loops.clock.advance(1_200);
    expect(await shown()).toMatchObject({ state: 'running', error: 'cut off' });
    failure = undefined;
    await expectHome(target);
  });
});

it('a drain waits for a move that waits for its turn, and the service runs meanwhile', async () => {
  await mover.stop();
  const end = { nodeId: target, hostname: target };
  const work = {
    names: [],
    from: end,
    to: end,
    phase: 'copying',
    since: 0,
    sealedRound: 0,
    setAside: [],
  } as const;
  const wish = { id: 'first', subject: '', author: '', claims: [dataClaim('data')] };
  await loops.store.update((tx) => beginOperation(tx, { ...wish, kind: 'move', move: work }));
  const { moves } = await drain();
  expect(moves).toMatchObject([{ waitsFor: 'first' }]);
  await pass();
  expect([where(), availability()]).toEqual([source, 'pause']);
  await loops.store.update((tx) => {
    const first = getOperation(tx, 'first');
    return first && putOperation(tx, { ...first, state: 'done' });
  });
  await lead();
  await expectHome(moves[0]?.move.to.nodeId ?? '');
  expect(availability()).toBe('drain');
});
