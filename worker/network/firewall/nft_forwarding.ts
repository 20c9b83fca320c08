// Reads the nftables tables that filter forwarded packets, and changes the chains that iptables keeps there.
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { applyNft, runNft } from '../../kernel/netlink/nft.ts';
import { TABLE_NAME } from '../table/nft_network.ts';
import type { ChainChange } from './forward_plan.ts';
import { type Chains, MARK, parseNft } from './rules.ts';

export interface FilterTable {
  /** Such as `inet firewalld`. */
  readonly name: string;
  readonly chains: Chains;
  /** Only tables of iptables have it. One transaction. */
  readonly change?: (change: ChainChange) => Promise<unknown>;
}

export async function readNftTables(clock: Clock, namespace: NamespaceRef): Promise<FilterTable[]> {
  const tables: FilterTable[] = [];
  const overview = await runNft(clock, namespace, ['list', 'chains'], '');
  for (const [, name = '', body = ''] of overview.matchAll(
    /^table ((?:inet|ip6?) \S+) \{.*\n((?:\t.*\n)*)/gm,
  )) {
    const isOfIptables = /^ip6? filter$/.test(name) && /chain (?:FORWARD|INPUT|DOCKER-USER) /.test(body);
    if (name === `inet ${TABLE_NAME}` || !(isOfIptables || body.includes('hook forward'))) {
      continue;
    }
    const chains = parseNft(await listActive(clock, namespace, name));
    const change = (wanted: ChainChange) => applyNft(clock, namespace, renderChange(name, chains, wanted));
    tables.push(isOfIptables ? { name, chains, change } : { name, chains });
  }
  return tables;
}

/** Without the elements of sets, which may be long lists of banned addresses. Empty if the table is gone or switched off. */
async function listActive(clock: Clock, namespace: NamespaceRef, table: string): Promise<string> {
  try {
    const listing = await runNft(
      clock,
      namespace,
      ['-a', '-s', '-t', 'list', 'table', ...table.split(' ')],
      '',
    );
    return /^\tflags .*dormant/m.test(listing) ? '' : listing;
  } catch (error) {
    if (error instanceof SkeinError && /No such file or directory/.test(error.message)) {
      return '';
    }
    throw error;
  }
}

function renderChange(table: string, chains: Chains, { chain: name, rules, removed }: ChainChange): string {
  const chain = `${table} ${name}`;
  // iptables makes FORWARD only when it needs it.
  const lines = chains.has(name) ? [] : [`add chain ${chain} { type filter hook forward priority 0; }`];
  for (const [index, { conditions, verdict, target, handle }] of rules.entries()) {
    if (handle === '') {
      const next = rules.slice(index).find((rule) => rule.handle !== '');
      const place = next === undefined ? `add rule ${chain}` : `insert rule ${chain} position ${next.handle}`;
      lines.push(`${place} ${conditions} counter ${verdict} ${target} comment "${MARK}"`);
    }
  }
  lines.push(...removed.map(({ handle }) => `delete rule ${chain} handle ${handle}`));
  return `${lines.join('\n')}\n`;
}
