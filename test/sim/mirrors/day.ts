// Turns each step of a mirror's history into a fault or a command, on the hosts that have its roles at that time.
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { Host } from '../machine/host.ts';
import type { Network } from '../network/network.ts';
import { HostCommands } from '../operator/host_commands.ts';
import { StateCommands } from '../operator/state_commands.ts';
import type { Terminal } from '../operator/terminal.ts';
import { VolumeCommands } from '../operator/volume_commands.ts';
import { MirrorCommands } from './commands.ts';
import { VOLUME } from './disk_files.ts';
import type { MirrorNodes } from './nodes.ts';
import type { MirrorStep, MirrorStepKind } from './steps.ts';

/** A step waits so long for its state, and a host for its disks before it leaves. */
const WAIT_MS = 25_000;

export class MirrorDay {
  readonly terminal: Terminal;
  readonly nodes: MirrorNodes;
  readonly hosts: HostCommands;
  readonly commands: MirrorCommands;
  readonly state: StateCommands;
  /** As it was last committed. */
  record: Mirror | undefined;
  /** Ends each fault that still lasts. */
  private readonly undos = new Set<() => void>();

  constructor(terminal: Terminal, nodes: MirrorNodes) {
    this.terminal = terminal;
    this.nodes = nodes;
    this.hosts = new HostCommands(terminal);
    this.commands = new MirrorCommands(terminal);
    this.state = new StateCommands(terminal, this.hosts);
  }

  hostOf(who: MirrorStep['who']): Host | undefined {
    const { fleet } = this.terminal.simulation;
    const nodeId = who === 'leader' ? fleet.leader()?.nodeId : this.record?.[who]?.nodeId;
    return fleet.hosts.find((host) => host.nodeId === nodeId);
  }

  async take(step: MirrorStep): Promise<void> {
    const { terminal } = this;
    const { kind, who, when, forMs, dice, pauseMs } = step;
    if (when !== undefined) {
      // The other states come only after a fault, and soon.
      await terminal.until(when === 'current' ? WAIT_MS : WAIT_MS / 4, () => this.record?.state === when);
    }
    const host = this.hostOf(who) ?? terminal.simulation.fleet.hosts[0];
    if (host !== undefined) {
      terminal.log(`${kind}: ${who} ${host.name}, for ${forMs} ms, dice ${dice.toFixed(2)}`);
      await this.actions[kind](host, step);
    }
    await terminal.sleep(pauseMs);
  }

  async outlastFaults(): Promise<void> {
    await this.terminal.until(Number.POSITIVE_INFINITY, () => this.undos.size === 0);
  }

  private readonly actions: Readonly<Record<MirrorStepKind, (host: Host, step: MirrorStep) => unknown>> = {
    'power-cut': (host, { forMs }) => {
      host.powerLoss();
      this.later(forMs, () => host.start());
    },
    'kill-skeind': (host, { forMs }) => {
      host.killManager('killed');
      host.killAgent('killed');
      this.later(forMs, () => host.supervise());
    },
    pause: (host, { forMs }) => {
      host.pause(this.terminal.simulation.world.now + forMs);
      this.later(forMs, () => undefined);
    },
    'cut-all': (host, step) => {
      this.cut(this.nodes.wires, host, step);
      this.cut(this.terminal.simulation.network, host, step);
    },
    'cut-link': (host, step) => this.cut(this.nodes.wires, host, step),
    'cut-managers': (host, step) => this.cut(this.terminal.simulation.network, host, step),
    election: () =>
      void this.hostOf('leader')
        ?.manager?.raft?.transferLeadership()
        .catch(() => undefined),
    lag: (_host, { forMs }) => {
      this.nodes.lagMs = forMs;
      this.later(forMs, () => {
        this.nodes.lagMs = 0;
      });
    },
    'stale-order': (host, { dice }) => {
      const past = this.nodes.pastOrders.get(host.nodeId) ?? [];
      void this.nodes.disksOf(host)?.sync(past[Math.floor(dice * past.length)] ?? []);
    },
    'disk-fails': (host, { forMs }) => {
      const node = this.nodes.of(host);
      node.isBroken = true;
      this.later(forMs, () => {
        node.isBroken = false;
      });
    },
    'disk-hangs': (host, { forMs, dice }) => {
      const node = this.nodes.of(host);
      node.hang = dice < 0.5 ? 'all' : 'data';
      // The long ones end about when the leader acts, or after it.
      this.later(forMs * 4, () => {
        node.hang = undefined;
      });
    },
    swap: () => new VolumeCommands(this.terminal).move(VOLUME, this.record?.mirror?.nodeId ?? ''),
    drain: async ({ nodeId }, { forMs }) => {
      await this.hosts.setAvailability(nodeId, 'drain');
      await this.terminal.sleep(forMs / 2);
      await this.hosts.activateAll();
    },
    grow: () => this.commands.grow(),
    'other-node': (_host, { dice }) => {
      const pair = [this.hostOf('home'), this.hostOf('mirror')];
      const others = this.terminal.simulation.fleet.hosts.filter((host) => !pair.includes(host));
      return this.commands.mirror(others[Math.floor(dice * others.length)]);
    },
    off: async (_host, { forMs }) => {
      await this.commands.off();
      await this.terminal.sleep(forMs / 4);
      await this.commands.mirror();
    },
    rejoin: async (host, { forMs, dice }) => {
      if (host.role === 'worker') {
        await Promise.race([this.nodes.halt(host), this.terminal.sleep(WAIT_MS)]);
        this.hosts.leave(host);
        await (dice < 0.3 ? this.hosts.remove(host.nodeId, []) : undefined);
        await this.terminal.sleep(forMs);
        await this.hosts.join();
      }
    },
    'save-state': () => this.state.save(),
    'restore-state': async () => {
      await this.outlastFaults();
      await this.state.restore(false);
      while (this.hosts.vacancies.length > 0) {
        await this.hosts.join();
      }
    },
  };

  private cut(network: Network, { place }: Host, { forMs, dice }: MirrorStep): void {
    const routes = this.terminal.simulation.fleet
      .places()
      .flatMap((other) => [
        ...(dice < 0.8 ? [{ from: place, to: other }] : []),
        ...(dice < 0.6 || dice >= 0.8 ? [{ from: other, to: place }] : []),
      ]);
    for (const { from, to } of routes) {
      network.cut(from, to);
      this.later(forMs, () => network.mend(from, to));
    }
  }

  private later(delayMs: number, undo: () => void): void {
    const { world, harness } = this.terminal.simulation;
    this.undos.add(undo);
    world.schedule(harness, delayMs, () => {
      this.undos.delete(undo);
      undo();
    });
  }
}
