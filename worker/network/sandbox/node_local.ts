// Docker's networks of the node itself. No manager allocates them and no view describes them. `host` is the host's own
// namespace, `none` a namespace with only a loopback, `bridge` outbound access and nothing else. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { AttachRequest, Sandbox } from '../api.ts';
import { LOCAL_NETWORK_ID } from '../desired/local_network.ts';

export type NodeLocal =
  /** The task shares the host's namespace. */
  | { readonly kind: 'host'; readonly sandbox: Sandbox }
  /** What to attach, without the names of the node's own networks. */
  | { readonly kind: 'sandbox'; readonly request: AttachRequest; readonly isolated: boolean };

/** @param hostResolvConf reads the host's /etc/resolv.conf, whose name servers serve tasks that share its namespace */
export function nodeLocal(request: AttachRequest, hostResolvConf: () => string): NodeLocal {
  const has = (name: string): boolean => request.networks.some(({ networkId }) => networkId === name);
  if (has('host')) {
    return { kind: 'host', sandbox: hostSandbox(request, hostResolvConf()) };
  }
  const networks = request.networks
    .filter(({ networkId }) => networkId !== 'none')
    .map((one) => (one.networkId === 'bridge' ? { ...one, networkId: LOCAL_NETWORK_ID } : one));
  return { kind: 'sandbox', request: { ...request, networks }, isolated: has('none') };
}

function hostSandbox({ dns, hostPorts }: AttachRequest, hostResolvConf: string): Sandbox {
  const own = [
    ...(dns?.nameservers ?? []).map((server) => `nameserver ${server}`),
    ...(dns === undefined || dns.search.length === 0 ? [] : [`search ${dns.search.join(' ')}`]),
    ...(dns === undefined || dns.options.length === 0 ? [] : [`options ${dns.options.join(' ')}`]),
  ];
  return {
    netnsPath: '',
    resolvConf: (dns?.nameservers.length ?? 0) > 0 ? `${own.join('\n')}\n` : hostResolvConf,
    hostsLines: [],
    ports: hostPorts,
  };
}

/** Networks that must be set up before the sandbox. A task that joins none needs the node's own. */
export function networkIdsOf(request: AttachRequest): readonly Id[] {
  return request.networks.length === 0
    ? [LOCAL_NETWORK_ID]
    : request.networks.map(({ networkId }) => networkId);
}

/** The networks on which each sandbox has an interface, by task. */
export function networksByTask(requests: readonly AttachRequest[]): ReadonlyMap<Id, readonly Id[]> {
  return new Map(
    requests.map((request) => {
      const local = nodeLocal(request, () => '');
      return [request.taskId, local.kind === 'host' || local.isolated ? [] : networkIdsOf(local.request)];
    }),
  );
}
