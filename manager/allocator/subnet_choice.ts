// Chooses the subnet of a network whose user named none: the first part of the pools that overlaps no other subnet. It
// avoids the networks around the nodes as far as the pools allow.
import {
  type Family,
  type Cidr,
  parseCidr,
  cidrAt,
  cidrsOverlap,
  cidrSize,
} from '../../shared/model/networks/cidr.ts';

/** Length of an IPv6 subnet cut from a pool (RFC 4291: interface identifiers have 64 bits). */
const V6_SUBNET_LENGTH = 64;
/** Length of a unique local prefix, of which 40 bits are the cluster's own (RFC 4193). */
const ULA_LENGTH = 48;

export interface SubnetPools {
  /** CIDRs of either family. */
  readonly pools: readonly string[];
  /** Prefix length of an IPv4 subnet. */
  readonly subnetSize: number;
  /** Seed of the unique local prefix, which is used when no pool is IPv6. */
  readonly clusterId: string;
}

/**
 * The lowest subnet of the family's pools that overlaps no taken prefix; undefined when there is none.
 * @param avoided overlapped only if everything else is taken. The widest are overlapped first, because a route for 10.0.0.0/8
 *   may contain the whole pool, and most of its addresses are unused.
 */
export function chooseSubnet(
  family: Family,
  options: SubnetPools,
  taken: readonly Cidr[],
  avoided: readonly Cidr[] = [],
): Cidr | undefined {
  const lengths = [...new Set(avoided.map(({ length }) => length))].sort((one, other) => one - other);
  for (const widest of [-1, ...lengths]) {
    const narrower = avoided.filter(({ length }) => length > widest);
    const found = lowestCut(family, options, [...taken, ...narrower]);
    if (found !== undefined) {
      return found;
    }
  }
  return undefined;
}

function lowestCut(family: Family, options: SubnetPools, taken: readonly Cidr[]): Cidr | undefined {
  for (const pool of poolsOf(family, options)) {
    const length = Math.max(pool.length, family === 4 ? options.subnetSize : V6_SUBNET_LENGTH);
    const found = lowestFree(pool, length, taken);
    if (found !== undefined) {
      return found;
    }
  }
  return undefined;
}

/** The pools of one family. If no pool is IPv6, the cluster's unique local prefix is the pool. */
export function poolsOf(family: Family, options: SubnetPools): readonly Cidr[] {
  const pools = options.pools
    .map((pool) => parseCidr(pool))
    .filter((pool): pool is Cidr => pool !== undefined && pool.family === family);
  return pools.length > 0 || family === 4 ? pools : [uniqueLocalPrefix(options.clusterId)];
}

/** Skips each taken prefix in one step, so the work is linear in their number. */
function lowestFree(pool: Cidr, length: number, taken: readonly Cidr[]): Cidr | undefined {
  const inPool = taken
    .filter((prefix) => cidrsOverlap(prefix, pool))
    .sort((a, b) => (a.base < b.base ? -1 : 1));
  const end = pool.base + cidrSize(pool);
  let candidate = cidrAt(pool.family, pool.base, length);
  const step = cidrSize(candidate);
  for (const prefix of inPool) {
    if (cidrsOverlap(prefix, candidate)) {
      const after = prefix.base + cidrSize(prefix);
      const aligned = ((after + step - 1n) / step) * step;
      candidate = { ...candidate, base: aligned };
    }
  }
  return candidate.base + step <= end ? candidate : undefined;
}

/** fd00::/8 with a 40-bit hash (FNV-1a) of the cluster's id, so that every leader computes the same. */
function uniqueLocalPrefix(clusterId: string): Cidr {
  let hash = 0xcbf29ce484222325n;
  for (const character of clusterId) {
    hash = ((hash ^ BigInt(character.charCodeAt(0))) * 0x100000001b3n) & 0xffffffffffffffffn;
  }
  const value = (0xfdn << 120n) | ((hash >> 24n) << 80n);
  return cidrAt(6, value, ULA_LENGTH);
}
