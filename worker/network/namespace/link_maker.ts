// Creates the links of a network's namespace and changes their MTU. Each link has its other end, or its socket, in
// another namespace. Synchronous.
import { closeSync } from 'node:fs';
import { assert } from '../../../shared/errors.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { openNamespace } from '../../kernel/namespace.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import {
  addVeth,
  addVxlan,
  deleteLinkByName,
  setLink,
  setProxyDelayZero,
} from '../../kernel/netlink/rtnetlink.ts';
import { findLink } from '../../kernel/netlink/rtnetlink_read.ts';
import { tunnelRefused } from '../errors.ts';
import type { HostSide } from '../host/host_side.ts';
import { hostLinkName, taskMac } from '../desired/addressing.ts';
import type { LinkObject } from '../desired/kernel_state.ts';
import { HOST_MAC } from '../desired/transfer.ts';
import type { NamespaceKernel } from './namespace_kernel.ts';
import { keepTunnelMerging } from './namespace_settings.ts';
import type { TaskPort } from './task_network.ts';

export interface LinkSite {
  readonly kernel: NamespaceKernel;
  readonly host: HostSide;
  readonly networkId: string;
  /** Path of the network's namespace. */
  readonly path: string;
  /** The task that the link belongs to; only for links of tasks. */
  readonly port: TaskPort | undefined;
  readonly isEncrypted: boolean;
}

/** @throws SkeinError of the kernel, e.g. `EEXIST` while an earlier namespace with the same VNI is still ending */
export function makeLink(site: LinkSite, link: LinkObject): void {
  switch (link.kind) {
    case 'vxlan':
      makeVxlan(site, link);
      return;
    case 'uplink':
      makeUplink(site, link);
      return;
    case 'task':
      makeTaskLink(site, link);
      return;
    case 'stray':
      throw new Error('invariant broken: no desired state has stray links');
  }
}

/** Sets the MTU at both ends of an existing link. Connections go on. */
export function resizeLink(
  { kernel, host, networkId, port }: LinkSite,
  { name, kind, mtu }: LinkObject,
): void {
  kernel.socket.execute([setLink(kernel.indexOf(name), true, mtu)]);
  if (kind === 'uplink') {
    const far = findLink(host.socket, hostLinkName(networkId));
    host.socket.execute(far === undefined ? [] : [setLink(far.index, true, mtu)], ['ENODEV']);
  }
  if (kind === 'task' && port !== undefined) {
    const socket = new NetlinkSocket(port.namespacePath, NETLINK_ROUTE);
    try {
      socket.execute([setLink(port.interfaceIndex, true, mtu)], ['ENODEV']);
    } finally {
      socket.close();
    }
  }
}

function makeVxlan({ kernel, host, path, isEncrypted }: LinkSite, link: LinkObject): void {
  const { vxlan } = link;
  assert(vxlan !== undefined, 'a VXLAN link has its parameters');
  const namespaceFd = openNamespace(path);
  try {
    const end = { ...link, index: kernel.claimIndex(link.name), up: true, namespaceFd };
    // Sent in the host's namespace, so that the VXLAN socket belongs to the host.
    host.socket.execute([addVxlan(end, vxlan.vni, vxlan.local, vxlan.port)]);
  } catch (error) {
    throw tunnelRefused(error, vxlan.vni, vxlan.port);
  } finally {
    closeSync(namespaceFd);
  }
  keepTunnelMerging(path, isEncrypted);
}

function makeUplink({ kernel, host, networkId }: LinkSite, link: LinkObject): void {
  const end = { name: hostLinkName(networkId), index: 0, mac: HOST_MAC, mtu: link.mtu, up: false };
  const far = { ...end, namespaceFd: host.namespaceFd };
  const make = (): void =>
    kernel.socket.execute([addVeth({ ...link, index: kernel.claimIndex(link.name), up: true }, far)]);
  try {
    make();
  } catch (error) {
    if (!hasErrno(error, 'EEXIST')) {
      throw error;
    }
    host.removeLink(networkId);
    make();
  }
  host.ensureLink(networkId);
}

function makeTaskLink({ kernel, port }: LinkSite, link: LinkObject): void {
  assert(port !== undefined, `no task has the link ${link.name}`);
  const namespaceFd = openNamespace(port.namespacePath);
  try {
    const { interfaceName: name, interfaceIndex } = port;
    const far = {
      name,
      index: interfaceIndex,
      mac: port.attachment.macAddress ?? taskMac(port.attachment.address),
      mtu: link.mtu,
      up: false,
    };
    const make = (): void => {
      const index = kernel.claimIndex(link.name);
      kernel.socket.execute([
        addVeth({ ...link, index, up: true }, { ...far, namespaceFd }),
        setProxyDelayZero(index),
      ]);
    };
    try {
      make();
    } catch (error) {
      if (!hasErrno(error, 'EEXIST')) {
        throw error;
      }
      // A container was restarted at once: the namespace of its last run is still ending.
      kernel.socket.execute([deleteLinkByName(link.name)], ['ENODEV']);
      make();
    }
  } finally {
    closeSync(namespaceFd);
  }
  try {
    port.configure();
  } catch (error) {
    // A link without addresses and routes would later count as complete.
    kernel.socket.execute([deleteLinkByName(link.name)], ['ENODEV']);
    throw error;
  }
}
