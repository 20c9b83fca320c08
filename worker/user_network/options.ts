// Options of Docker's drivers for networks of one host: what skein can do of them. Pure.
import { isIPv4 } from 'node:net';
import type { NetworkSpec } from '../../shared/model/networks/network.ts';
import { BINDING_OPTION, type DirectLink } from '../network/api.ts';
import { badNetwork } from './errors.ts';

const MTU = 'com.docker.network.driver.mtu';
/** The smallest packets of IPv4 (RFC 791), and the largest. */
export const MTU_MIN = 68;
export const MTU_MAX = 65_535;
/** Linux's interface names. */
const PARENT = /^[^\s/]{1,15}$/;

/** Go's words. */
const YES = ['true', 'True', 'TRUE', 't', 'T', '1'];
const NO = ['false', 'False', 'FALSE', 'f', 'F', '0'];
const NAME = 'com.docker.network.bridge.name';

/** Options with the values that skein serves, by driver. The first value is the default. */
const SERVED: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  bridge: {
    'com.docker.network.bridge.enable_icc': [...YES, ...NO],
    'com.docker.network.bridge.enable_ip_masquerade': YES,
    'com.docker.network.bridge.default_bridge': NO,
    'com.docker.network.bridge.gateway_mode_ipv4': ['nat'],
    'com.docker.network.bridge.gateway_mode_ipv6': ['nat'],
    'com.docker.network.bridge.inhibit_ipv4': NO,
    'com.docker.network.bridge.trusted_host_interfaces': [''],
    'com.docker.network.container_iface_prefix': ['eth', ''],
    'com.docker.network.enable_ipv4': YES,
    'com.docker.network.host_ipv4': [''],
    'com.docker.network.host_ipv6': [''],
  },
  macvlan: { macvlan_mode: ['bridge', 'private', 'vepa', 'passthru'] },
  ipvlan: { ipvlan_mode: ['l2', 'l3', 'l3s'], ipvlan_flag: ['bridge', 'private', 'vepa'] },
};

/** The first option that skein has no part for, as `NAME=VALUE`. @throws SkeinError `bad-network` for an invalid value */
export function unservedOption({ driver, driverOptions }: NetworkSpec): string | undefined {
  const { [MTU]: mtu = '0', [BINDING_OPTION]: address = '', ...others } = driverOptions;
  if (mtu !== '0' && !(/^\d+$/.test(mtu) && Number(mtu) >= MTU_MIN && Number(mtu) <= MTU_MAX)) {
    throw badNetwork(`invalid option ${MTU}=${mtu}: a packet has ${MTU_MIN} to ${MTU_MAX} bytes`);
  }
  if (address !== '' && !isIPv4(address)) {
    throw badNetwork(`invalid option ${BINDING_OPTION}=${address}: write an IPv4 address of this host`);
  }
  const { parent = '' } = others;
  if (driver !== 'bridge' && !PARENT.test(parent)) {
    throw badNetwork(
      `a network with driver ${driver} needs the interface of this host that its containers share: -o parent=eth0`,
    );
  }
  const served = new Map(Object.entries(SERVED[driver] ?? {}));
  return Object.entries(others)
    .find(([name, value]) => served.get(name)?.includes(value) === false)
    ?.join('=');
}

/** A sentence for each option that has no effect. dockerd ignores unknown options too. */
export function optionWarnings({ driver, driverOptions, ipam }: NetworkSpec): readonly string[] {
  if (!Object.hasOwn(SERVED, driver)) {
    return [];
  }
  const known = [MTU, driver === 'bridge' ? BINDING_OPTION : 'parent', ...Object.keys(SERVED[driver] ?? {})];
  return [
    ...Object.keys(driverOptions).filter((name) => !known.includes(name)),
    ...Object.keys(ipam.options),
  ].map((name) =>
    name === NAME
      ? `option ${name} is ignored, because the host has no bridge device: firewall rules must name sk-*`
      : `unknown option ${name} is ignored`,
  );
}

/** How containers share an interface of the host; undefined on a bridge network. */
export function directLinkOf({ driver, driverOptions }: NetworkSpec): DirectLink | undefined {
  const { parent = '', macvlan_mode, ipvlan_mode, ipvlan_flag } = driverOptions;
  if (driver === 'macvlan') {
    const modes = ['bridge', 'private', 'vepa', 'passthru'] as const;
    return { driver, parent, mode: modes.find((mode) => mode === macvlan_mode) ?? 'bridge' };
  }
  if (driver === 'ipvlan') {
    const mode = (['l2', 'l3', 'l3s'] as const).find((one) => one === ipvlan_mode) ?? 'l2';
    const flag = (['bridge', 'private', 'vepa'] as const).find((one) => one === ipvlan_flag) ?? 'bridge';
    return { driver, parent, mode, flag };
  }
  return undefined;
}
