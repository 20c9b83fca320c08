// What the operator types to move, choose, release and remove volumes.
import type { DataCopy } from '../../../shared/protocol/data.ts';
import { localContext } from '../machine/agent_process.ts';
import type { Host } from '../machine/host.ts';
import type { Ending, Terminal } from './terminal.ts';

/** The operator watches so long for a server on a chosen copy. */
const START_MS = 10_000;

export class VolumeCommands {
  private readonly terminal: Terminal;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
  }

  async list(): Promise<readonly DataCopy[]> {
    let copies: readonly DataCopy[] = [];
    await this.terminal.type('volume ls --cluster', async ({ control }) => {
      ({ copies } = await control.listData({ node: '' }, localContext()));
    });
    this.terminal.log(`  ${copies.map((one) => `${one.name} ${one.hostname} ${one.state}`).join(', ')}`);
    return copies;
  }

  async move(name: string, to: string, from = ''): Promise<void> {
    await this.terminal.type(`volume move ${name} ${to}`, ({ control }) =>
      control.moveData({ name, from, to }, localContext()),
    );
  }

  async cancelMove(name: string): Promise<void> {
    await this.terminal.type(`volume move --cancel ${name}`, ({ control }) =>
      control.cancelDataMove({ ref: name, author: 'operator' }, localContext()),
    );
  }

  async release(names: readonly string[], node = ''): Promise<void> {
    const accounts = names.map((name) => this.terminal.ledger.of(name));
    await this.terminal.giveUp(accounts, `volume release ${names.join(' ')}`, ({ control }) =>
      control.releaseData({ names, node, dryRun: false }, localContext()),
    );
  }

  /** It gives up the rows that the chosen copy lacks, and no others. */
  async use(names: readonly string[], node: string): Promise<Ending> {
    const { ledger, simulation } = this.terminal;
    const accounts = names.map((name) => ledger.of(name));
    const host = simulation.fleet.hosts.find((one) => [one.nodeId, one.containers.name].includes(node));
    const chosen = names.map((name) => host?.containers.data.visible.get(name)?.rows ?? []);
    const ending = await this.terminal.giveUp(
      accounts,
      `volume use --node ${node} ${names.join(' ')}`,
      ({ control }) => control.useData({ names, node, dryRun: false }, localContext()),
    );
    if (ending === 'done') {
      await this.terminal.until(START_MS, () => accounts.every(({ files }) => files !== undefined));
      for (const [index, account] of accounts.entries()) {
        ledger.requireServed(account, chosen[index] ?? []);
      }
    }
    return ending;
  }

  prune({ name, agent }: Host): void {
    const { ledger } = this.terminal;
    const held = ledger.all().filter((account) => account.rows.length > 0 && ledger.holderOf(account));
    this.terminal.log(`$ volume prune --all on ${name}: ${agent?.executor.volumes.prune().join()}`);
    for (const account of held) {
      ledger.requireHeld(account, 'a prune');
    }
  }

  /** The operator means to delete the data, wherever it is. */
  async remove(name: string): Promise<void> {
    const { ledger } = this.terminal;
    await this.terminal.leader();
    const account = ledger.of(name);
    const host = ledger.holderOf(account);
    if (host?.agent?.executor.volumes.remove(name)) {
      this.terminal.log(`$ volume rm ${name} on ${host?.name}`);
      ledger.giveUp(account, [], () => false);
    }
  }

  /** Removes the copies that skein lists as left behind. The operator trusts the list, so this gives up nothing. */
  async tidy(): Promise<void> {
    const { ledger, simulation } = this.terminal;
    for (const { name, nodeId } of (await this.list()).filter(({ state }) => state === 'left')) {
      const host = simulation.fleet.hosts.find((one) => one.nodeId === nodeId);
      const account = ledger.of(name);
      const wasHeld = account.rows.length > 0 && ledger.holderOf(account) !== undefined;
      if (host?.agent?.executor.volumes.remove(name)) {
        this.terminal.log(`$ volume rm ${name} on ${host.name}`);
      }
      if (wasHeld) {
        ledger.requireHeld(account, 'the removal of a left copy');
      }
    }
  }
}
