// Turns the leader's items into the plan of the proxy. An unchanged item gives the same objects, so the proxy skips it. Pure.
import { memo } from '../../shared/memo.ts';
import { NO_FRONT } from '../../shared/model/networks/domain_rules.ts';
import type { EntryItem, RoutedService } from '../../shared/model/networks/entry.ts';
import type { ProxyCertificate, ProxyPlan, ProxyRedirect, ProxyRoute } from '../proxy/api.ts';

const PORTS = 65_536;

/** The proxy tells groups apart by their port. Two have the same one while an update merges their ports. */
function backendKey(groups: RoutedService['groups'], at: number): number {
  const port = groups[at]?.port ?? 0;
  return port + PORTS * groups.slice(0, at).filter((group) => group.port === port).length;
}

const routesOf = memo(({ id, name, stack, groups, rules }: RoutedService): readonly ProxyRoute[] =>
  groups.flatMap(({ names, replicas }, at) =>
    names.map(({ host, path }) => ({
      host,
      path,
      serviceId: id,
      serviceName: name,
      ...(stack !== undefined && { stack }),
      port: backendKey(groups, at),
      replicas,
      ...(rules && { rules }),
    })),
  ),
);

function redirectsOf({ id, name, rules, redirects = [] }: RoutedService): readonly ProxyRedirect[] {
  return redirects.map((redirect) => ({
    ...redirect,
    serviceId: id,
    serviceName: name,
    ...(rules && { rules }),
  }));
}

const certificateOf = memo(
  ({ host, pem }: EntryItem & { readonly kind: 'certificate' }): ProxyCertificate => ({ names: [host], pem }),
);

/** A lent route stands in while the owner of its name has no replica. A lent redirect does while its host has no owner. */
function namesOf(services: readonly RoutedService[]): Required<Pick<ProxyPlan, 'routes' | 'redirects'>> {
  const own = services.filter(({ isLent }) => !isLent);
  const lent = services.filter(({ isLent }) => isLent);
  const routes = own.flatMap(routesOf);
  const redirects = own.flatMap(redirectsOf);
  if (lent.length === 0) {
    return { routes, redirects };
  }
  const redirected = new Set(redirects.map(({ host }) => host));
  const chosen = new Map(routes.map((route) => [route.host + route.path, route]));
  for (const route of lent.flatMap(routesOf).filter(({ host }) => !redirected.has(host))) {
    const owner = chosen.get(route.host + route.path);
    if (owner === undefined || (owner.replicas.length === 0 && route.replicas.length > 0)) {
      chosen.set(route.host + route.path, route);
    }
  }
  const taken = new Set([...redirected, ...[...chosen.values()].map(({ host }) => host)]);
  const standIns = lent.flatMap(redirectsOf).filter(({ host }) => !taken.has(host));
  return { routes: [...chosen.values()], redirects: [...redirects, ...standIns] };
}

/** A proxy without routes ends at once. So while the last requests end, the last routes stay, and lead nowhere. */
export function outlasting(plan: ProxyPlan, last: ProxyPlan | undefined): ProxyPlan {
  return plan.routes.length > 0 || last === undefined
    ? plan
    : { ...last, routes: last.routes.map((route) => ({ ...route, replicas: [] })) };
}

export function proxyPlan(items: readonly EntryItem[], namespacePath: string): ProxyPlan {
  const account = items.find((item) => item.kind === 'account');
  return {
    namespacePath,
    ...namesOf(items.filter((item) => item.kind === 'service')),
    front: items.find((item) => item.kind === 'front')?.front ?? NO_FRONT,
    certificates: items.filter((item) => item.kind === 'certificate').map(certificateOf),
    thumbprint: account?.thumbprint ?? '',
    ...(account?.tokens && { tokens: account.tokens }),
  };
}
