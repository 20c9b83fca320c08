// Says why tunnels are silent, and what helps. Pure.
import type { ViewNode } from '../../../shared/model/networks/view.ts';
import type { OverlayIdentity } from '../api.ts';
import type { AddressPlace } from '../host/underlay_link.ts';

export function silentTunnel(
  { nodeId, vtepAddress }: ViewNode,
  { dataPathPort }: OverlayIdentity,
  isEncrypted = false,
): string {
  const what = isEncrypted ? 'IP protocol 50 (ESP)' : `${dataPathPort}/udp`;
  return `no answer from node ${nodeId} through the tunnel to ${vtepAddress}: open ${what} between the hosts; if it is, see "skein network check" there`;
}

export function encryptedBehindNat({ vtepAddress }: OverlayIdentity): string {
  return `encrypted networks do not work behind NAT, and this host does not have ${vtepAddress}: join with --data-path-addr and an address of a private network or VPN`;
}

/**
 * For a node that no tunnel answers: the cause, if it lies in the node's own address.
 * @param place of the data path address
 * @param isTranslated the leader sees the node at an address that the host does not have
 */
export function addressCause(
  { vtepAddress, seenAddress, dataPathPort }: OverlayIdentity,
  place: AddressPlace,
  isTranslated: boolean,
): string | undefined {
  const otherwise = 'Otherwise connect the hosts by a VPN, and name its address with --data-path-addr';
  if (place === 'lost') {
    return `this host no longer has its address ${vtepAddress}: restart skeind to take another of the same interface, or leave and join with --advertise-addr`;
  }
  if (isTranslated && seenAddress !== vtepAddress) {
    return `this host is behind NAT: it advertises ${vtepAddress}, but the leader sees it at ${seenAddress}. If ${dataPathPort}/udp is forwarded from there, leave and join with --advertise-addr ${seenAddress}. ${otherwise}`;
  }
  if (place === 'own') {
    return undefined;
  }
  return vtepAddress.includes(':')
    ? `this host does not have ${vtepAddress}, and tunnels by IPv6 do not pass NAT: leave and join with another --data-path-addr`
    : `no tunnel answers, and this host does not have ${vtepAddress}: check --advertise-addr. Behind NAT, the router must forward ${dataPathPort}/udp to this host, and the firewalls at both ends must allow it. ${otherwise}`;
}
