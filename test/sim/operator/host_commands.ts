// What the operator does with hosts, and what happens to them: drains, leaving and joining, death, and a missing disk.
import { resolve } from '../../../manager/control/reference.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { localContext } from '../machine/agent_process.ts';
import type { Machine } from '../machine/executor.ts';
import type { Host } from '../machine/host.ts';
import type { Account } from './ledger.ts';
import type { Terminal } from './terminal.ts';

/** A place without a member. */
interface Vacancy extends Pick<Host, 'place' | 'role'> {
  /** Undefined if the host has died. */
  readonly machine: Machine | undefined;
}

const DRAIN_MS = 20_000;
/** A change of a node is refused if the leader has written it meanwhile. */
const MAX_TRIES = 3;
const BOOT_MS = 500;
/** Longer than every fault. */
const JOIN_MS = 60_000;

export class HostCommands {
  readonly vacancies: Vacancy[] = [];
  private readonly terminal: Terminal;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
  }

  async setAvailability(nodeId: Id, availability: 'active' | 'drain'): Promise<void> {
    await this.terminal.type(
      `node update --availability ${availability} ${nodeId}`,
      async ({ control, parts }) => {
        const { meta, spec } = resolve(parts.store.view, 'node', nodeId);
        await control.updateNode(
          { ref: nodeId, version: meta.version, spec: { ...spec, availability } },
          localContext(),
        );
      },
    );
  }

  async drainWithData({ nodeId }: Host): Promise<void> {
    await this.terminal.type(`node drain --move-data ${nodeId}`, ({ control }) =>
      control.moveData({ name: '', from: nodeId, to: '', drainMs: DRAIN_MS }, localContext()),
    );
  }

  async activateAll(): Promise<void> {
    for (const { id, spec } of [...(await this.terminal.view()).all('node')]) {
      let isActive = spec.availability === 'active';
      for (let tries = 0; tries < MAX_TRIES && !isActive; tries += 1) {
        await this.setAvailability(id, 'active');
        isActive = (await this.terminal.view()).get('node', id)?.spec.availability === 'active';
      }
    }
  }

  /** Its containers end, and its data stays. The cluster keeps its entry. */
  leave(host: Host): void {
    this.terminal.log(`$ swarm leave on ${host.name}`);
    this.vacate(host, host.containers);
  }

  die(host: Host): void {
    this.terminal.log(`${host.name} dies with its disk`);
    this.vacate(host, undefined);
  }

  /** The host that has been away longest joins again, or a new one takes the place of a dead one. */
  async join(): Promise<void> {
    const { fleet } = this.terminal.simulation;
    const vacancy = this.vacancies.shift();
    if (vacancy !== undefined) {
      const host = this.setUp(vacancy);
      this.terminal.log(`$ swarm join on ${host.name}, as ${host.nodeId}`);
      fleet.join(host);
      await this.terminal.until(
        JOIN_MS,
        () => (host.role === 'manager' ? host.member : host.agent) !== undefined,
      );
    }
  }

  setUp({ role, place, machine }: Vacancy): Host {
    const { fleet } = this.terminal.simulation;
    const host = fleet.add(role, fleet.seeds(), place, machine);
    host.plainContainers.stopped = true;
    return host;
  }

  /** @param accounts the data that this gives up */
  async remove(nodeId: Id, accounts: readonly Account[]): Promise<void> {
    await this.terminal.giveUp(accounts, `node rm --force ${nodeId}`, ({ control }) =>
      control.removeNode({ ref: nodeId, force: true }, localContext()),
    );
  }

  async reboot(host: Host, disk: 'with' | 'without'): Promise<void> {
    this.terminal.log(`${host.name} boots ${disk} its disk`);
    host.powerLoss();
    host.containers.data.isMissing = disk === 'without';
    await this.terminal.sleep(BOOT_MS);
    host.start();
  }

  private vacate(host: Host, machine: Machine | undefined): void {
    this.terminal.simulation.fleet.lose(host);
    host.containers.kept.clear();
    this.vacancies.push({ place: host.place, role: host.role, machine });
  }
}
