// `backup now` and `volume restore`, as operations. The real code of the leader's daemon and manager decides. This file plays
// restic on the nodes, and tells the ledger what a restore gives up.
import { requestJournal } from '../../../daemon/backup/journal.ts';
import type { BackupNode } from '../../../daemon/backup/run.ts';
import { doAttempt, doWork, runOf, type WorkDependencies } from '../../../daemon/backup/work.ts';
import { BackupMaker } from '../../../manager/data/backups/service.ts';
import { openWork } from '../../../manager/data/backups/turns.ts';
import { operationsIn } from '../../../manager/operations/records.ts';
import { clusterOf } from '../../../manager/store/the_cluster.ts';
import { raftProxy } from '../../../manager/raft_proxy.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { BackupSettings } from '../../../shared/model/volumes/backup.ts';
import type { Operation } from '../../../shared/model/operation.ts';
import type { BeginRequest, RestoreGroup } from '../../../shared/protocol/backup.ts';
import type { Random } from '../../../shared/random.ts';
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
const PATIENCE_MS = 30_000;
/** Two attempts may each wait ten minutes for a move. */
const END_MS = 1_500_000;

export class BackupCommands {
  readonly counts = { backups: 0, restores: 0 };
  readonly repository = new Repository();
  private readonly terminal: Terminal;
  /** What the running restore has put on its node. */
  private readonly arrived = new Map<Account, Files>();
  private readonly random: Random;
  private orders = 0;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
    this.random = terminal.simulation.world.random('backups');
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
    if (clusterOf(await this.terminal.view())?.backups?.isPaused) {
      await this.terminal.type('backup resume', (leader) =>
        this.managerOf(leader).change({ kind: 'resume' }),
      );
    }
    const isDone = await this.run('backup now', { kind: 'backup', isScheduled: false });
    const after = this.repository.rows();
    const lost = lacks(after, before);
    if (lost > 0) {
      simulation.world.violate(
        new Violation('backups-last', `a backup has pushed out the last one of ${lost} rows`),
      );
    }
    for (const { account, files } of isDone ? served : []) {
      this.counts.backups += 1;
      account.hasBackup ||= files === account.files && lacks(after, account.rows) < account.rows.length;
    }
  }

  /** It gives up the rows that the backup lacks. */
  async restore(names: readonly string[], node = ''): Promise<void> {
    const { ledger } = this.terminal;
    await this.run(`volume restore ${node} ${names.join(' ')}`, {
      kind: 'restore',
      names,
      node,
      as: '',
      backup: '',
    });
    // A commit without an answer leaves the old data or the restored one.
    for (const [account, { rows }] of this.arrived) {
      if (account.doubts !== undefined) {
        ledger.giveUp(account, common(rows, account.rows));
      }
    }
    this.arrived.clear();
  }

  /** Plays the daemon of this manager's host. */
  serve(manager: ManagerProcess): void {
    manager.backupWork = async (attempt, signal) => {
      this.settle(manager.parts.store.view.get('operation', attempt.id));
      return doAttempt(this.daemonOf(manager, signal), attempt, signal);
    };
  }

  /** The client only begins the work, and looks at its result in the end. @returns whether it is done */
  private async run(text: string, wish: BeginRequest['wish']): Promise<boolean> {
    const client = new AbortController();
    const before = operationsIn(await this.terminal.view()).at(-1)?.turn ?? 0;
    const ending = await this.terminal.type(text, async (leader) => {
      const manager = this.managerOf(leader);
      const { id, work } = await manager.begin({ wish, author: 'operator' }, localContext(client.signal));
      if (id === '') {
        const journal = requestJournal(this.watched(manager), {
          signal: client.signal,
          tell: () => undefined,
        });
        await doWork(await runOf(this.daemonOf(leader, client.signal), journal), work);
      }
    });
    client.abort(backupFailed('the command has ended'));
    await this.untilEnded();
    const operation = operationsIn(await this.terminal.view()).find(
      ({ kind, turn }) => kind === wish.kind && turn > before,
    );
    this.terminal.log(`  ${operation?.state ?? ending} ${operation?.error ?? ''}`);
    this.settle(operation);
    return (operation?.state ?? ending) === 'done';
  }

  /** A person cancels a restore that waits for a move which gets nowhere. */
  private async untilEnded(): Promise<void> {
    const { terminal } = this;
    const isOver = () => {
      const view = terminal.simulation.fleet.leader()?.manager?.parts.store.view;
      return view !== undefined && openWork(view).length === 0;
    };
    for (let waited = 0; waited < END_MS; waited += PATIENCE_MS) {
      const [open] = openWork(await terminal.view());
      if (open === undefined) {
        return;
      }
      if (open.state === 'waiting' && waited > 0) {
        await terminal.type('operation cancel', ({ control }) =>
          control.cancelOperation(
            { ref: open.id, author: 'operator' },
            localContext(new AbortController().signal),
          ),
        );
      }
      await terminal.until(PATIENCE_MS, isOver);
    }
    throw new Violation('bounded', 'a backup or a restore never ends');
  }

  /** The operation knows what has become of a commit without an answer. */
  private settle(operation: Operation | undefined): void {
    if (operation?.kind !== 'restore') {
      return;
    }
    for (const [account, files] of this.arrived) {
      if (operation.restore.restored.includes(account.name)) {
        this.committed(account, files);
      } else {
        this.terminal.ledger.refuse(account);
      }
    }
    this.arrived.clear();
  }

  private committed(account: Account, files: Files): void {
    this.terminal.ledger.giveUp(account, files.rows);
    account.files = files;
    this.counts.restores += 1;
    this.arrived.delete(account);
  }

  private managerOf(leader: ManagerProcess): BackupMaker {
    return new BackupMaker({
      store: leader.parts.store,
      volumes: leader.parts.volumes,
      raft: raftProxy(() => leader.raft),
      images: { isComplete: true, copies: () => [] },
      drivers: leader.parts.backups,
      clock: leader.clock,
      random: this.random,
    });
  }

  private daemonOf(leader: ManagerProcess, signal: AbortSignal): WorkDependencies {
    const manager = this.watched(this.managerOf(leader));
    const node = {
      backup: () => manager,
      control: () => leader.control,
      status: () => ({ clusterId: 'cluster' }),
      managerState: async () => ({ leader: leader.leads, leaderNodeId: 'any' }),
      openChannel: (nodeId: Id) =>
        nodeChannel((verb, order) => this.work(leader, nodeId, verb, order, signal)),
    } as unknown as BackupNode;
    return { clock: leader.clock, node, open: () => this.repository.restic };
  }

  private watched(manager: BackupMaker): BackupMaker {
    const advance = manager.advance.bind(manager);
    manager.advance = (request) =>
      request.step.kind === 'commit'
        ? this.commit(request.step.group, () => advance(request))
        : advance(request);
    return manager;
  }

  private async commit({ data }: RestoreGroup, write: () => Promise<void>): Promise<void> {
    const { ledger } = this.terminal;
    const own = [...this.arrived].filter(([account]) => data.some(({ name }) => name === account.name));
    // A later attempt may have settled them meanwhile.
    const open = () => own.filter(([account, files]) => this.arrived.get(account) === files);
    for (const [account] of own) {
      ledger.doubt(account);
    }
    await write().catch((error: unknown) => {
      for (const [account] of isRefusal(error) ? open() : []) {
        ledger.refuse(account);
      }
      throw error;
    });
    for (const [account, files] of open()) {
      this.committed(account, files);
    }
  }

  private async work(
    leader: ManagerProcess,
    nodeId: Id,
    verb: string,
    order: unknown,
    signal: AbortSignal,
  ): Promise<unknown> {
    const travel = async (): Promise<Executor> => {
      await this.terminal.sleep(STEP_MS);
      const node = this.terminal.simulation.fleet.hosts
        .find(({ manager }) => manager === leader)
        ?.reach(nodeId);
      return node !== undefined && !signal.aborted ? node : Promise.reject(backupFailed('no connection'));
    };
    const node = await travel();
    this.orders += 1;
    let result = {};
    if (verb === 'save') {
      result = await this.save(node, order as SaveOrder);
    } else if (verb === 'restore') {
      result = this.fetch(node, order as { fetches: readonly Fetch[] });
    }
    await travel();
    return result;
  }

  private async save({ machine, volumes }: Executor, order: SaveOrder) {
    for (const { expected } of order.data) {
      if (expected !== undefined && (await volumes.marks.check(expected)) !== undefined) {
        throw backupFailed('it is not the data that was last written');
      }
    }
    const marked = order.data.map(({ expected }) => expected).filter((one) => one !== undefined);
    const counts = await volumes.marks.count(marked);
    const rows = new Map<string, readonly number[]>();
    for (const name of order.names) {
      const files = machine.data.visible.get(name);
      if (files === undefined) {
        throw backupFailed(`there is no ${name}`);
      }
      rows.set(name, files.rows);
      const account = this.terminal.ledger.of(name);
      account.milestones += Number(files === account.files);
    }
    const key = `part${this.orders}`;
    const paths = new Map(order.names.map((name) => [name, name]));
    this.repository.save(partTags(order.series, { ...partOf(order), key, paths, counts }), rows);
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
