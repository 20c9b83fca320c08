// The hosts as members of the cluster: who leads, and how the operator makes each an active manager again.
import { readdir } from 'node:fs/promises';
import { joinRequest, token } from '../support/cluster.ts';
import { Engine, type NodeJson } from '../support/engine.ts';
import { eventually } from '../support/eventually.ts';
import { type Host, stateOf } from '../support/lab.ts';
import { HOSTS } from './machines.ts';
import type { Terminal } from './terminal.ts';

const WAIT_MS = 120_000;

function isWhole({ Status, ManagerStatus }: NodeJson): boolean {
  return Status.State === 'ready' && ManagerStatus?.Reachability === 'reachable';
}

export class Members {
  /** The folders of arriving moves that were out of the cluster's reach. */
  readonly stranded = new Set<string>();
  private readonly terminal: Terminal;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
  }

  nodes(): Promise<readonly NodeJson[]> {
    return this.terminal.read('/nodes');
  }

  async leader(): Promise<Host> {
    return await eventually('a leader', WAIT_MS, async () => {
      const leader = (await this.nodes()).find(({ ManagerStatus }) => ManagerStatus?.Leader);
      return leader?.Description.Hostname as Host | undefined;
    });
  }

  /** Empty if the host is in no cluster. */
  async idOf(host: Host): Promise<string> {
    const { Swarm } = (await new Engine(host).call('GET', '/info')) as { Swarm: { NodeID: string } };
    return Swarm.NodeID;
  }

  /** The hosts that are no ready and reachable managers. */
  async absent(): Promise<readonly Host[]> {
    const whole = (await this.nodes()).filter(isWhole).map(({ ID }) => ID);
    const ids = await Promise.all(HOSTS.map((host) => this.idOf(host).catch(() => '')));
    this.terminal.absent = HOSTS.filter((_, index) => !whole.includes(ids[index] ?? ''));
    return this.terminal.absent;
  }

  async untilWhole(host: Host): Promise<void> {
    await eventually(
      `${host} is a ready manager`,
      WAIT_MS,
      async () => !(await this.absent()).includes(host),
    );
  }

  /** For a host that has left, or whose earlier disk has come back. */
  async noteStranded(host: Host): Promise<void> {
    const folders = await readdir(`${stateOf(host)}/volumes`).catch(() => []);
    for (const folder of folders.filter((name) => name.startsWith('.arriving-'))) {
      this.stranded.add(folder);
    }
  }

  /** The host leaves whatever it takes itself to be a member of, and joins as a manager. */
  async joinAgain(host: Host, through: readonly Host[] = HOSTS.filter((one) => one !== host)): Promise<void> {
    await this.terminal.attempt('skein swarm leave --force', { host });
    await this.noteStranded(host);
    let tries = 0;
    await eventually(`${host} joins`, WAIT_MS, async () => {
      tries += 1;
      const via = through[tries % through.length] ?? 'h1';
      if ((await this.idOf(host)) === '') {
        await new Engine(host).call(
          'POST',
          '/swarm/join',
          joinRequest(host, await token('Manager', via), via),
        );
      }
      return true;
    });
  }

  /** Undoes what steps have left: drains, demotions, hosts in no cluster, and the entries of hosts that have joined again. */
  async tidy(): Promise<void> {
    for (const host of HOSTS) {
      if ((await this.idOf(host)) === '') {
        await this.joinAgain(host);
      }
    }
    await this.absent();
    const ids = await Promise.all(HOSTS.map((host) => this.idOf(host)));
    for (const { ID, Spec } of await this.nodes()) {
      if (!ids.includes(ID)) {
        await this.terminal.type(`skein node rm --force ${ID}`);
        continue;
      }
      if (Spec.Role !== 'manager') {
        await this.terminal.type(`skein node promote ${ID}`);
      }
      if (Spec.Availability !== 'active') {
        await this.terminal.type(`skein node drain --cancel ${ID}`);
      }
    }
  }
}
