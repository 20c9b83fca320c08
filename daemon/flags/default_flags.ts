// Reads the flags that give containers and networks of this node their defaults. The flags have dockerd's names. Pure.
import { isIP } from 'node:net';
import { ulimitProblem } from '../../shared/container/ulimits.ts';
import { parseCidr } from '../../shared/model/networks/cidr.ts';
import type { DnsConfig, Ulimit } from '../../shared/model/container.ts';
import { MTU_MAX, MTU_MIN } from '../../worker/user_network/options.ts';
import { type AddressPool, longestPrefix } from '../../worker/user_network/subnets.ts';

export interface DefaultFlags {
  /** An empty list means that of the host. */
  readonly dns: DnsConfig;
  /** Of the network `bridge`. */
  readonly mtu: number | undefined;
  readonly addressPools: readonly AddressPool[];
  readonly ulimits: readonly Ulimit[];
}

export const DEFAULT_FLAGS = {
  dns: { type: 'string', multiple: true },
  'dns-search': { type: 'string', multiple: true },
  'dns-opt': { type: 'string', multiple: true },
  mtu: { type: 'string' },
  'default-address-pool': { type: 'string', multiple: true },
  'default-ulimit': { type: 'string', multiple: true },
} as const;

export const DEFAULT_USAGE = `      --dns ADDRESS            Name server of containers that name none (default: the host's); may be repeated
      --dns-search DOMAIN      Their search domain; may be repeated
      --dns-opt OPTION         Their resolver option, such as ndots:2; may be repeated
      --mtu BYTES              MTU of the network bridge
      --default-address-pool POOL
                               base=CIDR,size=LENGTH: subnets for new networks of this node; may be repeated
      --default-ulimit LIMIT   NAME=SOFT[:HARD], for containers without that ulimit; may be repeated`;

type ListFlag = Exclude<keyof typeof DEFAULT_FLAGS, 'mtu'>;
type Values = { readonly [Flag in ListFlag]?: readonly string[] } & { readonly mtu?: string };

export function readDefaultFlags(values: Values, invalid: (message: string) => Error): DefaultFlags {
  const each = <T>(flag: ListFlag, takes: string, read: (text: string) => T | undefined): readonly T[] =>
    (values[flag] ?? []).map((text) => {
      const value = read(text);
      if (value === undefined) {
        throw invalid(`--${flag} takes ${takes}, not '${text}'`);
      }
      return value;
    });
  // 0 means the default, as for dockerd.
  const mtu = Number(values.mtu ?? 0);
  if (mtu !== 0 && !(Number.isInteger(mtu) && mtu >= MTU_MIN && mtu <= MTU_MAX)) {
    throw invalid(`--mtu takes a number from ${MTU_MIN} to ${MTU_MAX}, not '${values.mtu}'`);
  }
  return {
    dns: {
      nameservers: each('dns', 'an IP address', (text) =>
        isIP(text) === 0 || text.includes('%') ? undefined : text,
      ),
      search: each('dns-search', 'a domain', (text) => /^[\w.-]+$/.exec(text)?.[0]),
      options: each('dns-opt', 'an option such as ndots:2', (text) => /^[\w:-]+$/.exec(text)?.[0]),
    },
    mtu: mtu || undefined,
    addressPools: each(
      'default-address-pool',
      'a range and a prefix length that fits it, such as base=10.10.0.0/16,size=24',
      readPool,
    ),
    ulimits: each(
      'default-ulimit',
      'a known name and a soft limit up to the hard one, such as nofile=1024:4096',
      readUlimit,
    ),
  };
}

function readPool(text: string): AddressPool | undefined {
  const [, range = '', length] = /^base=([^,]+),size=(\d+)$/.exec(text.split(',').sort().join()) ?? [];
  const base = parseCidr(range);
  const size = Number(length);
  return base !== undefined && size >= base.length && size <= longestPrefix(base.family)
    ? { base, size }
    : undefined;
}

function readUlimit(text: string): Ulimit | undefined {
  const [, name = '', soft, hard = soft] = /^(\w+)=(-?\d{1,15})(?::(-?\d{1,15}))?$/.exec(text) ?? [];
  const ulimit = { name, soft: Number(soft), hard: Number(hard) };
  return ulimitProblem(ulimit) === undefined ? ulimit : undefined;
}
