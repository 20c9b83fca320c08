// Notices that this machine has got another address in place of the node's, as by DHCP. `swarm_node.ts` moves the node.
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Interfaces } from '../host/addresses.ts';
import { stateNow } from './entry.ts';
import type { NodeState } from './state_file.ts';

const LOOK_MS = 3_000;

export interface AddressWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly machine: () => Interfaces;
  readonly state: () => NodeState;
  readonly onMove: (state: NodeState) => Promise<void>;
}

export class AddressWatch {
  private readonly dependencies: AddressWatchDependencies;
  private timer: Timer | undefined;
  /** The machine's other addresses at the start. They serve other purposes, and the node's own may be gone for a moment only. */
  private others: ReadonlySet<string> = new Set();

  constructor(dependencies: AddressWatchDependencies) {
    this.dependencies = dependencies;
  }

  start(): void {
    const { clock, machine, state } = this.dependencies;
    const all = Object.values(machine()).flatMap((list = []) => list.map(({ address }) => address));
    this.others = new Set(all.filter((address) => !(address in state().interfaces)));
    this.timer = clock.after(LOOK_MS, () => void this.look());
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private async look(): Promise<void> {
    const { clock, log, machine, state, onMove } = this.dependencies;
    try {
      const before = state();
      const counts = (address: string) => address in before.interfaces || !this.others.has(address);
      const candidates = Object.entries(machine()).map(
        ([name, list]) => [name, list?.filter(({ address }) => counts(address))] as const,
      );
      const now = stateNow(before, Object.fromEntries(candidates));
      if (now !== before) {
        await onMove(now);
      }
    } catch (error) {
      log.error({ error: errorMessage(error) }, "cannot follow this machine's address");
    }
    this.timer &&= clock.after(LOOK_MS, () => void this.look());
  }
}
