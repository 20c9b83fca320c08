// Turns each step of a history into a command or an event, on the hosts and applications that exist at that time.
import type { Node } from '../../../shared/model/node.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { applyFault } from '../faults/apply_fault.ts';
import { faultLine } from '../faults/faults.ts';
import type { Host } from '../machine/host.ts';
import type { Application } from './applications.ts';
import { HostCommands } from './host_commands.ts';
import { ServiceCommands } from './service_commands.ts';
import { StateCommands } from './state_commands.ts';
import { pick, type Step, type StepKind } from './steps.ts';
import type { Terminal } from './terminal.ts';
import { VolumeCommands } from './volume_commands.ts';

interface Choice extends Step {
  readonly application: Application;
  /** Of its data. */
  readonly name: string;
  readonly host: Host;
  /** The host with that data, or else `host`. */
  readonly holder: Host;
}

/** The first servers have written rows by then. */
const MORNING_MS = 3_500;

export class Day {
  readonly terminal: Terminal;
  readonly applications: readonly Application[];
  readonly services: ServiceCommands;
  readonly volumes: VolumeCommands;
  readonly hosts: HostCommands;
  readonly state: StateCommands;

  constructor(terminal: Terminal, applications: readonly Application[]) {
    this.terminal = terminal;
    this.applications = applications;
    this.services = new ServiceCommands(terminal);
    this.volumes = new VolumeCommands(terminal);
    this.hosts = new HostCommands(terminal);
    this.state = new StateCommands(terminal, this.hosts);
  }

  get counts() {
    return { restoredStates: this.state.restored };
  }

  async begin(): Promise<void> {
    const { fleet, world } = this.terminal.simulation;
    const random = world.random('morning');
    for (const application of this.applications) {
      const host = pick(fleet.hosts, Math.floor(random.next() * 60));
      await this.services.deploy(application, random.next() < 0.4 ? [`node.hostname==${host?.name}`] : []);
    }
    await this.terminal.sleep(MORNING_MS);
    await this.state.save();
  }

  async take(step: Step): Promise<void> {
    const { simulation, ledger } = this.terminal;
    const { world, harness, fleet } = simulation;
    for (const fault of step.faults) {
      world.schedule(harness, fault.at, () => {
        if (!this.state.isRestoring) {
          world.log('fault', faultLine(fault));
          applyFault(simulation, fault);
        }
      });
    }
    const application = pick(this.applications, step.what);
    const name = application && pick(application.names, step.what);
    const host = pick(fleet.hosts, step.where);
    if (application !== undefined && name !== undefined && host !== undefined) {
      const holder = ledger.holderOf(ledger.of(name)) ?? host;
      await this.actions[step.kind]({ ...step, application, name, host, holder });
    }
    await this.terminal.sleep(step.pauseMs);
  }

  private readonly actions: Readonly<Record<StepKind, (choice: Choice) => unknown>> = {
    deploy: ({ application, dice }) => this.services.deploy(application, dice < 0.5 ? [] : undefined),
    'deploy-elsewhere': ({ application, host, dice }) =>
      this.services.deploy(application, [`node.hostname${dice < 0.7 ? '==' : '!='}${host.containers.name}`]),
    rename: ({ application }) => this.services.rename(application),
    'second-stack': ({ application }) => this.services.deployTwice(application),
    scale: ({ application, dice }) => this.services.scale(application, dice < 0.35 ? 0 : dice < 0.75 ? 1 : 2),
    rollback: ({ application }) => this.services.rollBack(application),
    'constraint-add': ({ application, host, holder }) =>
      host !== holder && this.services.addConstraint(application, host.containers.name),
    'stack-rm': ({ application }) => this.services.removeStack(application),
    prune: ({ host, holder, dice }) => this.volumes.prune(dice < 0.7 ? holder : host),
    tidy: () => this.volumes.tidy(),
    move: ({ name, host, dice }) =>
      dice < 0.1 ? this.volumes.cancelMove(name) : this.volumes.move(name, host.nodeId),
    release: ({ name }) => this.volumes.release([name]),
    'volume-rm': async ({ application, name, dice }) => {
      if (dice < 0.5) {
        await this.services.removeStack(application);
        await this.terminal.sleep(2_000 * dice);
      }
      return isFolder(name) || this.volumes.remove(name);
    },
    'back-up': () => undefined,
    'restore-volume': () => undefined,
    'save-state': () => this.state.save(),
    'restore-state': ({ dice }) => this.state.restore(dice < 0.3),
    drain: ({ holder, dice }) =>
      dice < 0.5 ? this.hosts.setAvailability(holder.nodeId, 'drain') : this.hosts.drainWithData(holder),
    activate: () => this.hosts.activateAll(),
    leave: async ({ holder, dice }) => {
      if (holder.role === 'worker') {
        this.hosts.leave(holder);
        await (dice < 0.5 ? this.hosts.join() : undefined);
      }
    },
    join: () => this.hosts.join(),
    'node-rm': async ({ where }) => {
      const node = pick(await this.absentNodes(), where);
      return node && this.removeNode(node);
    },
    'host-dies': ({ host, holder, dice }) => {
      const victim = dice < 0.7 ? holder : host;
      return victim.role === 'worker' && this.hosts.die(victim);
    },
    'disk-missing': ({ host, holder, dice }) => this.hosts.reboot(dice < 0.8 ? holder : host, 'without'),
    'disk-returns': () => this.returnDisks(),
    advice: () => undefined,
  };

  async returnDisks(): Promise<void> {
    for (const host of this.terminal.simulation.fleet.hosts.filter((one) => one.containers.data.isMissing)) {
      await this.hosts.reboot(host, 'with');
    }
  }

  /** The entries of hosts that have left or died. */
  async absentNodes(): Promise<readonly Node[]> {
    const { hosts } = this.terminal.simulation.fleet;
    return [...(await this.terminal.view()).all('node')].filter(
      ({ id }) => !hosts.some((one) => one.nodeId === id),
    );
  }

  async removeNode({ id }: Node): Promise<void> {
    const { ledger } = this.terminal;
    const homes = (await this.volumes.list()).filter(
      ({ nodeId, state }) => nodeId === id && state !== 'left',
    );
    await this.hosts.remove(
      id,
      homes.map(({ name }) => ledger.of(name)),
    );
  }
}
