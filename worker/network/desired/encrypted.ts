// How the namespace of an encrypted network differs from that of a plain one: another tunnel port and smaller packets.
// Pure. Keys and associations are in encryption/.
import { isEncrypted } from '../../../shared/model/networks/network.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { OverlayIdentity } from '../api.ts';

/** The full tag of AES-GCM (RFC 4106). */
export const TAG_BITS = 128;
/** Outer IP header. Then SPI and sequence number; IV; tag. Then padding to four bytes, pad length and next header. */
const IP_BYTES = { 4: 20, 6: 40 } as const;
const ESP_FIXED_BYTES = 8 + 8 + TAG_BITS / 8;
const ESP_TRAILER_BYTES = 2;
const ESP_ALIGNMENT_BYTES = 4;
/** UDP, VXLAN and the inner Ethernet header (RFC 7348) lie inside ESP. */
const VXLAN_INSIDE_BYTES = 8 + 8 + 14;

/** Encrypted networks use the port after the data path port. It never shows on the wire. */
export function encryptedPort(dataPathPort: number): number {
  return dataPathPort + 1;
}

/** The largest inner packet for an underlay MTU: 1416 for 1500, where plain VXLAN has 1450. */
export function encryptedMtu(underlayMtu: number, family: 4 | 6): number {
  const room = underlayMtu - IP_BYTES[family] - ESP_FIXED_BYTES;
  return room - (room % ESP_ALIGNMENT_BYTES) - ESP_TRAILER_BYTES - VXLAN_INSIDE_BYTES;
}

/** UDP port of the network's VXLAN. */
export function portOf({ driverOptions }: NetworkView, { dataPathPort }: OverlayIdentity): number {
  return isEncrypted(driverOptions) ? encryptedPort(dataPathPort) : dataPathPort;
}
