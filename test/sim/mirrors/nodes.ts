// Runs the real `MirrorDisks` in each simulated skeind, and carries the leader's calls to them. A call may be late, and it
// arrives also if its leader has died.
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { MIRROR_SIZE } from '../../../shared/model/volumes/mirror.ts';
import type { DiskOrder, MirrorSteps } from '../../../shared/protocol/mirrors.ts';
import { type Random, randomInt } from '../../../shared/random.ts';
import { MirrorDisks } from '../../../worker/volume/mirror/disks.ts';
import type { AgentProcess } from '../machine/agent_process.ts';
import type { Machine } from '../machine/executor.ts';
import type { Host } from '../machine/host.ts';
import { hostOf } from '../machine/manager_process.ts';
import { Network } from '../network/network.ts';
import type { Simulation } from '../simulation.ts';
import { SimClock, Violation } from '../world.ts';
import { SimDiskDevice } from './disk_device.ts';
import { SimDiskFiles } from './disk_files.ts';
import { MirrorMachine } from './mirror_machine.ts';

const TRAVEL_MS = 20;
const STEP_MS = 40;
/** A call notices after this time that its connection has broken. */
const LOOK_MS = 1_000;

export class MirrorNodes {
  /** The wires of DRBD's links. They fail apart from those of skeind. */
  readonly wires: Network;
  /** The longest extra delay of a call, and of its answer. */
  lagMs = 0;
  /** One call for each epoch that a node has got. */
  readonly pastOrders = new Map<Id, (readonly DiskOrder[])[]>();
  private readonly simulation: Simulation;
  private readonly random: Random;
  private readonly machines = new Map<Machine, MirrorMachine>();
  private readonly processes = new WeakMap<AgentProcess, MirrorDisks>();
  private readonly leaving = new WeakSet<Host>();

  constructor(simulation: Simulation) {
    const { world } = simulation;
    this.simulation = simulation;
    this.random = world.random('mirrors');
    this.wires = new Network(world, this.random);
    world.mirrorSteps = (from, clock) => (nodeId) => this.stepsAt(from, clock, nodeId);
  }

  of({ containers: machine, place }: Host): MirrorMachine {
    const { world, fleet } = this.simulation;
    const node =
      this.machines.get(machine) ??
      new MirrorMachine(machine, (id) => ({
        random: this.random,
        log: (text) => world.log(machine.name, `drbd ${text}`),
        panic: () =>
          world.violate(new Violation('no-panic', `${machine.name} gives up a disk with open requests`)),
        reach: ({ peerAddress }) => {
          const peer = fleet.hosts.find((host) => hostOf(host.place) === peerAddress);
          return peer && this.wires.isOpen(place, peer.place) ? this.of(peer).devices.get(id) : undefined;
        },
      }));
    this.machines.set(machine, node);
    return node;
  }

  tick(): void {
    for (const host of this.simulation.fleet.hosts) {
      for (const device of this.of(host).devices.values()) {
        device.tick();
      }
    }
  }

  /** Undefined while its skeind does not run. */
  disksOf(host: Host): MirrorDisks | undefined {
    const { agent } = host;
    if (agent === undefined || this.leaving.has(host)) {
      return undefined;
    }
    const disks = this.processes.get(agent) ?? this.open(host, agent);
    this.processes.set(agent, disks);
    return disks;
  }

  /** The part of `swarm leave` that takes the disks down. */
  async halt(host: Host): Promise<void> {
    const disks = this.disksOf(host);
    this.leaving.add(host);
    await disks?.halt();
  }

  private open(host: Host, { scope, executor }: AgentProcess): MirrorDisks {
    const { world } = this.simulation;
    const node = this.of(host);
    const clock = new SimClock(world, scope, host.time);
    const say = (text: string) => world.log(scope.name, text);
    const warn = (fields: object) => say(`a step fails: ${JSON.stringify(fields)}`);
    const log: Logger = { debug: () => undefined, info: warn, warn, error: warn, child: () => log };
    const pause = () => clock.sleep(randomInt(this.random, 1, STEP_MS));
    return new MirrorDisks(
      {
        clock,
        log,
        survey: async () => ({ freeBytes: MIRROR_SIZE.mostBytes }),
        partsOf: ({ id }) => {
          const surroundings = { id, node, pause, log: say };
          return { device: new SimDiskDevice(surroundings), files: new SimDiskFiles(surroundings, executor) };
        },
      },
      [...node.kept.values()],
    );
  }

  private stepsAt(from: Id, clock: Clock, nodeId: Id): MirrorSteps {
    const call = <T>(signal: AbortSignal, step: (disks: MirrorDisks) => Promise<T>) =>
      this.call({ from, clock, nodeId, signal }, step);
    return {
      sync: (orders, signal) => {
        const past = this.pastOrders.get(nodeId) ?? [];
        if (orders.length > 0 && past.at(-1)?.[0]?.epoch !== orders[0]?.epoch) {
          this.pastOrders.set(nodeId, [...past, orders]);
        }
        return call(signal, (disks) => disks.sync(orders));
      },
      measure: (conversion, signal) => call(signal, (disks) => disks.measure(conversion, signal)),
      putIn: (conversion, signal) => call(signal, (disks) => disks.putIn(conversion, signal)),
      takeOut: (conversion, signal) => call(signal, (disks) => disks.takeOut(conversion, signal)),
    };
  }

  private async call<T>(
    route: { readonly from: Id; readonly clock: Clock; readonly nodeId: Id; readonly signal: AbortSignal },
    step: (disks: MirrorDisks) => Promise<T>,
  ): Promise<T> {
    const { from, clock, nodeId, signal } = route;
    const { world, fleet, harness } = this.simulation;
    const [caller, host] = [from, nodeId].map((id) => fleet.hosts.find((one) => one.nodeId === id));
    const delay = () =>
      randomInt(this.random, 1, TRAVEL_MS) + (this.random.next() < 0.3 ? this.random.next() * this.lagMs : 0);
    const reached = caller?.reach(nodeId);
    const isConnected = () => reached !== undefined && caller?.reach(nodeId) === reached;
    let outcome: (() => T) | undefined;
    let wake = (): void => undefined;
    const answered = new Promise<void>((resolve) => {
      wake = resolve;
    });
    world.schedule(host?.agent?.scope ?? harness, delay(), () => {
      const disks = reached && host && this.disksOf(host);
      void (async () => (disks ? step(disks) : lost()))()
        .then(
          (result) => () => result,
          (error: unknown) => () => raise(error),
        )
        .then((end) => {
          outcome = end;
          wake();
        });
    });
    do {
      await Promise.race([answered, clock.sleep(LOOK_MS, signal)]);
    } while (outcome === undefined && isConnected());
    await clock.sleep(delay(), signal);
    return outcome !== undefined && isConnected() ? outcome() : lost();
  }
}

function lost(): never {
  throw new SkeinError('unavailable', 'no-answer', 'no connection to the node');
}

function raise(error: unknown): never {
  throw error instanceof SkeinError ? error : new SkeinError('unavailable', 'no-answer', errorMessage(error));
}
