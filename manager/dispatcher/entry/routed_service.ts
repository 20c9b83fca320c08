// What entry nodes are told about one service with domains. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import {
  requestWaitMs,
  type RoutedService,
  type RouteGroup,
  type RouteReplica,
} from '../../../shared/model/networks/entry.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isContainerTask, isTerminal } from '../../../shared/model/task.ts';
import type { ReadView } from '../../store/api.ts';
import { enforcedRules } from '../../store/domain_rules.ts';
import { redirectsOf, routesOf, wayTo } from '../../store/routes.ts';
import { isPlaced } from '../views/task_endpoint.ts';

/** @param avoided nodes whose hosts do not answer probes */
export function routedService(view: ReadView, service: Service, avoided: ReadonlySet<Id>): RoutedService {
  const groups = new Map<string, RouteGroup & { readonly names: RouteGroup['names'][number][] }>();
  for (const { host, path, port, replicas } of routesOf(view, service)) {
    const key = JSON.stringify([port, replicas]);
    const group = groups.get(key) ?? { names: [], port, replicas: preferred(view, replicas, avoided) };
    group.names.push({ host, path });
    groups.set(key, group);
  }
  const placed = view.tasksByService(service.id).filter(isContainerTask).filter(isPlaced);
  const rules = enforcedRules(view, service);
  const redirects = redirectsOf(view, service);
  return {
    kind: 'service',
    id: service.id,
    name: service.spec.name,
    groups: [...groups.values()],
    ...(rules && { rules }),
    ...(redirects.length > 0 && { redirects }),
    networkIds: [...new Set(placed.flatMap((task) => wayTo(view, task)?.networkId ?? []))].sort(),
    leaving: placed
      .filter(({ desiredState }) => isTerminal(desiredState))
      .map((task) => ({ taskId: task.id, waitMs: requestWaitMs(task) })),
  };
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
