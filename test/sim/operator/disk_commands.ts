// What a provider does with the disks of hosts: snapshots, the return to one, and clones that join as new workers.
import { isTerminal } from '../../../shared/model/task.ts';
import type { DataDisk, Files } from '../machine/data_disk.ts';
import type { Machine } from '../machine/executor.ts';
import type { Host } from '../machine/host.ts';
import type { HostCommands } from './host_commands.ts';
import type { Account } from './ledger.ts';
import type { Terminal } from './terminal.ts';

/** Longer than the faults of a step. */
const FAULTS_MS = 6_000;
const READY_MS = 30_000;
/** Reports, orders and their results have gone to and fro by then. */
const REPORTS_MS = 4_000;
/** A new session has brought the counters by then. */
const TOLD_MS = 300;
/** Each clone is a further host, which makes a history slower. */
const MAX_CLONES = 1;

interface Snapshot {
  readonly disk: DataDisk;
  /** The files of its tasks. */
  readonly kept: Machine['kept'];
  /** By name: the promised copy at that time, and its `milestones`. */
  readonly accounts: ReadonlyMap<string, { readonly files: Files | undefined; readonly milestones: number }>;
}

export class DiskCommands {
  readonly counts = { returns: 0, clones: 0 };
  private readonly terminal: Terminal;
  private readonly hosts: HostCommands;
  private readonly snapshots = new Map<Host, Snapshot>();
  /** Hosts that have returned to a snapshot, and have not heard a leader since. Each with the rows that it has left. */
  private readonly untold = new Map<Host, ReadonlyMap<Account, readonly number[]>>();

  constructor(terminal: Terminal, hosts: HostCommands) {
    this.terminal = terminal;
    this.hosts = hosts;
  }

  snapshot(host: Host): void {
    const { data, kept } = host.containers;
    if (data.isMissing) {
      return;
    }
    this.terminal.log(`a snapshot of ${host.name} is taken`);
    const live = [...kept].filter(([, { task }]) => !isTerminal(task.status.state));
    const accounts = this.terminal.ledger.all();
    this.snapshots.set(host, {
      disk: data.copy(),
      kept: new Map(live.map(([id, one]) => [id, { ...one, alive: false }])),
      accounts: new Map(accounts.map(({ name, files, milestones }) => [name, { files, milestones }])),
    });
  }

  /** A host without a snapshot gets one now, and reboots, so that its servers start after it. A manager keeps its log. */
  async goBack(host: Host): Promise<void> {
    if (!this.snapshots.has(host)) {
      this.snapshot(host);
      await this.hosts.reboot(host, 'with');
    }
    const snapshot = this.snapshots.get(host);
    if (snapshot === undefined || !(await this.isHeard(host))) {
      return;
    }
    this.terminal.log(`${host.name} returns to its snapshot`);
    this.counts.returns += 1;
    this.excuseUnseen(host, snapshot);
    const { data, kept } = host.containers;
    host.powerLoss();
    data.load(snapshot.disk);
    kept.clear();
    for (const [id, one] of snapshot.kept) {
      kept.set(id, { ...one });
    }
    await this.hosts.reboot(host, 'with');
    this.awaitLeader(host);
  }

  /** Only the present state knows that those hosts are behind, and a restore is about to replace it. */
  excuseUntold(): void {
    for (const [account, rows] of [...this.untold.values()].flatMap((left) => [...left])) {
      const isLost = this.terminal.ledger.holderOf(account) === undefined;
      account.rows = isLost ? account.rows.filter((row) => rows.includes(row)) : account.rows;
    }
    this.untold.clear();
  }

  /** The clone has the very counters of its original, and joins while that is up. */
  async clone(original: Host): Promise<void> {
    const { simulation, ledger } = this.terminal;
    // A restored state may have no record of the data. A person must then choose between the two.
    if (this.counts.clones === MAX_CLONES || ledger.isStateRestored || !(await this.isHeard(original))) {
      return;
    }
    this.counts.clones += 1;
    const clone = simulation.fleet.add('worker', simulation.fleet.seeds());
    clone.plainContainers.stopped = true;
    clone.containers.data.load(original.containers.data);
    this.terminal.log(`$ swarm join on ${clone.name}, a clone of ${original.name}, as ${clone.nodeId}`);
    simulation.fleet.join(clone);
    await this.isHeard(clone);
  }

  private awaitLeader(host: Host): void {
    let wasConnected = false;
    this.terminal.simulation.poll(TOLD_MS, () => {
      const isConnected = host.agent?.isConnected === true;
      if (isConnected && wasConnected) {
        this.untold.delete(host);
      }
      wasConnected = isConnected;
      return !this.untold.has(host);
    });
  }

  /** No counter shows the rows since the last start or backup. A restored state may have no record to keep it in. */
  private excuseUnseen(host: Host, { disk, accounts }: Snapshot): void {
    const { ledger } = this.terminal;
    const left = new Map(this.untold.get(host));
    for (const account of ledger.all().filter((one) => host.containers.data.has(one.name, one.files))) {
      const then = accounts.get(account.name);
      const isUnseen = then?.files === account.files && then?.milestones === account.milestones;
      const rows = disk.visible.get(account.name)?.rows ?? [];
      left.set(account, rows);
      if (isUnseen || ledger.isStateRestored) {
        account.rows = account.rows.filter((row) => rows.includes(row));
      }
    }
    this.untold.set(host, left);
  }

  /** Waits until the leader has all reports of the host. False if the host lacks its disk, or is not ready. */
  private async isHeard(host: Host): Promise<boolean> {
    const { terminal } = this;
    const isReady = () => {
      const view = terminal.simulation.fleet.leader()?.manager?.parts.store.view;
      return host.agent?.isConnected === true && view?.get('node', host.nodeId)?.status.state === 'ready';
    };
    await terminal.sleep(FAULTS_MS);
    if (host.containers.data.isMissing || !(await terminal.until(READY_MS, isReady))) {
      return false;
    }
    await terminal.sleep(REPORTS_MS);
    return true;
  }
}
