// `backup now` and `volume restore`. The real code of the leader's daemon and manager decides. This file plays restic on
// the nodes, and tells the ledger what a restore gives up.
import { makeBackup } from '../../../daemon/backup/make_backup.ts';
import { restoreHomes } from '../../../daemon/backup/restore_homes.ts';
import type { BackupNode, Run } from '../../../daemon/backup/run.ts';
import { BackupMaker } from '../../../manager/backup/service.ts';
import { raftProxy } from '../../../manager/raft_proxy.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { BackupSettings } from '../../../shared/model/volumes/backup.ts';
import { partOf, partTags } from '../../../worker/backup/catalog.ts';
import { backupFailed } from '../../../worker/backup/errors.ts';
import type { SaveOrder } from '../../../worker/backup/node_backups.ts';
import type { Fetch } from '../../../worker/backup/restore_data.ts';
import { localContext } from '../machine/agent_process.ts';
import type { Files } from '../machine/data_disk.ts';
import type { Executor } from '../machine/executor.ts';
import type { ManagerProcess } from '../machine/manager_process.ts';
import { Violation } from '../world.ts';
import { type Account, lacks } from './ledger.ts';
import { nodeChannel } from './node_channel.ts';
import { Repository } from './repository.ts';
import { isRefusal, type Terminal } from './terminal.ts';

const SETTINGS: BackupSettings = {
  target: { repository: '/backups', environment: {}, sshKey: '', knownHosts: '', caCert: '' },
  passphrase: 'a passphrase',
  schedule: '@daily',
  keep: 1,
  maxPauseMs: 60_000,
};
/** For the way to a node, and again for restic's work there. */
const STEP_MS = 200;

export class BackupCommands {
  readonly counts = { backups: 0, restores: 0 };
  private readonly terminal: Terminal;
  private readonly repository = new Repository();
  /** What the running restore has put on its node. */
  private readonly arrived = new Map<Account, Files>();
  private ending = new AbortController();
  private orders = 0;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
  }

  async set(): Promise<void> {
    await this.terminal.type('backup set --keep 1', (leader) =>
      this.managerOf(leader).change({ kind: 'set', settings: SETTINGS }),
    );
  }

  /** No row that was ever in a backup may leave the repository, because the databases delete none. */
  async backUp(): Promise<void> {
    const { ledger, simulation } = this.terminal;
    const before = this.repository.rows();
    const served = ledger.all().map((account) => ({ account, files: account.files }));
    const ending = await this.run('backup now', async (run) => {
      if (run.backups.isPaused) {
        await run.node.backup().change({ kind: 'resume' }, run);
      }
      await makeBackup(run);
    });
    const after = this.repository.rows();
    const lost = lacks(after, before);
    if (lost > 0) {
      simulation.world.violate(
        new Violation('backups-last', `a backup has pushed out the last one of ${lost} rows`),
      );
    }
    for (const { account, files } of ending === 'done' ? served : []) {
      this.counts.backups += 1;
      account.hasBackup ||= files === account.files && lacks(after, account.rows) < account.rows.length;
    }
  }

  /** It gives up the rows that the backup lacks. */
  async restore(names: readonly string[], node = ''): Promise<void> {
    const { ledger } = this.terminal;
    await this.run(`volume restore ${node} ${names.join(' ')}`, (run) =>
      restoreHomes(run, { names, node, as: '' }, { backup: '', at: undefined }),
    );
    // A commit without an answer leaves the old data or the restored one.
    for (const [account, { rows }] of this.arrived) {
      if (account.doubts !== undefined) {
        ledger.giveUp(account, common(rows, account.rows));
      }
    }
    this.arrived.clear();
  }

  private async run(text: string, work: (run: Run) => Promise<void>) {
    this.ending = new AbortController();
    const ending = await this.terminal.type(text, async (leader) => work(await this.runOf(leader)));
    this.ending.abort(backupFailed('the command has ended'));
    await this.terminal.leader();
    return ending;
  }

  private managerOf(leader: ManagerProcess): BackupMaker {
    return new BackupMaker({
      store: leader.parts.store,
      volumes: leader.parts.volumes,
      raft: raftProxy(() => leader.raft),
      images: { isComplete: true, copies: () => [] },
      clock: leader.clock,
      random: this.terminal.simulation.world.random(`backup ${this.orders}`),
    });
  }

  private async runOf(leader: ManagerProcess): Promise<Run> {
    const manager = this.managerOf(leader);
    const { backups } = await manager.getSettings();
    if (backups === undefined) {
      throw backupFailed('backups have no target');
    }
    const commit = manager.commitRestore.bind(manager);
    manager.commitRestore = (group) => this.commit(() => commit(group));
    const node = {
      backup: () => manager,
      control: () => leader.control,
      status: () => ({ clusterId: 'cluster' }),
      managerState: async () => ({ leader: leader.leads, leaderNodeId: 'any' }),
      openChannel: (nodeId: Id) => nodeChannel((verb, order) => this.work(leader, nodeId, verb, order)),
    } as unknown as BackupNode;
    return {
      ...localContext(this.ending.signal),
      tell: () => undefined,
      clock: leader.clock,
      node,
      backups,
      restic: this.repository.restic,
    };
  }

  private async commit(write: () => Promise<void>): Promise<void> {
    const { ledger } = this.terminal;
    for (const account of this.arrived.keys()) {
      ledger.doubt(account);
    }
    await write().catch((error: unknown) => {
      for (const account of isRefusal(error) ? this.arrived.keys() : []) {
        ledger.refuse(account);
      }
      throw error;
    });
    for (const [account, files] of this.arrived) {
      ledger.giveUp(account, files.rows);
      account.files = files;
      this.counts.restores += 1;
    }
    this.arrived.clear();
  }

  private async work(leader: ManagerProcess, nodeId: Id, verb: string, order: unknown): Promise<unknown> {
    const { signal } = this.ending;
    const travel = async (): Promise<Executor> => {
      await this.terminal.sleep(STEP_MS);
      const node = this.terminal.simulation.fleet.hosts
        .find(({ manager }) => manager === leader)
        ?.reach(nodeId);
      return node !== undefined && !signal.aborted ? node : Promise.reject(backupFailed('no connection'));
    };
    const node = await travel();
    this.orders += 1;
    const result =
      verb === 'save'
        ? await this.save(node, order as SaveOrder)
        : this.fetch(node, order as { fetches: readonly Fetch[] });
    await travel();
    return result;
  }

  private async save({ machine, volumes }: Executor, order: SaveOrder) {
    for (const { expected } of order.data) {
      if (expected !== undefined && (await volumes.marks.check(expected)) !== undefined) {
        throw backupFailed('it is not the data that was last written');
      }
    }
    const rows = new Map<string, readonly number[]>();
    for (const name of order.names) {
      const files = machine.data.visible.get(name);
      if (files === undefined) {
        throw backupFailed(`there is no ${name}`);
      }
      rows.set(name, files.rows);
    }
    const key = `part${this.orders}`;
    const paths = new Map(order.names.map((name) => [name, name]));
    this.repository.save(partTags(order.series, { ...partOf(order), key, paths }), rows);
    return { key, pausedMs: 0 };
  }

  private fetch({ machine, volumes }: Executor, { fetches }: { readonly fetches: readonly Fetch[] }) {
    const { ledger } = this.terminal;
    if (fetches.some(({ name }) => machine.writes(name))) {
      throw backupFailed('a container writes to it');
    }
    for (const { name, snapshotId } of fetches) {
      const account = ledger.of(name);
      const rows = this.repository.read(snapshotId, name) ?? [];
      if (machine.data.has(name, account.files)) {
        ledger.giveUp(account, common(rows, account.rows), () => false);
      }
      this.arrived.set(account, volumes.install(name, rows, snapshotId));
    }
    return { aside: [] };
  }
}

function common(rows: readonly number[], others: readonly number[]): readonly number[] {
  return rows.filter((row) => others.includes(row));
}
