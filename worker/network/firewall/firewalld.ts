// firewalld owns its table, so skein asks it to let containers pass. The zone `trusted` accepts all, as dockerd's zone does.
import { ENTRY_PORTS } from '../../../shared/api/domain_label.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { type PacketTool, runPacketTool } from '../../kernel/process/packet_tool.ts';
import { HOST_LINKS } from '../table/nft_host.ts';
import type { FilterTable } from './nft_forwarding.ts';

const FIREWALL_CMD: PacketTool = { name: 'firewalld', file: 'firewall-cmd', package: 'firewalld' };

export const FIREWALLD_TABLE = 'inet firewalld';
export const FIREWALLD_PROBLEM =
  'firewalld drops what containers send: firewall-cmd --permanent --zone=trusted --change-interface=sk-+ && firewall-cmd --reload';

/** Whether our links are in a zone. The operator may have chosen it. */
export function hasZone({ chains }: FilterTable): boolean {
  return [...chains.values()].some(({ rules }) =>
    rules.some(({ conditions }) => conditions.includes(`"${HOST_LINKS}"`)),
  );
}

/** Lasts until firewalld ends. */
export async function trustLinks(clock: Clock, namespace: NamespaceRef): Promise<void> {
  // Unlike a change, this fails if the links have got a zone meanwhile.
  await runPacketTool(clock, namespace, FIREWALL_CMD, ['--zone=trusted', '--add-interface=sk-+'], '');
}

/** The ports of the proxy for domains that no rule names. A rule may open a port to a few callers only, and that stays so. */
export function unnamedEntryPorts({ chains }: FilterTable): readonly number[] {
  const rules = [...chains.values()].flatMap((chain) => chain.rules);
  return ENTRY_PORTS.filter(
    (port) => !rules.some(({ conditions }) => `${conditions} `.includes(`tcp dport ${port} `)),
  );
}

/** In the default zone. Lasts until firewalld reloads. */
export async function changePorts(
  clock: Clock,
  namespace: NamespaceRef,
  action: 'add' | 'remove',
  ports: readonly number[],
): Promise<void> {
  if (ports.length > 0) {
    await runPacketTool(
      clock,
      namespace,
      FIREWALL_CMD,
      ports.map((port) => `--${action}-port=${port}/tcp`),
      '',
    );
  }
}
