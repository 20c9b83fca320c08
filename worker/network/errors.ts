// Errors of the node's networking that callers can act on.
import { SkeinError } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { DirectLink } from './api.ts';

/** `view-missing`: the managers did not send a view of this network in time. The task can be retried. */
export function viewMissing(networkId: string, waitedMs: number): SkeinError {
  return new SkeinError(
    'timeout',
    'view-missing',
    `no endpoint view of network ${networkId} within ${waitedMs} ms: is a manager reachable?`,
    { data: { networkId } },
  );
}

/** `view-file-unreadable`: a file with the last view of a network is damaged, or of another release. It is ignored. */
export function viewFileUnreadable(reason: string): SkeinError {
  return new SkeinError('invalid', 'view-file-unreadable', reason);
}

/** `address-missing`: the attachment came without an IPv4 address. */
export function addressMissing(taskId: string, networkId: string): SkeinError {
  return new SkeinError(
    'invalid',
    'address-missing',
    `task ${taskId} has no IPv4 address on network ${networkId}: the allocator must give one`,
    { data: { taskId, networkId } },
  );
}

/** `address-outside`: an address that is in none of the network's subnets. */
export function addressOutside(address: string, networkId: string): SkeinError {
  return new SkeinError('invalid', 'address-outside', `${address} is in no subnet of network ${networkId}`, {
    data: { address, networkId },
  });
}

/** `host-port-taken`: another task, a process of the host, or a service that publishes on every node has the port. */
export function hostPortTaken(protocol: string, port: number, holder: string): SkeinError {
  return new SkeinError(
    'conflict',
    'host-port-taken',
    `port ${port}/${protocol} of this host is in use by ${holder}: publish another one`,
    { data: { protocol, port: String(port) }, retryable: true },
  );
}

/** `host-address-missing`: no interface of this host has the address that a port is to be published on. */
export function hostAddressMissing(address: string): SkeinError {
  return new SkeinError(
    'invalid',
    'host-address-missing',
    `cannot publish on ${address}: cannot assign requested address, because no interface of this host has it`,
  );
}

/** `parent-missing`: the host has no interface of that name, for a network of the driver macvlan or ipvlan. */
export function parentMissing(parent: string): SkeinError {
  return new SkeinError(
    'invalid',
    'parent-missing',
    `this host has no interface ${parent}, which the network's containers are to share: make it, or create the network with another parent`,
  );
}

/** `direct-missing`: the kernel has no such links. `parent-busy`: another kind of link shares the interface already. */
export function directRefused(error: unknown, { driver, parent }: DirectLink): unknown {
  if (hasErrno(error, 'ENOTSUP') || hasErrno(error, 'EOPNOTSUPP')) {
    return new SkeinError(
      'unavailable',
      'direct-missing',
      `this kernel has no ${driver}: load its module (modprobe ${driver})`,
      { cause: error, retryable: false },
    );
  }
  return hasErrno(error, 'EBUSY')
    ? new SkeinError(
        'conflict',
        'parent-busy',
        `interface ${parent} cannot be shared by ${driver}: it belongs to a bridge, or to a network of another driver`,
        { cause: error },
      )
    : error;
}

/** `host-port-direct`: containers on such a network have addresses of the network around the host. */
export function hostPortDirect(taskId: string): SkeinError {
  return new SkeinError(
    'invalid',
    'host-port-direct',
    `container ${taskId} publishes a port, but its first network leads outside without this host: call the container's own address, or name a bridge network first`,
    { data: { taskId } },
  );
}

/** `host-port-internal`: a host-mode port needs a network with a way out. */
export function hostPortInternal(taskId: string): SkeinError {
  return new SkeinError(
    'invalid',
    'host-port-internal',
    `task ${taskId} publishes a host-mode port but all its networks are internal: add one that is not`,
    { data: { taskId } },
  );
}

/** `transfer-exhausted` and `local-exhausted`: a node-local range has no free address. */
export function rangeExhausted(code: 'transfer-exhausted' | 'local-exhausted', range: string): SkeinError {
  return new SkeinError(
    'exhausted',
    code,
    `no free address in ${range} on this node: remove tasks or networks`,
  );
}

/** `balancer-unavailable`: the chosen balancer's kernel part is missing. */
export function balancerUnavailable(program: string): SkeinError {
  return new SkeinError(
    'unavailable',
    'balancer-unavailable',
    `this kernel has no ${program}: choose another with --balancer, or load its module`,
    { data: { program }, retryable: false },
  );
}

/**
 * Explains why the kernel refused a VXLAN device. `data-path-port-taken`: another program uses the UDP port.
 * `vxlan-taken`: another device has the same identifier and port. `vxlan-missing`: the kernel has no VXLAN. Other
 * errors are returned unchanged.
 */
export function tunnelRefused(error: unknown, vni: number, port: number): unknown {
  const told = (code: string, message: string): SkeinError =>
    new SkeinError('conflict', code, message, {
      cause: error,
      data: { port: String(port) },
      retryable: true,
    });
  if (hasErrno(error, 'EADDRINUSE')) {
    return told(
      'data-path-port-taken',
      `UDP port ${port} of this host is in use by another program, overlay networks need it: end that program, or make the swarm with another --data-path-port`,
    );
  }
  if (hasErrno(error, 'EEXIST')) {
    return told(
      'vxlan-taken',
      `this host has a VXLAN device with identifier ${vni} on port ${port} already: is another program's overlay, or another skeind, in this network namespace? Beside Docker's Swarm, make this swarm with another --data-path-port`,
    );
  }
  return hasErrno(error, 'ENOTSUP')
    ? told('vxlan-missing', 'this kernel has no VXLAN, overlay networks need it: load its module')
    : error;
}

/** `encryption-unavailable`: the kernel cannot encrypt. Encrypted networks are never carried in clear text instead. */
export function encryptionUnavailable(reason: string): SkeinError {
  return new SkeinError(
    'unavailable',
    'encryption-unavailable',
    `this node cannot take part in encrypted networks (${reason}): load the kernel's modules xfrm_user, esp4, gcm and seqiv, or place the service elsewhere`,
    { data: { reason }, retryable: false },
  );
}

/** `encryption-keys-missing`: the managers sent no keys. Encrypted networks are never carried in clear text instead. */
export function encryptionKeysMissing(network: string): SkeinError {
  return new SkeinError(
    'unavailable',
    'encryption-keys-missing',
    `the managers have given this node no keys for the encrypted network ${network}: are all of one version?`,
    { data: { network }, retryable: true },
  );
}
