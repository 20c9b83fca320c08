// Settings of a network's namespace besides objects and tables: kernel parameters, and packet merging of its tunnel.
// Compared and repaired together.
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { setMerging } from '../../kernel/netlink/offload.ts';
import { differingSysctls, writeSysctls } from '../../kernel/sysctl.ts';
import { VXLAN_LINK } from '../desired/addressing.ts';

/**
 * Switches packet merging (GRO) of the tunnel on for encrypted networks, and off for others. The device that receives
 * VXLAN packets already merges them, outer and inner (linux/net/ipv4/udp_offload.c). A second attempt at the tunnel
 * costs 0.6 us a packet and finds nothing. Only encrypted packets could not be merged before.
 * @returns what differed, one line or none
 */
export function keepTunnelMerging(path: string, isEncrypted: boolean): string[] {
  try {
    return setMerging(path, VXLAN_LINK, isEncrypted)
      ? [`set feature rx-gro ${isEncrypted ? 'on' : 'off'} dev ${VXLAN_LINK}`]
      : [];
  } catch (error) {
    // Networks of one node have no tunnel. A missing tunnel is made later, with this setting.
    if (hasErrno(error, 'ENODEV')) {
      return [];
    }
    throw error;
  }
}

/** Repairs the settings that differ and returns them, one line each. */
export function repairSettings(
  path: string,
  sysctls: Readonly<Record<string, string>>,
  isEncrypted: boolean,
): string[] {
  const differing = differingSysctls(path, sysctls);
  writeSysctls(path, differing);
  return [
    ...Object.keys(differing).map((key) => `set sysctl ${key}`),
    ...keepTunnelMerging(path, isEncrypted),
  ];
}
