// Properties of the parser and the plan, for any FORWARD chain.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { planOpening } from './forward_plan.ts';
import { parseLegacy, parseNft } from './rules.ts';

/** The same in the words of iptables and of nft. */
const condition = fc.constantFrom(
  ['', ''],
  ['-i sk-+', 'iifname "sk-*"'],
  ['-o sk-+', 'oifname "sk-*"'],
  ['! -i eth0', 'iifname != "eth0"'],
  ['-s 192.0.2.0/24', 'ip saddr 192.0.2.0/24'],
  ['-m conntrack --ctstate NEW', 'ct state new'],
);
const verdict = fc.constantFrom(
  ['-j ACCEPT', 'accept'],
  ['-m comment --comment skein -j ACCEPT', 'accept comment "skein"'],
  ['-m comment --comment "no -j ACCEPT" -j DROP', 'log prefix "no accept " drop comment "no accept here"'],
  ['-j REJECT --reject-with icmp-host-prohibited', 'xt target "REJECT"'],
  ['-j DOCKER-USER', 'jump DOCKER-USER'],
);
const lines = fc.array(fc.tuple(condition, verdict));
const legacy = (rules: readonly (readonly (readonly string[])[])[]) =>
  parseLegacy(
    `-P FORWARD DROP\n-N DOCKER-USER\n${rules.map(([a, b]) => `-A FORWARD ${a?.[0]} ${b?.[0]}\n`).join('')}`,
  );

it('both kinds of listing give the same rules', async () => {
  const property = fc.property(lines, (rules) => {
    const body = rules.map(([a, b]) => `\t\t${a[1]} counter ${b[1]} # handle 1\n`).join('');
    const expected = legacy(rules)
      .get('FORWARD')
      ?.rules.map((rule) => ({ ...rule, handle: '1' }));
    expect(expected).toHaveLength(rules.length);
    expect(parseNft(`\tchain FORWARD {\n${body}\t}\n`).get('FORWARD')?.rules).toEqual(expected);
  });
  await fc.assert(property, { seed: 1 });
});

it('one change settles the chain, and removes no filter', async () => {
  const property = fc.property(lines, (rules) => {
    const chains = new Map(legacy(rules));
    const plan = planOpening(chains);
    fc.pre(plan !== undefined);
    expect(plan.removed.filter((rule) => rule.verdict !== 'accept')).toEqual([]);
    expect(planOpening(chains.set('FORWARD', { policy: 'drop', rules: plan.rules }))).toBeUndefined();
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
