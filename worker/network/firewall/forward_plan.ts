// Decides which rules skein has in the FORWARD chain of iptables, and where. Only a rule in that chain can overrule its
// drop. Like dockerd's, the rules stand as early as they can, but behind the filters that people write for containers. Pure.
import { HOST_LINK_PREFIX } from '../desired/addressing.ts';
import { HOST_LINKS } from '../table/nft_host.ts';
import { matchOf, Passage, SIDES, type Side } from './passage.ts';
import type { Chains, Rule } from './rules.ts';

export const DOCKER_USER = 'DOCKER-USER';
/** The others lead to the rules of `ufw route`. */
const USER_CHAINS: ReadonlySet<string> = new Set([DOCKER_USER, 'ufw-before-forward', 'ufw6-before-forward']);

export interface ChainChange {
  readonly chain: 'FORWARD' | 'INPUT';
  /** The whole chain as it shall be. New rules have no handle. */
  readonly rules: readonly Rule[];
  readonly removed: readonly Rule[];
}

/** Undefined if the chain is right. */
export function planOpening(chains: Chains): ChainChange | undefined {
  const { policy, rules: present = [] } = chains.get('FORWARD') ?? {};
  let rules = present;
  for (const side of SIDES) {
    const passage = new Passage(chains, side);
    if (chains.has(DOCKER_USER)) {
      rules = withJump(rules, side, passage);
    }
    if (policy === 'drop' || reached(rules, passage).length < rules.length) {
      rules = withAccept(rules, side, passage);
    } else {
      rules = rules.filter((rule) => !(rule.isOwn && acceptsAll(rule, side)));
    }
  }
  return changeOf('FORWARD', present, rules);
}

/** Undefined if the chain has no rule of skein. */
export function planClosing(chains: Chains): ChainChange | undefined {
  const present = chains.get('FORWARD')?.rules ?? [];
  const others = present.filter(({ isOwn }) => !isOwn);
  return changeOf('FORWARD', present, others);
}

export function changeOf(
  chain: ChainChange['chain'],
  present: readonly Rule[],
  rules: readonly Rule[],
): ChainChange | undefined {
  const kept = new Set(rules);
  const removed = present.filter((rule) => !kept.has(rule));
  return removed.length === 0 && rules.length === present.length ? undefined : { chain, rules, removed };
}

/** Packets pass DOCKER-USER only once, because its rules may count them. */
function withJump(rules: readonly Rule[], side: Side, passage: Passage): readonly Rule[] {
  const jumps = (rule: Rule): boolean => rule.target === DOCKER_USER && matchOf(rule, side) === 'yes';
  const first = reached(rules, passage).find(jumps);
  const kept = rules.filter((rule) => rule === first || !(rule.isOwn && jumps(rule)));
  return first === undefined ? [ownRule(side, 'jump', DOCKER_USER), ...kept] : kept;
}

function withAccept(rules: readonly Rule[], side: Side, passage: Passage): readonly Rule[] {
  const met = reached(rules, passage).filter((rule) => matchOf(rule, side) !== 'no');
  const lastFilter = met.findLast((rule) => isUsers(rule) && !acceptsAll(rule, side));
  const behind = (list: readonly Rule[]): number =>
    lastFilter === undefined ? 0 : list.indexOf(lastFilter) + 1;
  if (met.findIndex((rule) => acceptsAll(rule, side)) >= behind(met)) {
    return rules;
  }
  const others = rules.filter((rule) => !acceptsAll(rule, side));
  // Somebody has chosen which connections of containers pass.
  const isChosen =
    others.length === rules.length && met.some((rule) => isUsers(rule) && rule.verdict === 'accept');
  return isChosen ? rules : others.toSpliced(behind(others), 0, ownRule(side, 'accept', ''));
}

/** The rules before the one that refuses all the rest. */
function reached(rules: readonly Rule[], passage: Passage): readonly Rule[] {
  const end = rules.findIndex((rule) => !isUsers(rule) && passage.endsAt(rule));
  return end === -1 ? rules : rules.slice(0, end);
}

function isUsers({ target, conditions }: Rule): boolean {
  return USER_CHAINS.has(target) || conditions.includes(`"${HOST_LINK_PREFIX}`);
}

/** Does not ask for the comment, because nft does not show it after iptables-save and iptables-restore. */
function acceptsAll({ conditions, verdict }: Rule, side: Side): boolean {
  return verdict === 'accept' && conditions === `${side} "${HOST_LINKS}"`;
}

function ownRule(side: Side, verdict: 'accept' | 'jump', target: string): Rule {
  return { conditions: `${side} "${HOST_LINKS}"`, verdict, target, isOwn: true, handle: '' };
}
