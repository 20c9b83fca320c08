// What entry nodes are told about one service that has domains, lends them, or has just lost them. Pure.
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { NO_RULES } from '../../../shared/model/networks/domain_rules.ts';
import { domainsOf, hasDomains, isProtected, sameContainer } from '../../../shared/model/networks/domains.ts';
import {
  requestWaitMs,
  type RoutedService,
  type RouteGroup,
  type RouteReplica,
} from '../../../shared/model/networks/entry.ts';
import type { Service } from '../../../shared/model/service.ts';
import { type ContainerTask, isContainerTask, isTerminal } from '../../../shared/model/task.ts';
import type { ReadView } from '../../store/api.ts';
import type { Loan } from '../../store/domain_loans.ts';
import { enforcedRules, stricterOf } from '../../store/domain_rules.ts';
import { type Route, redirectsOf, routesOf, routesToTasks, wayTo } from '../../store/routes.ts';
import { isPlaced } from '../views/task_endpoint.ts';

/** @param avoided nodes whose hosts do not answer probes */
export function routedService(view: ReadView, service: Service, avoided: ReadonlySet<Id>): RoutedService {
  const placed = placedTasks(view, service.id);
  const rules = enforcedRules(view, service.id, service.spec);
  const redirects = redirectsOf(view, service);
  return {
    kind: 'service',
    id: service.id,
    name: service.spec.name,
    ...stackField(service),
    groups: groupsOf(view, routesOf(view, service), avoided),
    ...(rules && { rules }),
    ...(redirects.length > 0 && { redirects }),
    networkIds: networksOf(view, placed),
    leaving: placed.filter(({ desiredState }) => isTerminal(desiredState)).map(leavingOf),
  };
}

/** The giver's own item has the networks and the stopping tasks. */
export function lentService(
  view: ReadView,
  giver: Service,
  { before, taker, step, domains, redirected }: Loan,
  avoided: ReadonlySet<Id>,
): RoutedService {
  // Like an id, it has only letters and digits, because the proxy hashes logins with it.
  const id = `${giver.id}x${step}`;
  // A new container may be another program, which nobody outside is meant to reach.
  const isPublic = hasDomains(giver.spec) && !isProtected(giver.spec);
  const tasks = placedTasks(view, giver.id).filter(
    ({ spec }) => isPublic || sameContainer(spec.container, before.task.container),
  );
  const names = new Set(domains.map(({ host, path }) => host + path));
  const routes = routesToTasks(view, { ...giver, spec: before }, tasks).filter(({ host, path }) =>
    names.has(host + path),
  );
  const to = domainsOf(before)[0]?.host ?? '';
  return {
    kind: 'service',
    id,
    name: giver.spec.name,
    ...stackField(giver),
    isLent: true,
    groups: groupsOf(view, routes, avoided),
    rules: stricterOf(
      enforcedRules(view, id, before) ?? NO_RULES,
      enforcedRules(view, id, taker) ?? NO_RULES,
    ),
    ...(redirected.length > 0 && { redirects: redirected.map((host) => ({ host, to })) }),
    networkIds: [],
    leaving: [],
  };
}

/** For a service without domains, or a removed one. The proxies keep the ways to its tasks until their requests have ended. */
export function partingService(view: ReadView, { id, name }: RoutedService): RoutedService {
  const placed = placedTasks(view, id);
  return {
    kind: 'service',
    id,
    name,
    groups: [],
    networkIds: networksOf(view, placed),
    leaving: placed.map(leavingOf),
  };
}

function placedTasks(view: ReadView, serviceId: Id): readonly ContainerTask[] {
  return view.tasksByService(serviceId).filter(isContainerTask).filter(isPlaced);
}

function networksOf(view: ReadView, tasks: readonly ContainerTask[]): readonly Id[] {
  return [...new Set(tasks.flatMap((task) => wayTo(view, task)?.networkId ?? []))].sort();
}

function leavingOf(task: ContainerTask): RoutedService['leaving'][number] {
  return { taskId: task.id, waitMs: requestWaitMs(task) };
}

function groupsOf(view: ReadView, routes: readonly Route[], avoided: ReadonlySet<Id>): readonly RouteGroup[] {
  const groups = new Map<string, RouteGroup & { readonly names: RouteGroup['names'][number][] }>();
  for (const { host, path, port, replicas } of routes) {
    const key = JSON.stringify([port, replicas]);
    const group = groups.get(key) ?? { names: [], port, replicas: preferred(view, replicas, avoided) };
    group.names.push({ host, path });
    groups.set(key, group);
  }
  return [...groups.values()];
}

/** A service that serves nowhere else keeps its replicas, because their host may be back in a moment. */
function preferred(
  view: ReadView,
  replicas: readonly RouteReplica[],
  avoided: ReadonlySet<Id>,
): readonly RouteReplica[] {
  const others = replicas.filter(({ taskId }) => !avoided.has(view.get('task', taskId)?.nodeId ?? ''));
  return others.length > 0 ? others : replicas;
}

function stackField({ spec }: Service): Pick<RoutedService, 'stack'> {
  const stack = spec.labels[STACK_LABEL];
  return stack ? { stack } : {};
}
