// Options of Docker's drivers for networks of one host: what skein can do of them. Pure.
import type { NetworkSpec } from '../../shared/model/networks/network.ts';
import type { DirectLink } from '../network/api.ts';
import { badNetwork } from './errors.ts';

const MTU = 'com.docker.network.driver.mtu';
/** The smallest packets of IPv4 (RFC 791), and the largest. */
export const MTU_MIN = 68;
export const MTU_MAX = 65_535;
/** Linux's interface names. */
const PARENT = /^[^\s/]{1,15}$/;

/** Options with the values that skein serves, by driver. The first value is the default. */
const SERVED: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  bridge: {
    'com.docker.network.bridge.enable_icc': ['true', '1', 'false', '0'],
    'com.docker.network.bridge.enable_ip_masquerade': ['true', '1'],
    'com.docker.network.bridge.default_bridge': ['false', '0'],
    'com.docker.network.bridge.gateway_mode_ipv4': ['nat'],
    'com.docker.network.bridge.gateway_mode_ipv6': ['nat'],
    'com.docker.network.bridge.host_binding_ipv4': ['', '0.0.0.0'],
  },
  macvlan: { macvlan_mode: ['bridge', 'private', 'vepa', 'passthru'] },
  ipvlan: { ipvlan_mode: ['l2', 'l3', 'l3s'], ipvlan_flag: ['bridge', 'private', 'vepa'] },
};

/** The first option that skein has no part for, as `NAME=VALUE`. @throws SkeinError `bad-network` for an invalid value */
export function unservedOption({ driver, driverOptions }: NetworkSpec): string | undefined {
  const { [MTU]: mtu, ...others } = driverOptions;
  if (mtu !== undefined && !(/^\d+$/.test(mtu) && Number(mtu) >= MTU_MIN && Number(mtu) <= MTU_MAX)) {
    throw badNetwork(`invalid option ${MTU}=${mtu}: a packet has ${MTU_MIN} to ${MTU_MAX} bytes`);
  }
  const { parent = '' } = others;
  if (driver !== 'bridge' && !PARENT.test(parent)) {
    throw badNetwork(
      `a network with driver ${driver} needs the interface of this host that its containers share: -o parent=eth0`,
    );
  }
  const found = Object.entries(others).find(
    ([name, value]) =>
      !(name === 'parent' && driver !== 'bridge') && SERVED[driver]?.[name]?.includes(value) !== true,
  );
  return found?.join('=');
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
