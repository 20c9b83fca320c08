// Lets containers pass the host's firewall. skein adds rules to the FORWARD chains of iptables, and asks firewalld for a
// zone. It also opens the ports of the proxy for domains. Chains of others are reported, not changed.
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError, errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { Coalescer } from '../coalescer.ts';
import {
  FIREWALLD_PROBLEM,
  FIREWALLD_TABLE,
  changePorts,
  hasZone,
  trustLinks,
  unnamedEntryPorts,
} from './firewalld.ts';
import { planClosing, planOpening } from './forward_plan.ts';
import { planInput } from './input_plan.ts';
import { readLegacyTables } from './legacy_forwarding.ts';
import { type FilterTable, readNftTables } from './nft_forwarding.ts';
import { closedChains, filtersForDockerOnly } from './problems.ts';

export class HostForwarding {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly namespace: NamespaceRef;
  private readonly told: Record<'nft' | 'legacy', readonly string[]> = { nft: [], legacy: [] };
  /** Two runs at a time would add each rule twice. */
  private readonly nft = new Coalescer(() => this.openAll('nft', readNftTables));
  private readonly legacy = new Coalescer(() => this.openAll('legacy', readLegacyTables));
  private isEntry = false;
  /** Ports that this daemon has opened in firewalld. */
  private readonly addedPorts = new Set<number>();

  constructor({ clock, log }: { readonly clock: Clock; readonly log: Logger }, namespace: NamespaceRef) {
    this.clock = clock;
    this.log = log;
    this.namespace = namespace;
  }

  /** What skein cannot or must not change, as `open` found it last. */
  get problems(): readonly string[] {
    return [...new Set([...this.told.nft, ...this.told.legacy])];
  }

  /** Failures become problems instead of errors, because traffic may still pass. */
  async open(): Promise<void> {
    await this.nft.request();
    await this.openLegacy();
  }

  async admitEntry(isEntry: boolean): Promise<void> {
    if (isEntry !== this.isEntry) {
      this.isEntry = isEntry;
      await this.open();
    }
  }

  /** Starts no program on a host without legacy iptables. */
  openLegacy(): Promise<void> {
    return this.legacy.request();
  }

  /** Removes the rules that `open` added. */
  async close(): Promise<void> {
    const legacy = await readLegacyTables(this.clock, this.namespace).catch((error: unknown) => {
      // Without the command, no rule was ever added.
      if (error instanceof SkeinError && error.code === 'iptables-missing') {
        return [];
      }
      throw error;
    });
    for (const { chains, change } of [...(await readNftTables(this.clock, this.namespace)), ...legacy]) {
      const plan = planClosing(chains);
      if (plan !== undefined) {
        await change?.(plan);
      }
    }
  }

  private async openAll(kind: 'nft' | 'legacy', read: typeof readNftTables): Promise<void> {
    const found: string[] = [];
    try {
      for (const table of await read(this.clock, this.namespace)) {
        found.push(
          ...(await (table.name === FIREWALLD_TABLE ? this.openFirewalld(table) : this.openTable(table))),
          ...(await this.setEntryPorts(table)),
        );
      }
    } catch (error) {
      found.push(
        `skein cannot read a firewall that may drop what containers send and get: ${errorMessage(error)}`,
      );
    }
    for (const problem of found.filter((one) => !this.problems.includes(one))) {
      this.log.warn({ problem }, "this host's firewall needs a change");
    }
    this.told[kind] = found;
  }

  private async openTable({ name, chains, change }: FilterTable): Promise<string[]> {
    if (change === undefined) {
      return closedChains(name, chains);
    }
    const plan = planOpening(chains);
    try {
      if (plan !== undefined) {
        await change(plan);
        this.log.info({ table: name }, 'the rules for sk-* in the FORWARD chain were set');
      }
      return filtersForDockerOnly(chains);
    } catch (error) {
      return [`skein cannot set its rules in the FORWARD chain of ${name}: ${errorMessage(error)}`];
    }
  }

  private async setEntryPorts(table: FilterTable): Promise<string[]> {
    try {
      if (table.name !== FIREWALLD_TABLE) {
        const plan = planInput(table.chains, this.isEntry);
        await (plan && table.change?.(plan));
      } else if (this.isEntry) {
        for (const port of unnamedEntryPorts(table)) {
          await changePorts(this.clock, this.namespace, 'add', [port]);
          this.addedPorts.add(port);
        }
      } else {
        await changePorts(this.clock, this.namespace, 'remove', [...this.addedPorts]);
        this.addedPorts.clear();
      }
      return [];
    } catch (error) {
      return [`skein cannot set its rules for ports 80 and 443 in ${table.name}: ${errorMessage(error)}`];
    }
  }

  private async openFirewalld(table: FilterTable): Promise<string[]> {
    const isClosed = closedChains(table.name, table.chains).length > 0;
    try {
      if (hasZone(table)) {
        return isClosed ? [FIREWALLD_PROBLEM] : [];
      }
      await trustLinks(this.clock, this.namespace);
      this.log.info({}, "the links sk-* are now in firewalld's zone trusted");
      return [];
    } catch (error) {
      return [`${FIREWALLD_PROBLEM} (skein could not: ${errorMessage(error)})`];
    }
  }
}
