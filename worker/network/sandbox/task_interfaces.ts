// Connects sandboxes with networks. Chooses the interfaces that a task gets, and adds and removes them one at a time.
// Knows nothing of name servers and of ports of the host.
import {
  disablesIpv6,
  type EndpointOptions,
  interfaceSysctls,
} from '../../../shared/container/endpoint_options.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { deleteLink } from '../../kernel/netlink/rtnetlink.ts';
import { writeSysctls } from '../../kernel/sysctl.ts';
import type { AttachRequest, HostNetworkView, SandboxAttachment } from '../api.ts';
import { ENTRY_ADDRESS, cidrContains, ipv4Of, ipv6Of } from '../desired/addressing.ts';
import { LOCAL_NETWORK_ID, freeLocalAddress, localAddress6 } from '../desired/local_network.ts';
import { subnets6Of, subnetsOf } from '../desired/network_state.ts';
import { fitsIpv6 } from '../desired/underlay.ts';
import { addressMissing, addressOutside } from '../errors.ts';
import type { HostSide } from '../host/host_side.ts';
import type { TaskNetwork, TaskPort } from '../namespace/task_network.ts';
import {
  type SandboxInterface,
  type SandboxNetwork,
  chooseInterfaces,
  ipv4Only,
  oneMoreInterface,
  sandboxRequests,
  subnetsBehind,
  withDefaults,
  withoutIpv6,
} from './interfaces.ts';
import type { SandboxRecord } from './sandbox_records.ts';

/** The addresses in use. Only a task on the node's own network asks, because the list grows with the tasks. */
type Taken = () => readonly string[];

interface Attachment {
  readonly networkId: Id;
  readonly address: string;
  readonly address6?: string;
  readonly macAddress?: string;
  readonly driverOptions?: EndpointOptions;
  readonly gatewayPriority?: number;
}

export interface TaskInterfacesDependencies {
  readonly host: Pick<HostSide, 'hasIpv6'>;
  readonly network: (networkId: Id) => TaskNetwork | undefined;
  /** Makes the network if this node does not have it yet. */
  readonly networkFor: (networkId: Id, isDirect: boolean) => TaskNetwork;
}

export interface TaskInterfacesOptions {
  /** Path of a task's namespace. */
  readonly pathOf: (taskId: Id) => string;
}

export class TaskInterfaces {
  private readonly dependencies: TaskInterfacesDependencies;
  private readonly options: TaskInterfacesOptions;

  constructor(dependencies: TaskInterfacesDependencies, options: TaskInterfacesOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /**
   * The interfaces for the networks of a request, in its order.
   * @throws SkeinError `address-missing`, `address-outside`, `local-exhausted` or `network-gone`
   */
  choose(request: AttachRequest, taken: Taken): SandboxInterface[] {
    return chooseInterfaces(this.networksOf(request, taken));
  }

  /** The interface for one more network, the only one of the request. */
  chooseOneMore(
    request: AttachRequest,
    present: readonly SandboxInterface[],
    taken: Taken,
  ): SandboxInterface[] {
    const added = this.networksOf(request, taken).map((network) => oneMoreInterface(present, network));
    const twice = present.find(({ name }) => added.some((item) => item.name === name));
    if (twice !== undefined) {
      throw new SkeinError(
        'conflict',
        'interface-name-taken',
        `the container has an interface ${twice.name} already: choose another name`,
      );
    }
    return added;
  }

  /** The ports or the default route of the task have moved, or it has other networks besides. */
  update(taskId: Id, record: SandboxRecord): void {
    for (const item of record.interfaces) {
      this.networkOf(item.networkId).adoptTask(this.toPort(taskId, item, record));
    }
  }

  private networksOf(request: AttachRequest, taken: Taken): readonly SandboxNetwork[] {
    const attachments =
      request.networks.length === 0
        ? [this.localAttachment(taken)]
        : request.networks.map((one) =>
            one.networkId === LOCAL_NETWORK_ID
              ? { ...this.localAttachment(taken), ...wishesOf(one) }
              : attachmentOf(one, request.taskId),
          );
    return withoutIpv6(
      attachments.map((item) => this.toSandboxNetwork(item)),
      request.sysctls,
    );
  }

  /** Makes and configures one interface of a task's namespace. The others stay as they are. */
  add(taskId: Id, item: SandboxInterface, record: SandboxRecord): void {
    this.networkOf(item.networkId).attachTask(this.toPort(taskId, item, record));
  }

  /** Takes over the interfaces that a task has since the last daemon. */
  adopt(taskId: Id, record: SandboxRecord): void {
    for (const item of record.interfaces) {
      this.dependencies
        .networkFor(item.networkId, item.direct !== undefined)
        .adoptTask(this.toPort(taskId, item, record));
    }
  }

  /** @param lingers sockets keep the task's namespace alive, so its interfaces do not disappear by themselves */
  remove(taskId: Id, networkIds: readonly Id[], lingers = false): void {
    for (const networkId of networkIds) {
      this.dependencies.network(networkId)?.detachTask(taskId, lingers);
    }
  }

  /**
   * Removes the interfaces on other networks than these. A daemon that was killed in a connect or disconnect leaves one.
   * @returns the same record if there is none
   */
  keepOnly(taskId: Id, record: SandboxRecord, networkIds: readonly Id[]): SandboxRecord {
    const strays = record.interfaces.filter(({ networkId }) => !networkIds.includes(networkId));
    if (strays.length === 0) {
      return record;
    }
    const interfaces = withDefaults(record.interfaces.filter((item) => !strays.includes(item)));
    const socket = new NetlinkSocket(this.options.pathOf(taskId), NETLINK_ROUTE);
    try {
      socket.execute(
        strays.map(({ index, name }) => deleteLink(index, name)),
        ['ENODEV'],
      );
    } finally {
      socket.close();
    }
    this.configure(taskId, interfaces);
    return { ...record, interfaces };
  }

  /** Sets up the loopback of a task's namespace, and the addresses and routes of these interfaces. */
  configure(taskId: Id, interfaces: readonly SandboxInterface[]): void {
    // The MTU may have fallen since the task got its addresses.
    const fitting = interfaces.map((item) =>
      fitsIpv6(this.dependencies.network(item.networkId)?.mtu || item.mtu) ? item : ipv4Only(item),
    );
    const socket = new NetlinkSocket(this.options.pathOf(taskId), NETLINK_ROUTE);
    try {
      socket.execute(sandboxRequests(fitting), ['EEXIST']);
    } finally {
      socket.close();
    }
  }

  private toPort(taskId: Id, item: SandboxInterface, { ports, interfaces }: SandboxRecord): TaskPort {
    const others = interfaces.filter(({ networkId }) => networkId !== item.networkId);
    return {
      attachment: {
        taskId,
        address: item.address,
        ...(item.six !== undefined && { address6: item.six.address }),
        ...macOf(item),
        hostPorts: item.isDefault ? ports : [],
        otherSubnets: item.isDefault ? others.flatMap(subnetsBehind) : [],
      },
      namespacePath: this.options.pathOf(taskId),
      interfaceName: item.name,
      interfaceIndex: item.index,
      configure: () => {
        if (item.driverOptions !== undefined) {
          writeSysctls(this.options.pathOf(taskId), interfaceSysctls(item.name, item.driverOptions));
        }
        this.configure(taskId, [item]);
      },
    };
  }

  private localAttachment(taken: Taken): Attachment {
    const address = freeLocalAddress(new Set(taken()));
    const six = this.dependencies.host.hasIpv6 && { address6: localAddress6(address) };
    return { networkId: LOCAL_NETWORK_ID, address, ...six };
  }

  private toSandboxNetwork({ address6, ...item }: Attachment): SandboxNetwork {
    const { view, mtu } = this.networkOf(item.networkId);
    if (view !== undefined && item.address === ENTRY_ADDRESS) {
      return entryNetwork(view, mtu);
    }
    const subnet = (view === undefined ? [] : subnetsOf(view)).find((one) =>
      cidrContains(one.subnet, item.address),
    );
    const subnet6 =
      view === undefined || address6 === undefined || disablesIpv6(item.driverOptions)
        ? undefined
        : subnets6Of(view).find((one) => cidrContains(one.subnet, address6));
    if (view === undefined || subnet === undefined) {
      throw addressOutside(item.address, item.networkId);
    }
    const subnets = [...subnetsOf(view), ...(subnet6 === undefined ? [] : subnets6Of(view))];
    const own = [subnet.subnet, subnet6?.subnet];
    return {
      ...item,
      prefixLength: Number(subnet.subnet.split('/')[1]),
      gateway: subnet.gateway,
      internal: view.internal,
      ingress: view.ingress,
      mtu,
      ...directOf(view),
      ...(subnet6 !== undefined && address6 !== undefined && { six: { address: address6, ...subnet6 } }),
      moreSubnets: subnets.map((one) => one.subnet).filter((cidr) => !own.includes(cidr)),
    };
  }

  private networkOf(networkId: Id): TaskNetwork {
    const network = this.dependencies.network(networkId);
    if (network === undefined) {
      throw new SkeinError('unavailable', 'network-gone', `network ${networkId} left this node meanwhile`);
    }
    return network;
  }
}

/** The proxy's address is in no subnet. It reaches all of them through the gateway, and gets no default route. */
function entryNetwork(view: HostNetworkView, mtu: number): SandboxNetwork {
  const subnets = subnetsOf(view);
  return {
    networkId: view.networkId,
    address: ENTRY_ADDRESS,
    prefixLength: 32,
    gateway: subnets[0]?.gateway ?? '',
    internal: true,
    ingress: false,
    mtu,
    moreSubnets: subnets.map(({ subnet }) => subnet),
  };
}

function directOf({ direct }: HostNetworkView): Pick<SandboxNetwork, 'direct'> {
  return direct === undefined
    ? {}
    : { direct: direct.driver === 'ipvlan' && direct.mode !== 'l2' ? 'layer-3' : 'layer-2' };
}

function macOf({ macAddress }: Pick<SandboxAttachment, 'macAddress'>): Pick<Attachment, 'macAddress'> {
  return macAddress === undefined ? {} : { macAddress };
}

function wishesOf(
  wanted: SandboxAttachment,
): Pick<Attachment, 'macAddress' | 'driverOptions' | 'gatewayPriority'> {
  const { driverOptions = {}, gatewayPriority } = wanted;
  return {
    ...macOf(wanted),
    ...(Object.keys(driverOptions).length > 0 && { driverOptions }),
    ...(gatewayPriority !== undefined && { gatewayPriority }),
  };
}

function attachmentOf(wanted: SandboxAttachment, taskId: Id): Attachment {
  const { networkId, addresses } = wanted;
  const [address] = ipv4Of(addresses);
  if (address === undefined) {
    throw addressMissing(taskId, networkId);
  }
  const [address6] = ipv6Of(addresses);
  return { networkId, address, ...(address6 !== undefined && { address6 }), ...wishesOf(wanted) };
}
