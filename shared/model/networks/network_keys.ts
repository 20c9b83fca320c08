// The keys of encrypted networks. The managers make them and give them to the nodes of such networks. A node derives
// one key from them for each other node and direction. These keys open all encrypted networks of the cluster.

/** One of the cluster's keys; epochs grow by one with each. */
export interface NetworkKey {
  readonly epoch: number;
  /** NETWORK_KEY_BYTES random bytes. */
  readonly secret: Uint8Array;
}

export const NETWORK_KEY_BYTES = 32;

/**
 * Every node receives with all keys, and sends with the key of the epoch `sending`. The key before it stays for nodes
 * that have not switched yet. The key after it is there long before it is used.
 */
export interface NetworkKeyring {
  /** By epoch, ascending; at most three: previous, current and next. */
  readonly keys: readonly NetworkKey[];
  readonly sending: number;
  /** When `sending` changed last, epoch ms. */
  readonly rotatedAt: number;
  /** When an operator asked for a rotation; absent once it is done. */
  readonly rotationAskedAt?: number;
}

/** What a node reports about its keys. Nodes that cannot encrypt report nothing. */
export interface NodeEncryption {
  /**
   * 16 random hexadecimal digits, from which the node's keys are derived. The node draws new ones when it has lost
   * its security associations, for example after a reboot. So no key ever counts its packets from the beginning
   * twice.
   */
  readonly incarnation: string;
  /** The newest epoch with which its kernel receives; 0: none. */
  readonly epoch: number;
}

export function isIncarnation(text: string): boolean {
  return /^[0-9a-f]{16}$/.test(text);
}
