// A rollout loses its leader after each of its commits in turn. Its client is gone as soon as it has submitted the plan.
import { expect, it } from 'vitest';
import { openOperations } from '../../../manager/operations/records.ts';
import { releasesOf } from '../../../manager/stacks/release_configs.ts';
import type { Commit, ReadView } from '../../../manager/store/api.ts';
import { hasEnded, phaseOf } from '../../../shared/model/operation.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { RolloutWish } from '../../../shared/model/stack.ts';
import { isContainerTask, type Task } from '../../../shared/model/task.ts';
import { taskSpec } from '../../support/objects.ts';
import { JOB, servicesIn, stackSpec, submission } from '../../support/rollouts.ts';
import { applyFault } from '../faults/apply_fault.ts';
import { localContext } from '../machine/agent_process.ts';
import { Ledger } from '../operator/ledger.ts';
import { Terminal } from '../operator/terminal.ts';
import { Simulation } from '../simulation.ts';

const LEADER_DIES = { kind: 'leader-dies', at: 0, forMs: 1_000, who: 0, other: 0, amount: 0 } as const;
const HISTORY_MS = 3_600_000;
const SETTLE_MS = 120_000;
const EXIT_CODES = new Map([
  ['job1', 0],
  ['job2', 0],
  ['broken', 1],
]);
/** The death of a leader takes no task with it. */
const ON_WORKERS = taskSpec({
  placement: { constraints: ['node.role==worker'], preferences: [], maxReplicas: 0, platforms: [] },
  restart: { condition: 'on-failure', delayMs: 100, maxAttempts: 0 },
});

it.each([
  {
    image: 'v2',
    state: 'deployed',
    services: ['db v2 global', 'job job2 replicated-job', 'new v2 replicated', 'web v2 replicated'],
    phases: ['waiting', 'sending', 'watching', 'finishing', 'done'],
  },
  {
    image: 'broken',
    state: 'failed',
    services: [
      'db v1 replicated',
      'job job2 replicated-job',
      'old v1 replicated',
      'rival v1 replicated',
      'web v1 replicated',
    ],
    phases: ['waiting', 'sending', 'watching', 'undoing', 'failed'],
  },
])('a rollout is $state once and runs its job once, wherever its leader dies', async (expected) => {
  const results = new Map<string, Set<string>>();
  const deaths: string[] = [];
  const jobStarts: string[] = [];
  let commitsLeft = 0;
  const follow = ({ changes }: Commit) => {
    for (const { table, object } of changes) {
      if (table !== 'operation') {
        continue;
      }
      if (hasEnded(object) || results.has(object.id)) {
        results.set(object.id, (results.get(object.id) ?? new Set<string>()).add(object.state));
      }
      commitsLeft -= 1;
      if (commitsLeft === 0) {
        deaths.push(object.state === 'running' ? phaseOf(object) : object.state);
        world.schedule(simulation.harness, 0, () => applyFault(simulation, LEADER_DIES));
      }
    }
  };
  const onContainer = (task: Task) => {
    const image = isContainerTask(task) ? task.spec.container.image : '';
    const code = EXIT_CODES.get(image);
    if (image === 'job2') {
      jobStarts.push(task.serviceName);
    }
    if (code !== undefined) {
      const host = fleet.hosts.find(({ nodeId }) => nodeId === task.nodeId);
      world.schedule(simulation.harness, 500, () => host?.agent?.executor.exit(task.id, code));
    }
  };
  const simulation: Simulation = new Simulation({
    seed: 3,
    life: true,
    probes: false,
    faults: [],
    size: { managers: 3, workers: 1 },
    observer: {
      onContainer,
      onManager: (_host, manager) =>
        void manager.parts.store.watch((event) => {
          if (event.kind === 'commit' && manager.leads) {
            follow(event.commit);
          }
        }),
    },
  });
  const { world, fleet } = simulation;
  const terminal = new Terminal(simulation, new Ledger(simulation));

  const deploy = async (
    stack: string,
    specs: readonly ServiceSpec[],
    wish: Partial<RolloutWish>,
  ): Promise<ReadView> => {
    const request = submission(await terminal.view(), stack, specs, wish);
    await terminal.type(`stack deploy ${stack}`, ({ control }) =>
      control.submitRollout(request, localContext()),
    );
    const isAtRest = () => {
      const view = fleet.leader()?.manager?.parts.store.view;
      return (
        view !== undefined && openOperations(view).length === 0 && fleet.hosts.every(({ down }) => !down)
      );
    };
    do {
      expect(await terminal.until(SETTLE_MS, isAtRest)).toBe(true);
    } while (openOperations(await terminal.view()).length > 0);
    return terminal.view();
  };

  const play = async () => {
    for (let commits = 1; commitsLeft <= 0; commits += 1) {
      const stack = `s${commits}`;
      const spec = (key: string, image: string, over: Partial<ServiceSpec> = {}) =>
        stackSpec(stack, key, image, { task: ON_WORKERS, ...over });
      const first = [
        ...['web', 'db', 'old', 'rival'].map((key) => spec(key, 'v1')),
        spec('job', 'job1', { mode: JOB }),
      ];
      const before = await deploy(stack, first, {});
      const idsOf = (key: string) => before.byName('service', `${stack}_${key}`).map(({ id }) => id);
      const wish = { removedFirst: idsOf('rival'), removedLast: idsOf('old'), rollsBackOnFailure: true };
      const second = [
        spec('job', 'job2', { mode: JOB }),
        spec('db', 'v2', { mode: { kind: 'global' } }),
        spec('web', 'v2'),
        spec('new', expected.image),
      ];
      commitsLeft = commits;
      const view = await deploy(stack, second, wish);
      expect(
        {
          releases: releasesOf(view, stack).map(({ state }) => state),
          services: servicesIn(view, stack),
          jobStarts: jobStarts.filter((name) => name === `${stack}_job`).length,
          plan: view.get('stack', stack)?.plan,
        },
        `after commit ${commits}`,
      ).toEqual({
        releases: [expected.state, 'deployed'],
        services: expected.services,
        jobStarts: 1,
        plan: undefined,
      });
    }
  };

  await simulation.comeUp();
  for (const { plainContainers } of fleet.hosts) {
    plainContainers.stopped = true;
  }
  let isOver = false;
  const end = () => {
    isOver = true;
  };
  const played = play();
  played.then(end, end);
  await world.run(HISTORY_MS, () => isOver);
  expect(isOver).toBe(true);
  await played;
  expect([...new Set(deaths)]).toEqual(expected.phases);
  expect([...results.values()].map(({ size }) => size)).toEqual(Array(2 * (deaths.length + 1)).fill(1));
});
