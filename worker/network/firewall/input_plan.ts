// Decides which rules skein has in the INPUT chain of iptables. The proxy for domains listens on the host, so its packets are
// not forwarded like those of published ports. The rules stand as late as they can, so the operator's own decide first. Pure.
import { ENTRY_PORTS } from '../../../shared/api/domain_label.ts';
import { type ChainChange, changeOf } from './forward_plan.ts';
import type { Chains, Rule } from './rules.ts';

const OPENINGS = ENTRY_PORTS.map(
  (port): Rule => ({
    conditions: `tcp dport ${port}`,
    verdict: 'accept',
    target: '',
    isOwn: true,
    handle: '',
  }),
);
/** What ufw has not decided before these chains, it logs as blocked, and refuses. */
const UFW_END = /^ufw6?-after-logging-input$/;

/** Undefined if the chain is right. */
export function planInput(chains: Chains, isEntry: boolean): ChainChange | undefined {
  const { dropsInput = false, rules: present = [] } = chains.get('INPUT') ?? {};
  const others = present.filter(({ isOwn }) => !isOwn);
  const end = endOf(others);
  if (!isEntry || !(dropsInput || end < others.length)) {
    return changeOf('INPUT', present, others);
  }
  const before = others.slice(0, end);
  const missing = OPENINGS.filter(
    ({ conditions }) => !before.some((rule) => rule.conditions === conditions && rule.verdict === 'accept'),
  );
  const isRight =
    present.length === others.length + missing.length &&
    missing.every(({ conditions }, at) => present[end + at]?.conditions === conditions);
  return isRight ? undefined : changeOf('INPUT', present, others.toSpliced(end, 0, ...missing));
}

/** The place of the rule that refuses all the rest. */
function endOf(rules: readonly Rule[]): number {
  const at = rules.findIndex(
    ({ conditions, verdict, target }) => conditions === '' && (verdict === 'refuse' || UFW_END.test(target)),
  );
  return at === -1 ? rules.length : at;
}
