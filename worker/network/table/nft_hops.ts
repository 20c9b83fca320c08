// Chains of the host's table that give back the hop which a network's namespace takes. So a container is one hop behind its
// host, as in Docker. Instance services of clouds rely on that when they answer with a hop limit of 2. Pure.
import type { NftChain } from './nft_table.ts';

/** nft cannot add, so each value needs a rule. traceroute ends here, and ordinary packets have higher limits. */
const HOPS_MAX = 30;

/** @param links the pattern of our interfaces */
export function hopChains(links: string, hasIpv6: boolean): (readonly [string, NftChain])[] {
  const fields = hasIpv6 ? ['ip ttl', 'ip6 hoplimit'] : ['ip ttl'];
  const limits = Array.from({ length: HOPS_MAX }, (_, index) => index + 1);
  const at = (hook: string, condition: string): NftChain => ({
    hook: `type filter hook ${hook} priority mangle; policy accept;`,
    rules: fields.map((field) => `${field} <= ${HOPS_MAX} ${condition} goto add-hop`),
  });
  const additions = fields.flatMap((field) =>
    limits.map((limit) => `${field} ${limit} ${field} set ${limit + 1} accept`),
  );
  return [
    ['add-hop', { hook: '', rules: additions }],
    ['hop-out', at('prerouting', `iifname "${links}"`)],
    // No packet gets both hops. Otherwise it could circle between the host and a namespace for ever.
    ['hop-in', at('forward', `oifname "${links}" iifname != "${links}"`)],
  ];
}
