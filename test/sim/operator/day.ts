// Turns each step of a history into a command or an event, on the hosts and applications that exist at that time.
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import type { Random } from '../../../shared/random.ts';
import { applyFault } from '../faults/apply_fault.ts';
import { faultLine } from '../faults/faults.ts';
import type { Host } from '../machine/host.ts';
import { followAdvice, waitsIn } from './advice.ts';
import { type Application, constraintsOf } from './applications.ts';
import { BackupCommands } from './backup_commands.ts';
import { DiskCommands } from './disk_commands.ts';
import { HostCommands } from './host_commands.ts';
import type { Account } from './ledger.ts';
import { type Client, ServiceCommands } from './service_commands.ts';
import { StackCommands } from './stack_commands.ts';
import { StateCommands } from './state_commands.ts';
import { pick, type Step, type StepKind } from './steps.ts';
import type { Terminal } from './terminal.ts';
import { deployTypo } from './typos.ts';
import { VolumeCommands } from './volume_commands.ts';

interface Choice extends Step {
  readonly client: Client;
  readonly application: Application;
  /** Of its data. */
  readonly name: string;
  readonly host: Host;
  /** The host with that data, or else `host`. */
  readonly holder: Host;
}

/** The first servers have written rows by then. */
const MORNING_MS = 2_500;
const DOCKER_SHARE = 0.35;

export class Day {
  readonly terminal: Terminal;
  readonly applications: readonly Application[];
  readonly stacks: StackCommands;
  readonly services: ServiceCommands;
  readonly volumes: VolumeCommands;
  readonly hosts: HostCommands;
  readonly disks: DiskCommands;
  readonly state: StateCommands;
  readonly backups: BackupCommands;
  adviceTaken = 0;
  private readonly clients: Random;

  constructor(terminal: Terminal, applications: readonly Application[]) {
    this.terminal = terminal;
    this.applications = applications;
    this.clients = terminal.simulation.world.random('clients');
    this.stacks = new StackCommands(terminal);
    this.services = new ServiceCommands(terminal, this.stacks);
    this.volumes = new VolumeCommands(terminal);
    this.hosts = new HostCommands(terminal);
    this.disks = new DiskCommands(terminal, this.hosts);
    this.backups = new BackupCommands(terminal);
    this.state = new StateCommands(terminal, this.hosts);
  }

  get counts() {
    return {
      ...this.backups.counts,
      ...this.stacks.counts,
      ...this.disks.counts,
      restoredStates: this.state.restored,
      adviceTaken: this.adviceTaken,
    };
  }

  async begin(): Promise<void> {
    const { fleet, world } = this.terminal.simulation;
    const random = world.random('morning');
    for (const application of this.applications) {
      const host = pick(fleet.hosts, Math.floor(random.next() * 60));
      await this.services.deploy(
        'docker',
        application,
        random.next() < 0.4 ? [`node.hostname==${host?.name}`] : [],
      );
    }
    await this.backups.set();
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
      const client = this.clients.next() < DOCKER_SHARE ? 'docker' : 'skein';
      await this.actions[step.kind]({ ...step, client, application, name, host, holder });
    }
    await this.terminal.sleep(step.pauseMs);
  }

  private readonly actions: Readonly<Record<StepKind, (choice: Choice) => unknown>> = {
    deploy: ({ client, application, dice }) =>
      dice < 0.8
        ? this.services.deploy(client, application, dice < 0.5 ? [] : undefined)
        : deployTypo(this, application, dice < 0.9 ? 'source' : 'target'),
    'deploy-elsewhere': ({ client, application, host, dice }) =>
      this.services.deploy(client, application, [
        `node.hostname${dice < 0.7 ? '==' : '!='}${host.containers.name}`,
      ]),
    rename: ({ client, application }) => this.services.rename(client, application),
    'second-stack': ({ client, application }) => this.services.deployTwice(client, application),
    scale: async ({ application, name, dice }) => {
      const service = await this.services.find(application);
      const replicas = dice < 0.35 ? 0 : dice < 0.75 ? 1 : 2;
      // Until a node has seen the server, two replicas are a service that begins with several, as a clustered database does.
      const hasData = (await this.terminal.view())
        .byName('volume', name)
        .filter(({ copy }) => copy?.isDatabase && copy.state !== 'left')
        .some(({ copy }) => copy?.writers.some((writer) => writer.service === service?.spec.name));
      return service && this.services.scale(service.spec.name, hasData ? replicas : Math.min(1, replicas));
    },
    rollback: ({ client, application }) => this.services.rollBack(client, application),
    'constraint-add': async ({ application, host, holder }) => {
      const service = host === holder ? undefined : await this.services.find(application);
      const added = [`node.hostname==${host.containers.name}`];
      return service && this.services.changeConstraints(service.spec.name, added, constraintsOf(service));
    },
    'stack-rm': ({ client, application }) => this.services.removeStack(client, application),
    prune: ({ host, holder, dice }) => this.volumes.prune(dice < 0.7 ? holder : host),
    tidy: () => this.volumes.tidy(),
    move: ({ name, host, dice }) =>
      dice < 0.1 ? this.volumes.cancelMove(name) : this.volumes.move(name, host.nodeId),
    release: ({ name, host, dice }) =>
      dice < 0.4 ? this.volumes.use([name], host.nodeId) : this.volumes.release([name]),
    'volume-rm': async ({ client, application, name, dice }) => {
      if (dice < 0.5) {
        await this.services.removeStack(client, application);
        await this.terminal.sleep(2_000 * dice);
      }
      return isFolder(name) || this.volumes.remove(name);
    },
    'back-up': () => this.backups.backUp(),
    'restore-volume': async ({ application, name, host, dice }) => {
      const service = dice < 0.5 ? await this.services.find(application) : undefined;
      await (service && this.services.scale(service.spec.name, 0));
      await this.terminal.sleep(2_000 * dice);
      await this.backups.restore([name], Math.floor(dice * 100) % 4 === 0 ? host.nodeId : '');
      await (service && this.services.scale(service.spec.name, application.names.length));
    },
    'save-state': () => this.state.save(),
    'restore-state': ({ dice }) => {
      this.disks.excuseUntold();
      return this.state.restore(dice < 0.3);
    },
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
      return node && this.removeNode(node.id);
    },
    'host-dies': ({ host, holder, dice }) => {
      const victim = dice < 0.7 ? holder : host;
      return victim.role === 'worker' && this.hosts.die(victim);
    },
    'disk-missing': ({ host, holder, dice }) => this.hosts.reboot(dice < 0.8 ? holder : host, 'without'),
    'disk-returns': () => this.returnDisks(),
    snapshot: ({ holder }) => this.disks.snapshot(holder),
    'back-to-snapshot': ({ holder }) => this.disks.goBack(holder),
    clone: ({ holder }) => this.disks.clone(holder),
    advice: async ({ where, dice }) => {
      const wait = pick(await waitsIn(this.terminal), where);
      return wait && followAdvice(this, wait, dice < 0.4);
    },
  };

  /** Brings back the disks and hosts that are away, and replaces the dead. */
  async bringAllBack(): Promise<void> {
    while (this.hosts.vacancies.length > 0) {
      await this.hosts.join();
    }
    await this.returnDisks();
  }

  private async returnDisks(): Promise<void> {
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

  /** It gives up the homes on that node of which no backup and no copy exists. */
  async removeNode(nodeId: Id): Promise<void> {
    const { ledger } = this.terminal;
    const copies = await this.volumes.list();
    const isReported = (host: Host | undefined, name: string) =>
      copies.some((one) => one.name === name && one.nodeId === host?.nodeId && one.nodeId !== nodeId);
    const hasCopy = ({ name, rows }: Account) =>
      this.terminal.simulation.fleet.hosts.some(
        (host) =>
          isReported(host, name) &&
          host.containers.data.visible.get(name)?.rows.some((row) => rows.includes(row)),
      );
    const accounts = copies
      .filter((one) => one.nodeId === nodeId && one.state !== 'left')
      .map(({ name }) => ledger.of(name))
      .filter((account) => !account.hasBackup && !hasCopy(account));
    await this.hosts.remove(nodeId, accounts);
  }
}
