// Forgets tracked connections to endpoints that are gone. Their next packet is refused or reaches a living endpoint,
// instead of waiting for a timeout. Draining endpoints keep their connections.
// A busy service leaves tens of thousands of them. So the next views do not wait until they are forgotten.
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { Coalescer } from '../coalescer.ts';
import { subnetTest } from '../desired/addressing.ts';
import type { DesiredBalance } from '../desired/balance.ts';
import { subnets6Of, subnetsOf } from '../desired/network_state.ts';
import { type DesiredStep, balancedAddresses } from '../desired/state_cache.ts';

export interface GoneEndpointsDependencies {
  /** Forgets the connections to these endpoints. */
  readonly forget: (addresses: readonly string[]) => Promise<unknown>;
  readonly forgetWhere: (isUnwanted: (target: string) => boolean) => Promise<unknown>;
  /** Called when forgetting has failed. The next call of `follow` tries again. */
  readonly onFailure: (error: unknown) => void;
}

export class GoneEndpoints {
  private readonly dependencies: GoneEndpointsDependencies;
  private readonly runner = new Coalescer(() => this.forgetDue());
  /** Endpoints that the kernel may still balance to; undefined before the first change. */
  private noted: Set<string> | undefined;
  /** Endpoints that have left the kernel's table, until their connections are forgotten. */
  private readonly due = new Set<string>();
  /** One of the due addresses is balanced again. */
  private isReused = false;

  constructor(dependencies: GoneEndpointsDependencies) {
    this.dependencies = dependencies;
  }

  /** Call this for every step of the desired state. */
  note({ gone, balanced }: Pick<DesiredStep, 'gone' | 'balanced'>): void {
    for (const address of gone) {
      this.noted?.add(address);
    }
    for (const address of balanced) {
      this.noted?.delete(address);
      this.isReused ||= this.due.has(address);
    }
  }

  /** Call this before the kernel balances by the desired state. The next owner of an address must not lose connections. */
  async beforeBalancing(): Promise<void> {
    if (this.isReused) {
      await this.runner.request();
      this.isReused = false;
    }
  }

  /** Call this when the kernel matches the desired state. */
  async follow(view: NetworkView, balance: Pick<DesiredBalance, 'vips' | 'ports'>): Promise<void> {
    const { forgetWhere, onFailure } = this.dependencies;
    if (this.noted === undefined) {
      // Endpoints may have gone while no daemon ran.
      const now = new Set(balancedAddresses(balance));
      const isInside = subnetTest([...subnetsOf(view), ...subnets6Of(view)].map(({ subnet }) => subnet));
      await forgetWhere((target) => isInside(target) && !now.has(target));
    }
    for (const address of this.noted ?? []) {
      this.due.add(address);
    }
    this.noted = new Set();
    if (this.due.size > 0) {
      this.runner.request().catch(onFailure);
    }
  }

  async stop(): Promise<void> {
    await this.runner.idle();
  }

  private async forgetDue(): Promise<void> {
    const addresses = [...this.due];
    if (addresses.length > 0) {
      await this.dependencies.forget(addresses);
    }
    // Cleared only now, so that a failed attempt is repeated.
    for (const address of addresses) {
      this.due.delete(address);
    }
  }
}
