// The three hosts, what has happened to them, and how they come back. h1 is the only manager.
import { rename, rm } from 'node:fs/promises';
import { join } from '../support/cluster.ts';
import { Engine, type NodeJson } from '../support/engine.ts';
import { eventually } from '../support/eventually.ts';
import { type Host, lab, stateOf } from '../support/lab.ts';

export const MANAGER: Host = 'h1';
export const WORKERS: readonly Host[] = ['h2', 'h3'];
export const HOSTS: readonly Host[] = [MANAGER, ...WORKERS];

const WAIT_MS = 60_000;

export class Hosts {
  readonly dead = new Set<Host>();
  /** They have left the swarm, or were removed. */
  readonly outside = new Set<Host>();
  /** They have booted without the disk of their volumes. */
  readonly diskless = new Set<Host>();
  readonly manager = new Engine(MANAGER);

  /** True if the host's daemon is in the swarm and has its disk. */
  isWhole(host: Host): boolean {
    return !this.dead.has(host) && !this.outside.has(host) && !this.diskless.has(host);
  }

  /** All entries of a host. One that has joined again may have several. */
  async entries(host: Host): Promise<readonly NodeJson[]> {
    return (await this.manager.nodes()).filter(({ Description }) => Description.Hostname === host);
  }

  async readyEntry(host: Host): Promise<NodeJson | undefined> {
    return (await this.entries(host)).find(({ Status }) => Status.State === 'ready');
  }

  /** The whole hosts that take tasks. */
  async usable(): Promise<readonly Host[]> {
    const active = (await this.manager.nodes())
      .filter(({ Status, Spec }) => Status.State === 'ready' && Spec.Availability === 'active')
      .map(({ Description }) => Description.Hostname);
    return HOSTS.filter((host) => this.isWhole(host) && active.includes(host));
  }

  async kill(host: Host): Promise<void> {
    await lab.kill(host);
    this.dead.add(host);
  }

  async boot(host: Host): Promise<void> {
    await lab.boot(host);
    this.dead.delete(host);
    if (!this.outside.has(host)) {
      await this.untilReady(host);
    }
  }

  async bootWithoutDisk(host: Host): Promise<void> {
    await this.kill(host);
    await rename(volumesOf(host), `${volumesOf(host)}.away`);
    this.diskless.add(host);
    await this.boot(host);
  }

  async bootWithDisk(host: Host): Promise<void> {
    await this.kill(host);
    await rm(volumesOf(host), { recursive: true, force: true });
    await rename(`${volumesOf(host)}.away`, volumesOf(host));
    this.diskless.delete(host);
    await this.boot(host);
  }

  /** The host goes on with the volumes that it has now. */
  async discardDisk(host: Host): Promise<void> {
    await rm(`${volumesOf(host)}.away`, { recursive: true });
    this.diskless.delete(host);
  }

  async join(host: Host): Promise<void> {
    // A host that was removed while it was off still takes itself for a member.
    await new Engine(host).ask('POST', '/swarm/leave?force=1');
    await join(host, 'Worker');
    this.outside.delete(host);
    await this.untilReady(host);
  }

  async untilReady(host: Host): Promise<void> {
    await eventually(`${host} is ready`, WAIT_MS, () => this.readyEntry(host));
  }

  async untilDown(host: Host): Promise<void> {
    await eventually(`${host} is down`, WAIT_MS, async () => (await this.readyEntry(host)) === undefined);
  }
}

function volumesOf(host: Host): string {
  return `${stateOf(host)}/volumes`;
}
