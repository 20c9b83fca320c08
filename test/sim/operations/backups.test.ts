// A backup and a restore lose their leader after each of their commits in turn. No client follows them. The drivers, the
// work of the leader's daemon and the loops are real. The ledger checks that no promised row is lost.
import { expect, it } from 'vitest';
import { operationsIn } from '../../../manager/operations/records.ts';
import { clusterOf } from '../../../manager/store/the_cluster.ts';
import type { Commit } from '../../../manager/store/api.ts';
import { applyFault } from '../faults/apply_fault.ts';
import { APPLICATIONS } from '../operator/applications.ts';
import { Day } from '../operator/day.ts';
import { Ledger } from '../operator/ledger.ts';
import { Terminal } from '../operator/terminal.ts';
import { Simulation } from '../simulation.ts';

const NAMES = ['rows', '/srv/files'];
const LEADER_DIES = { kind: 'leader-dies', at: 0, forMs: 2_000, who: 0, other: 0, amount: 0 } as const;
const HISTORY_MS = 1_800_000;
const SETTLE_MS = 60_000;

class Scene {
  readonly simulation: Simulation = new Simulation({
    seed: 2,
    life: true,
    probes: false,
    faults: [],
    size: { managers: 3, workers: 2 },
    observer: {
      onContainer: (task) => this.ledger.started(task),
      onManager: (_host, manager) => {
        this.day.backups.serve(manager);
        manager.parts.store.watch(
          (event) => event.kind === 'commit' && manager.leads && this.count(event.commit),
        );
      },
    },
  });
  readonly ledger: Ledger = new Ledger(this.simulation);
  readonly terminal = new Terminal(this.simulation, this.ledger);
  readonly day: Day = new Day(this.terminal, []);
  private commitsLeft = 0;

  /** The data is on the workers, so that the death of a leader takes none away. */
  async play(work: () => Promise<void>): Promise<void> {
    const { simulation, day, ledger } = this;
    await simulation.comeUp();
    for (const { plainContainers } of simulation.fleet.hosts) {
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
    const played = (async () => {
      for (const application of APPLICATIONS.filter(({ source }) => NAMES.includes(source))) {
        await day.services.deploy(application, ['node.role==worker']);
      }
      await day.backups.set();
      await this.untilServed();
      await work();
    })();
    played.then(end, end);
    await simulation.world.run(HISTORY_MS, () => isOver);
    expect(isOver).toBe(true);
    await played;
  }

  /** Repeats the command until it ends before the leader's death. @returns how often the leader has died */
  async killAtEachCommit(command: () => Promise<void>, check: () => Promise<void>): Promise<number> {
    for (let commits = 1; ; commits += 1) {
      const before = operationsIn(await this.terminal.view()).length;
      this.commitsLeft = commits;
      await command();
      const hasDied = this.commitsLeft <= 0;
      this.commitsLeft = 0;
      const begun = operationsIn(await this.terminal.view()).slice(before);
      expect(begun, `after commit ${commits}`).toMatchObject([{ state: 'done', error: '' }]);
      await this.untilServed();
      await check();
      if (!hasDied) {
        return commits - 1;
      }
    }
  }

  async untilServed(): Promise<void> {
    const { ledger, terminal, simulation } = this;
    const accounts = NAMES.map((name) => ledger.of(name));
    const counts = accounts.map(({ rows }) => rows.length);
    const isServed = () =>
      simulation.fleet.hosts.every(({ down }) => !down) &&
      accounts.every(
        (one, at) => ledger.serversOf(one).length === 1 && one.rows.length > (counts[at] ?? 0) + 1,
      );
    expect(await terminal.until(SETTLE_MS, isServed)).toBe(true);
  }

  private count({ changes }: Commit): void {
    const { world, harness } = this.simulation;
    if (changes.some(({ table }) => table === 'operation')) {
      this.commitsLeft -= 1;
      if (this.commitsLeft === 0) {
        world.schedule(harness, 0, () => applyFault(this.simulation, LEADER_DIES));
      }
    }
  }
}

it('a backup has one result, and the repository one backup, wherever its leader dies', async () => {
  const scene = new Scene();
  const { backups } = scene.day;
  await scene.play(async () => {
    const check = async () => {
      const view = await scene.terminal.view();
      const last = operationsIn(view).at(-1);
      const made = last?.kind === 'backup' ? last.backup.made : undefined;
      expect(made).toMatchObject({ isComplete: true, data: NAMES.toSorted() });
      expect(clusterOf(view)?.backups).toMatchObject({
        outcome: { goodAt: made?.time, error: '' },
        pruneError: '',
      });
      expect(backups.repository.backups()).toMatchObject([{ time: made?.time }]);
      expect(last?.notes.filter((note) => note.startsWith('Saved'))).toHaveLength(NAMES.length);
    };
    await backups.backUp();
    expect(await scene.killAtEachCommit(() => backups.backUp(), check)).toBeGreaterThan(8);
  });
});

it('a restore commits each group once, wherever its leader dies, and rows that come later stay', async () => {
  const scene = new Scene();
  const { ledger, day, simulation } = scene;
  const workers = () => simulation.fleet.hosts.filter(({ role }) => role === 'worker');
  await scene.play(async () => {
    await day.backups.backUp();
    const saved = day.backups.repository.rows();
    const holders = () => NAMES.map((name) => ledger.holderOf(ledger.of(name)));
    const other = (name: string) => workers().find((host) => host !== ledger.holderOf(ledger.of(name)));
    if (new Set(holders()).size > 1) {
      await day.backups.restore(['rows'], other('rows')?.nodeId);
      await scene.untilServed();
    }
    let target = other('rows');
    let restores = day.backups.counts.restores;
    const check = async () => {
      expect(day.backups.counts.restores - restores).toBe(NAMES.length);
      expect(holders().map((host) => host?.name)).toEqual(NAMES.map(() => target?.name));
      expect(NAMES.flatMap((name) => ledger.of(name).rows)).toEqual(expect.arrayContaining([...saved]));
      target = other('rows');
      restores = day.backups.counts.restores;
    };
    expect(
      await scene.killAtEachCommit(() => day.backups.restore(NAMES, target?.nodeId), check),
    ).toBeGreaterThan(5);
  });
});
