// A network of the cluster: the user's spec and what the allocator resolved.
import type { Annotations, Id, Meta } from '../meta.ts';

export interface IpamConfig {
  /** CIDR. */
  readonly subnet?: string;
  readonly range?: string;
  readonly gateway?: string;
  readonly auxAddresses: Readonly<Record<string, string>>;
}

export interface IpamOptions {
  readonly driver: string;
  readonly options: Readonly<Record<string, string>>;
  readonly configs: readonly IpamConfig[];
}

export interface NetworkSpec extends Annotations {
  /** `overlay`, or one of `LOCAL_DRIVERS`. */
  readonly driver: string;
  readonly driverOptions: Readonly<Record<string, string>>;
  readonly ipv6: boolean;
  readonly internal: boolean;
  readonly attachable: boolean;
  readonly ingress: boolean;
  readonly ipam: IpamOptions;
  /** Each node takes addresses and options from its config-only network of this name. Not for overlays. */
  readonly configFrom?: string;
}

/** Drivers whose networks do not span nodes. */
export const LOCAL_DRIVERS: readonly string[] = ['bridge', 'macvlan', 'ipvlan'];

/** Docker's driver option for the VXLAN identifier of a network. */
export const VXLAN_ID_OPTION = 'com.docker.network.driver.overlay.vxlanid_list';
/** Lower identifiers are left to VLANs, as in Docker. An identifier has 24 bits (RFC 7348). */
export const VXLAN_IDS = { first: 4096, last: 2 ** 24 - 1 } as const;

/** Docker's driver option of overlay networks whose packets are encrypted between nodes. */
const ENCRYPTED_OPTION = 'encrypted';
const FALSE_VALUES: ReadonlySet<string> = new Set(['0', 'f', 'F', 'false', 'False', 'FALSE']);

/** True with `--opt encrypted`, unless Go parses its value as false. Docker does the same. */
export function isEncrypted(driverOptions: Readonly<Record<string, string>>): boolean {
  const value = driverOptions[ENCRYPTED_OPTION];
  return value !== undefined && !FALSE_VALUES.has(value);
}

/** One subnet of a network, resolved: the gateway is the address tasks see as their router. */
export interface Subnet {
  readonly subnet: string;
  readonly gateway: string;
  readonly range?: string;
}

export interface Network {
  readonly id: Id;
  readonly meta: Meta;
  readonly spec: NetworkSpec;
  /** VXLAN network identifier, 4096 and up; absent until allocated. */
  readonly vni?: number;
  /** Empty until allocated. */
  readonly subnets: readonly Subnet[];
  /** Why allocation waits, e.g. no free subnet in the pool. */
  readonly allocationError?: string;
}
