// Docker sets the policy of the host's FORWARD chain to drop, which would stop our uplinks. Rules in the FORWARD chains
// of iptables accept them, because no other table can overrule a drop. Chains of others are reported, not changed.
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError, errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { applyNft, runNft } from '../../kernel/netlink/nft.ts';
import { HOST_LINKS } from '../table/nft_host.ts';
import { describeDropping, droppingChains, dropsOurs } from './dropping_chains.ts';
import { closeLegacy, openLegacy } from './legacy_forwarding.ts';

const MARK = 'skein';
/** Docker drops in both families if it has IPv6. */
const FAMILIES = ['ip', 'ip6'] as const;
type Family = (typeof FAMILIES)[number];

/** Rules to insert, given the output of `nft list chain FAMILY filter FORWARD`. Empty if none is needed. Pure. */
export function forwardingRules(listing: string, family: Family = 'ip'): string {
  if (!/policy drop/.test(listing)) {
    return '';
  }
  return ['iifname', 'oifname']
    .filter((side) => !listing.includes(`${side} "${HOST_LINKS}"`))
    .map(
      (side) =>
        `insert rule ${family} filter FORWARD ${side} "${HOST_LINKS}" counter accept comment "${MARK}"\n`,
    )
    .join('');
}

/** Handles of our rules in a listing with handles. Pure. */
function ownHandles(listing: string): string[] {
  return Array.from(listing.matchAll(/comment "skein".*# handle (\d+)/g), ([, handle]) => handle ?? '');
}

export class HostForwarding {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly namespace: NamespaceRef;
  private told: readonly string[] = [];

  constructor({ clock, log }: { readonly clock: Clock; readonly log: Logger }, namespace: NamespaceRef) {
    this.clock = clock;
    this.log = log;
    this.namespace = namespace;
  }

  /** What may drop our packets although skein cannot or must not change it, as `open` found it last. */
  get problems(): readonly string[] {
    return this.told;
  }

  /** Inserts missing rules. Failures become problems instead of errors, because traffic may still pass. */
  async open(): Promise<void> {
    const found = [
      ...(await this.openByNft()),
      ...(await this.openByIptables()),
      ...(await this.foreignChains()),
    ];
    for (const problem of found.filter((one) => !this.told.includes(one))) {
      this.log.warn({ problem }, 'a firewall of this host may drop packets of containers');
    }
    this.told = found;
  }

  /** Removes the rules that `open` inserted. */
  async close(): Promise<void> {
    for (const family of FAMILIES) {
      const handles = ownHandles(await this.listChain(family, 'filter', 'FORWARD', '-a'));
      if (handles.length > 0) {
        const commands = handles.map((handle) => `delete rule ${family} filter FORWARD handle ${handle}\n`);
        await applyNft(this.clock, this.namespace, commands.join(''));
      }
    }
    try {
      await closeLegacy(this.clock, this.namespace);
    } catch (error) {
      // Without the command, no rule was ever inserted.
      if (!(error instanceof SkeinError && error.code === 'iptables-missing')) {
        throw error;
      }
    }
  }

  private async openByNft(): Promise<string[]> {
    const problems: string[] = [];
    for (const family of FAMILIES) {
      const rules = forwardingRules(await this.listChain(family, 'filter', 'FORWARD'), family);
      if (rules === '') {
        continue;
      }
      this.tellOpened();
      try {
        await applyNft(this.clock, this.namespace, rules);
      } catch (error) {
        const chain = { family, table: 'filter', chain: 'FORWARD' };
        problems.push(`${describeDropping(chain)} (skein could not: ${errorMessage(error)})`);
      }
    }
    return problems;
  }

  private async openByIptables(): Promise<string[]> {
    try {
      if ((await openLegacy(this.clock, this.namespace)) > 0) {
        this.tellOpened();
      }
      return [];
    } catch (error) {
      const reason = errorMessage(error);
      return [
        `this host has a firewall of legacy iptables, which may drop what containers send and get: ${reason}`,
      ];
    }
  }

  private async foreignChains(): Promise<string[]> {
    const problems: string[] = [];
    const listing = await runNft(this.clock, this.namespace, ['list', 'chains'], '');
    for (const found of droppingChains(listing)) {
      const rules = await this.listChain(found.family, found.table, found.chain);
      if (rules !== '' && dropsOurs(rules)) {
        problems.push(describeDropping(found));
      }
    }
    return problems;
  }

  private tellOpened(): void {
    this.log.warn(
      {},
      'the FORWARD chain of this host drops by default (Docker does so): accepting traffic of sk-*',
    );
  }

  /** Empty if there is no such chain. */
  private async listChain(
    family: string,
    table: string,
    chain: string,
    flag: '-s' | '-a' = '-s',
  ): Promise<string> {
    try {
      return await runNft(this.clock, this.namespace, [flag, 'list', 'chain', family, table, chain], '');
    } catch (error) {
      if (error instanceof SkeinError && error.code === 'nft-failed') {
        return '';
      }
      throw error;
    }
  }
}
