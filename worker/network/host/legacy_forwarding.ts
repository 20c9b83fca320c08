// The firewall of legacy iptables, which nft does not show. If its FORWARD chain drops by default, rules in that chain
// accept our uplinks.
import { readFileSync } from 'node:fs';
import type { Clock } from '../../../shared/clock.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { type NamespaceRef, inNamespace } from '../../kernel/namespace.ts';
import { type PacketTool, runPacketTool } from '../../kernel/process/packet_tool.ts';

/** `sk-*` in the notation of iptables. */
const LINKS = 'sk-+';
const OWN_RULE = / --comment skein /;

interface LegacyFamily {
  readonly tool: PacketTool;
  /** Lists the tables that are in use in the reader's namespace. */
  readonly tablesFile: string;
}

const FAMILIES: readonly LegacyFamily[] = [
  {
    tool: { name: 'iptables', file: 'iptables-legacy', package: 'iptables' },
    tablesFile: '/proc/thread-self/net/ip_tables_names',
  },
  {
    tool: { name: 'iptables', file: 'ip6tables-legacy', package: 'iptables' },
    tablesFile: '/proc/thread-self/net/ip6_tables_names',
  },
];

/** Arguments of the commands that accept our uplinks, given the output of `iptables-legacy -S FORWARD`. Pure. */
export function legacyRules(listing: string): string[][] {
  if (!/^-P FORWARD DROP$/m.test(listing)) {
    return [];
  }
  return ['-i', '-o']
    .filter((side) => !listing.includes(`-A FORWARD ${side} ${LINKS} `))
    .map((side) => ['-I', 'FORWARD', side, LINKS, '-m', 'comment', '--comment', 'skein', '-j', 'ACCEPT']);
}

/**
 * Inserts the missing rules.
 * @returns how many
 * @throws SkeinError `iptables-missing`, `iptables-timeout` or `iptables-failed`
 */
export async function openLegacy(clock: Clock, namespace: NamespaceRef): Promise<number> {
  let count = 0;
  for (const { tool } of usedFamilies(namespace)) {
    for (const rule of legacyRules(await run(clock, namespace, tool, ['-S', 'FORWARD']))) {
      await run(clock, namespace, tool, rule);
      count += 1;
    }
  }
  return count;
}

/** Removes the rules that `openLegacy` inserted. @throws the same errors */
export async function closeLegacy(clock: Clock, namespace: NamespaceRef): Promise<void> {
  for (const { tool } of usedFamilies(namespace)) {
    const listing = await run(clock, namespace, tool, ['-S', 'FORWARD']);
    for (const rule of listing.split('\n').filter((line) => OWN_RULE.test(line))) {
      await run(clock, namespace, tool, rule.replace('-A', '-D').trim().split(' '));
    }
  }
}

function usedFamilies(namespace: NamespaceRef): LegacyFamily[] {
  return inNamespace(namespace, () =>
    FAMILIES.filter(({ tablesFile }) => readTables(tablesFile).includes('filter')),
  );
}

/** Empty on a kernel without legacy iptables. */
function readTables(path: string): string[] {
  try {
    return readFileSync(path, 'utf8').split('\n');
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return [];
    }
    throw error;
  }
}

/** Waits for other programs that change the tables. */
function run(
  clock: Clock,
  namespace: NamespaceRef,
  tool: PacketTool,
  args: readonly string[],
): Promise<string> {
  return runPacketTool(clock, namespace, tool, ['-w', '5', ...args], '');
}
