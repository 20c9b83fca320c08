// A network whose containers share an interface of the host (macvlan, ipvlan). The kernel connects them, so there is no
// namespace, no table and no drift: each interface lives and ends with its container.
import { closeSync } from 'node:fs';
import type { Id } from '../../../shared/model/meta.ts';
import { isNamespace, openNamespace } from '../../kernel/namespace.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { deleteLink } from '../../kernel/netlink/rtnetlink.ts';
import { findLink } from '../../kernel/netlink/rtnetlink_read.ts';
import { addSharedLink } from '../../kernel/netlink/shared_link.ts';
import type { HostNetworkView } from '../api.ts';
import { taskMac } from '../desired/addressing.ts';
import { overlayMtu } from '../desired/underlay.ts';
import { directRefused, parentMissing, viewMissing } from '../errors.ts';
import type { HostSide } from '../host/host_side.ts';
import type { TaskNetwork, TaskPort } from './task_network.ts';

const DEFAULT_MTU = 1500;

export class DirectNetwork implements TaskNetwork {
  readonly networkId: Id;
  view: HostNetworkView | undefined;
  private readonly host: Pick<HostSide, 'socket'>;
  private readonly ports = new Map<Id, TaskPort>();

  constructor({ host }: { readonly host: Pick<HostSide, 'socket'> }, options: { readonly networkId: Id }) {
    this.host = host;
    this.networkId = options.networkId;
  }

  get canApply(): boolean {
    return this.view !== undefined;
  }

  get isApplied(): boolean {
    return this.canApply;
  }

  /** That of the host's interface, unless the user wants a smaller one. */
  get mtu(): number {
    const { view } = this;
    const parent = view?.direct === undefined ? undefined : findLink(this.host.socket, view.direct.parent);
    return view === undefined ? DEFAULT_MTU : overlayMtu(view, '', parent?.mtu ?? DEFAULT_MTU);
  }

  attachTask(port: TaskPort): void {
    const direct = this.view?.direct;
    if (direct === undefined) {
      throw viewMissing(this.networkId, 0);
    }
    const parent = findLink(this.host.socket, direct.parent);
    if (parent === undefined) {
      throw parentMissing(direct.parent);
    }
    const { attachment, interfaceName: name, interfaceIndex: index } = port;
    const mac = attachment.macAddress ?? taskMac(attachment.address);
    const namespaceFd = openNamespace(port.namespacePath);
    try {
      const end = { name, index, mac, mtu: this.mtu, namespaceFd };
      this.host.socket.execute([addSharedLink(end, parent.index, direct)]);
    } catch (error) {
      throw directRefused(error, direct);
    } finally {
      closeSync(namespaceFd);
    }
    this.ports.set(attachment.taskId, port);
    port.configure();
  }

  adoptTask(port: TaskPort): void {
    this.ports.set(port.attachment.taskId, port);
  }

  shutTask(): Promise<void> {
    return Promise.resolve();
  }

  /** Deletes the interface at once. In a namespace that something keeps alive, it would go on answering for its address. */
  detachTask(taskId: Id): void {
    const port = this.ports.get(taskId);
    this.ports.delete(taskId);
    if (port === undefined || !isNamespace(port.namespacePath)) {
      return;
    }
    const socket = new NetlinkSocket(port.namespacePath, NETLINK_ROUTE);
    try {
      socket.execute([deleteLink(port.interfaceIndex, port.interfaceName)], ['ENODEV']);
    } finally {
      socket.close();
    }
  }

  ready(): Promise<void> {
    return Promise.resolve();
  }
}
