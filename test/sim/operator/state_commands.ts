// `swarm backup`, and `swarm restore` of that older state after the loss of all managers.
import { replaceManagers } from '../../../manager/data/backups/restore.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { joinedNode } from '../fleet.ts';
import type { Files } from '../machine/data_disk.ts';
import type { SavedState } from '../machine/manager_process.ts';
import { Violation } from '../world.ts';
import type { HostCommands } from './host_commands.ts';
import type { Account } from './ledger.ts';
import type { Terminal } from './terminal.ts';

const LEAD_MS = 30_000;
/** A host that is ready for so many rounds of writes has reported its marks. */
const REPORT_WRITES = 10;

export class StateCommands {
  /** No fault strikes meanwhile, because a restore that breaks off is begun anew. */
  isRestoring = false;
  restored = 0;
  private readonly terminal: Terminal;
  private readonly hosts: HostCommands;
  private saved:
    | {
        readonly state: SavedState;
        readonly ids: ReadonlyMap<string, string | undefined>;
        readonly files: ReadonlyMap<string, Files | undefined>;
      }
    | undefined;

  constructor(terminal: Terminal, hosts: HostCommands) {
    this.terminal = terminal;
    this.hosts = hosts;
  }

  async save(): Promise<void> {
    const { parts, raft } = await this.terminal.leader();
    this.terminal.log('$ swarm backup');
    this.saved = {
      state: {
        index: parts.store.version,
        term: raft?.status().term ?? 0,
        chunks: [...parts.store.snapshot()],
      },
      ids: new Map(this.terminal.ledger.all().map((account) => [account.name, this.idOf(account)])),
      files: new Map(this.terminal.ledger.all().map(({ name, files }) => [name, files])),
    };
  }

  /** @param isDiskLost whether the first manager's host is a new one */
  async restore(isDiskLost: boolean): Promise<void> {
    const { terminal, hosts, saved } = this;
    const { fleet } = terminal.simulation;
    const [first, ...others] = fleet.hosts.filter(({ role }) => role === 'manager');
    if (saved === undefined || first === undefined) {
      return;
    }
    this.isRestoring = true;
    this.restored += 1;
    terminal.ledger.isStateRestored = true;
    if (isDiskLost) {
      hosts.die(first);
    } else {
      hosts.leave(first);
    }
    const vacancy = hosts.vacancies.pop();
    for (const other of others) {
      hosts.leave(other);
    }
    for (const account of terminal.ledger.all()) {
      account.unknownFor = saved.files.get(account.name) === account.files ? 0 : REPORT_WRITES;
      account.hasBackup = false;
      terminal.ledger.forgetEnded(account);
      account.isStranger ||=
        account.files !== undefined && saved.ids.get(account.name) !== this.idOf(account);
    }
    const host = hosts.setUp(vacancy ?? { ...first, machine: undefined });
    terminal.log(`$ swarm restore on ${host.name}, as ${host.nodeId}`);
    host.startFrom(saved.state, 2_000 + this.restored);
    await terminal.until(LEAD_MS, () => host.manager?.leads === true);
    if (host.manager?.leads !== true) {
      throw new Violation('comes-to-rest', 'the restored manager does not lead');
    }
    const { store } = host.manager.parts;
    await replaceManagers(store, joinedNode(host));
    host.manager.endRestore();
    host.start();
    this.isRestoring = false;
    // Hosts that have joined since the backup are strangers to this state.
    for (const stranger of fleet.hosts.filter(({ nodeId }) => store.view.get('node', nodeId) === undefined)) {
      hosts.leave(stranger);
    }
    while (hosts.vacancies.some(({ role }) => role === 'manager')) {
      await hosts.join();
    }
  }

  /** The id in the mark of the promised copy. */
  private idOf({ name, files }: Account): string | undefined {
    const machines = [
      ...this.terminal.simulation.fleet.hosts.map(({ containers }) => containers),
      ...this.hosts.vacancies.map(({ machine }) => machine),
    ];
    const disk = machines.find((one) => one?.data.has(name, files))?.data;
    return (isFolder(name) ? disk?.noteFile.get(name) : files?.note)?.mark.id;
  }
}
