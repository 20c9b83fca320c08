// Reads and changes the IPsec state of the host's kernel. Applies changes in an order that loses no packet. Decides
// nothing.
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { NETLINK_XFRM, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import {
  addState,
  deletePolicy,
  deleteState,
  putPolicy,
  type XfrmPolicy,
} from '../../kernel/netlink/xfrm.ts';
import { readPolicies, readStates, type XfrmStateReport } from '../../kernel/netlink/xfrm_read.ts';
import type { EncryptionChanges } from './desired_xfrm.ts';
import { missingForEncryption } from './probe.ts';

/** An object that is gone already counts as removed. */
const GONE = ['ENOENT', 'ESRCH'];

export interface EncryptionKernel {
  /** All associations and policies, those of others too. */
  read(): { readonly states: readonly XfrmStateReport[]; readonly policies: readonly XfrmPolicy[] };
  /** @throws SkeinError of the first change that the kernel refused */
  apply(changes: EncryptionChanges): void;
  close(): void;
}

/** Opens the kernel of a namespace, or tells what it lacks. Loads the modules. */
export function openXfrm(namespace: NamespaceRef): EncryptionKernel | { readonly missing: string } {
  const missing = missingForEncryption(namespace);
  if (missing !== undefined) {
    return { missing };
  }
  const socket = new NetlinkSocket(namespace, NETLINK_XFRM);
  return {
    read: () => ({ states: readStates(socket), policies: readPolicies(socket) }),
    apply: (changes) => {
      socket.execute(changes.replaced.map(deleteState), GONE);
      socket.execute(changes.addedStates.map(({ state }) => addState(state)));
      socket.execute(changes.putPolicies.map(putPolicy));
      socket.execute(changes.removedPolicies.map(deletePolicy), GONE);
      socket.execute(changes.removedStates.map(deleteState), GONE);
    },
    close: () => socket.close(),
  };
}
