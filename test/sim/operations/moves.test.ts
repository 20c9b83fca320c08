// A move loses its leader after each of its commits in turn. No client follows it. The ledger checks that the server never
// lacks a promised row.
import { expect, it } from 'vitest';
import { changedOperation, operationsIn } from '../../../manager/operations/records.ts';
import type { Commit } from '../../../manager/store/api.ts';
import { hasEnded, isSettled } from '../../../shared/model/operation.ts';
import { applyFault } from '../faults/apply_fault.ts';
import { APPLICATIONS } from '../operator/applications.ts';
import { Day } from '../operator/day.ts';
import { Ledger } from '../operator/ledger.ts';
import { Terminal } from '../operator/terminal.ts';
import { Simulation } from '../simulation.ts';

const NAME = 'rows';
const LEADER_DIES = { kind: 'leader-dies', at: 0, forMs: 2_000, who: 0, other: 0, amount: 0 } as const;
const HISTORY_MS = 1_800_000;
const SETTLE_MS = 120_000;

it('a move has one result and its data is whole, wherever its leader dies', async () => {
  const results = new Map<string, Set<string>>();
  const deaths: string[] = [];
  let commitsLeft = 0;
  const follow = ({ changes }: Commit) => {
    const operation = changes.map(changedOperation).find((one) => one?.kind === 'move');
    if (operation === undefined) {
      return;
    }
    if (hasEnded(operation) || results.has(operation.id)) {
      results.set(operation.id, (results.get(operation.id) ?? new Set<string>()).add(operation.state));
    }
    commitsLeft -= 1;
    if (commitsLeft === 0) {
      deaths.push(operation.state === 'running' ? operation.move.phase : operation.state);
      world.schedule(simulation.harness, 0, () => applyFault(simulation, LEADER_DIES));
    }
  };
  const simulation: Simulation = new Simulation({
    seed: 2,
    life: true,
    probes: false,
    faults: [],
    size: { managers: 3, workers: 2 },
    observer: {
      onContainer: (task) => ledger.started(task),
      onManager: (_host, manager) =>
        void manager.parts.store.watch((event) => {
          if (event.kind === 'commit' && manager.leads) {
            follow(event.commit);
          }
          if (event.kind === 'commit') {
            ledger.follow(event.commit);
          }
        }),
    },
  });
  const { world, fleet } = simulation;
  const ledger = new Ledger(simulation);
  const terminal = new Terminal(simulation, ledger);
  const day = new Day(terminal, []);
  const account = ledger.of(NAME);

  const comesToRest = async () => {
    const isAtRest = () => {
      const view = fleet.leader()?.manager?.parts.store.view;
      return (
        view !== undefined && operationsIn(view).every(isSettled) && fleet.hosts.every(({ down }) => !down)
      );
    };
    expect(await terminal.until(SETTLE_MS, isAtRest)).toBe(true);
    const count = account.rows.length;
    expect(await terminal.until(SETTLE_MS, () => account.rows.length > count)).toBe(true);
  };

  const play = async () => {
    // The data is on the workers, so that the death of a leader takes none away.
    for (const application of APPLICATIONS.filter(({ source }) => source === NAME)) {
      await day.services.deploy(application, ['node.role==worker']);
    }
    await comesToRest();
    for (let commits = 1; commitsLeft <= 0; commits += 1) {
      const target = fleet.hosts.find((host) => host.role === 'worker' && host !== ledger.holderOf(account));
      const promised = account.rows;
      commitsLeft = commits;
      await day.volumes.move(NAME, target?.nodeId ?? '');
      await comesToRest();
      const stored = operationsIn(await terminal.view());
      expect(
        stored.map(({ state }) => state),
        `after commit ${commits}`,
      ).toEqual(Array(commits).fill('done'));
      expect(ledger.holderOf(account)?.name).toBe(target?.name);
      expect(account.rows.slice(0, promised.length)).toEqual(promised);
      expect(ledger.counts.moved).toBe(commits);
    }
  };

  await simulation.comeUp();
  for (const { plainContainers } of fleet.hosts) {
    plainContainers.stopped = true;
  }
  simulation.poll(300, () => {
    ledger.write();
    return false;
  });
  let isOver = false;
  const end = () => {
    isOver = true;
  };
  const played = play();
  played.then(end, end);
  await world.run(HISTORY_MS, () => isOver);
  expect(isOver).toBe(true);
  await played;
  expect([...new Set(deaths)]).toEqual(['waiting', 'copying', 'stopping', 'syncing', 'switching', 'done']);
  expect([...results.values()].map((states) => [...states].join())).toEqual(
    Array(deaths.length + 1).fill('done'),
  );
});
