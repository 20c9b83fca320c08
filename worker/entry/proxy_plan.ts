// Turns the leader's items into the plan of the proxy. An unchanged item gives the same objects, so the proxy skips it. Pure.
import { memo } from '../../shared/memo.ts';
import { NO_FRONT } from '../../shared/model/networks/domain_rules.ts';
import type { EntryItem, RoutedService } from '../../shared/model/networks/entry.ts';
import type { ProxyCertificate, ProxyPlan, ProxyRoute } from '../proxy/api.ts';

const PORTS = 65_536;

/** The proxy tells groups apart by their port. Two have the same one while an update merges their ports. */
function backendKey(groups: RoutedService['groups'], at: number): number {
  const port = groups[at]?.port ?? 0;
  return port + PORTS * groups.slice(0, at).filter((group) => group.port === port).length;
}

const routesOf = memo(({ id, name, groups, rules }: RoutedService): readonly ProxyRoute[] =>
  groups.flatMap(({ names, replicas }, at) =>
    names.map(({ host, path }) => ({
      host,
      path,
      serviceId: id,
      serviceName: name,
      port: backendKey(groups, at),
      replicas,
      ...(rules && { rules }),
    })),
  ),
);

const certificateOf = memo(
  ({ host, pem }: EntryItem & { readonly kind: 'certificate' }): ProxyCertificate => ({ names: [host], pem }),
);

export function proxyPlan(items: readonly EntryItem[], namespacePath: string): ProxyPlan {
  const account = items.find((item) => item.kind === 'account');
  return {
    namespacePath,
    routes: items.filter((item) => item.kind === 'service').flatMap(routesOf),
    redirects: items.filter((item) => item.kind === 'service').flatMap(({ redirects = [] }) => redirects),
    front: items.find((item) => item.kind === 'front')?.front ?? NO_FRONT,
    certificates: items.filter((item) => item.kind === 'certificate').map(certificateOf),
    thumbprint: account?.thumbprint ?? '',
    ...(account?.tokens && { tokens: account.tokens }),
  };
}
