// For tests: databases that write rows on a simulated cluster, and a leader that dies after a chosen commit of an operation.
import { expect } from 'vitest';
import { changedOperation, operationsIn } from '../../../manager/operations/records.ts';
import type { Commit } from '../../../manager/store/api.ts';
import type { Operation } from '../../../shared/model/operation.ts';
import { applyFault } from '../faults/apply_fault.ts';
import { APPLICATIONS } from '../operator/applications.ts';
import { Day } from '../operator/day.ts';
import { Ledger } from '../operator/ledger.ts';
import { Terminal } from '../operator/terminal.ts';
import { Simulation } from '../simulation.ts';

export const NAMES = ['rows', '/srv/files'];
const LEADER_DIES = { kind: 'leader-dies', at: 0, forMs: 2_000, who: 0, other: 0, amount: 0 } as const;
const HISTORY_MS = 1_800_000;
const SETTLE_MS = 60_000;

export class DatabaseScene {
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
        manager.parts.store.watch((event) => {
          if (event.kind === 'commit') {
            this.ledger.follow(event.commit);
            if (manager.leads) {
              this.count(event.commit);
            }
          }
        });
      },
    },
  });
  readonly ledger: Ledger = new Ledger(this.simulation);
  readonly terminal = new Terminal(this.simulation, this.ledger);
  readonly day: Day = new Day(this.terminal, []);
  /** The operation as each leader wrote it just before its death. */
  readonly lastWrites: Operation[] = [];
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
        await day.services.deploy('docker', application, ['node.role==worker']);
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
    const operation = changes.map(changedOperation).find((one) => one !== undefined);
    if (operation !== undefined) {
      this.commitsLeft -= 1;
      if (this.commitsLeft === 0) {
        this.lastWrites.push(operation);
        world.schedule(harness, 0, () => applyFault(this.simulation, LEADER_DIES));
      }
    }
  }
}
