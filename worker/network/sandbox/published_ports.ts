// Which ports of the host a sandbox gets, and on which addresses. Pure.
import { isContainerId } from '../../../shared/ids.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { type AttachRequest, BINDING_OPTION, type HostPortConfig } from '../api.ts';
import { hostPortDirect, hostPortInternal } from '../errors.ts';
import type { SandboxInterface } from './interfaces.ts';

/**
 * As in Docker, a plain container runs without its ports until it joins a network that can publish them.
 * @param way the interface with the default route
 * @throws SkeinError `host-port-internal` or `host-port-direct` for a task, which never joins another network
 */
export function portsToPublish(
  { taskId, hostPorts }: AttachRequest,
  way: SandboxInterface | undefined,
  view: NetworkView | undefined,
): readonly HostPortConfig[] {
  if (way === undefined || way.direct !== undefined) {
    if (hostPorts.length === 0 || isContainerId(taskId)) {
      return [];
    }
    throw way === undefined ? hostPortInternal(taskId) : hostPortDirect(taskId);
  }
  // Overlay networks store any option, and ignore this one.
  const address = view?.vni === 0 ? (view.driverOptions[BINDING_OPTION] ?? '') : '';
  return ['', '0.0.0.0'].includes(address)
    ? hostPorts
    : hostPorts.map((port) => (port.isEverywhere ? port : { hostAddresses: [address], ...port }));
}
