// Judges what a firewall's chains may do to the first packet of a container's connection. A condition that skein does not
// know may be true or false, so a chain counts as closed only if no way leads through it. Pure.
import { cidrsOverlap, parseCidr } from '../../../shared/model/networks/cidr.ts';
import { HOST_LINK_PREFIX } from '../desired/addressing.ts';
import { TRANSFER_RANGE } from '../desired/transfer.ts';
import { HOST_LINKS } from '../table/nft_host.ts';
import type { Chains, Rule } from './rules.ts';

/** Where our link is: `iifname` for connections of containers, `oifname` for those to published ports. */
export const SIDES = ['iifname', 'oifname'] as const;
export type Side = (typeof SIDES)[number];

type Match = 'yes' | 'no' | 'maybe';
type Fate = 'accept' | 'refuse' | 'return';

/** Whether the rule's conditions hold. */
export function matchOf({ conditions }: Rule, side: Side): Match {
  const matches: Match[] = [];
  const note = (match: Match): string => {
    matches.push(match);
    return '';
  };
  const rest = conditions
    .replace(/\b([io])if(?:name)? ("[^"]*"|\{[^}]*\})/g, (_, way, names) =>
      note(matchLinks(names, side.startsWith(way))),
    )
    .replace(/\bct state (?:vmap )?(\{[^}]*\}|[a-z,]+(?![a-z]| @))/g, (_, states) =>
      note(states.includes('new') ? 'yes' : 'no'),
    )
    .replace(/\bct status dnat\b/g, () => note(side === 'oifname' ? 'yes' : 'no'))
    .replace(/\bip ([sd])addr ([\d.]+\/\d+)/g, (_, end, range) =>
      note((end === 's') === (side === 'iifname') && !coversUplinks(range) ? 'no' : 'maybe'),
    )
    .replace(/\bicmp(?:v6)? type|\b(?:protocol|l4proto|nexthdr) (?:ipv6-)?icmp/g, () => note('no'));
  if (matches.includes('no')) {
    return 'no';
  }
  return matches.includes('maybe') || rest.trim() !== '' ? 'maybe' : 'yes';
}

function matchLinks(names: string, isOurSide: boolean): Match {
  if (!isOurSide) {
    return names === '"lo"' || names.startsWith(`"${HOST_LINK_PREFIX}`) ? 'no' : 'maybe';
  }
  if (names.includes(`"${HOST_LINKS}"`)) {
    return 'yes';
  }
  return /"sk[-*]/.test(names) ? 'maybe' : 'no';
}

function coversUplinks(range: string): boolean {
  const [named, ours] = [parseCidr(range), parseCidr(TRANSFER_RANGE)];
  return named === undefined || ours === undefined || cidrsOverlap(named, ours);
}

export class Passage {
  private readonly chains: Chains;
  private readonly side: Side;
  /** Many rules may jump to one chain. */
  private readonly judged = new Map<string, ReadonlySet<Fate>>();

  constructor(chains: Chains, side: Side) {
    this.chains = chains;
    this.side = side;
  }

  /** Whether a chain of the forward hook lets no such connection through. */
  isClosed(name: string): boolean {
    const fates = this.ofChain(name);
    return !fates.has('accept') && (!fates.has('return') || this.chains.get(name)?.policy === 'drop');
  }

  /** Whether the rule is a firewall's last word: it refuses, and no such connection gets to the next rule. */
  endsAt(rule: Rule): boolean {
    if (matchOf(rule, this.side) !== 'yes') {
      return false;
    }
    const fates = this.ofRule(rule);
    return fates.has('refuse') && !fates.has('return');
  }

  private ofChain(name: string): ReadonlySet<Fate> {
    const known = this.judged.get(name);
    if (known !== undefined) {
      return known;
    }
    const fates = new Set<Fate>();
    this.judged.set(name, fates);
    for (const rule of this.chains.get(name)?.rules ?? []) {
      const match = rule.verdict === 'none' ? 'no' : matchOf(rule, this.side);
      const own = new Set(match === 'no' ? [] : this.ofRule(rule));
      const comesBack = rule.verdict === 'jump' && own.delete('return');
      for (const fate of own) {
        fates.add(fate);
      }
      if (match === 'yes' && !comesBack) {
        return fates;
      }
    }
    return fates.add('return');
  }

  private ofRule({ verdict, target }: Rule): ReadonlySet<Fate> {
    switch (verdict) {
      case 'jump':
      case 'goto':
        return this.ofChain(target);
      case 'unknown':
        return new Set(['accept']);
      case 'none':
        return new Set();
      default:
        return new Set([verdict]);
    }
  }
}
