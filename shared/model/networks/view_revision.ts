// The difference between two versions of an endpoint view, so that a node gets the one replica that changed and not a
// thousand others. The dispatcher makes revisions, and agents apply them. Pure.
import type { Id } from '../meta.ts';
import { same } from '../same.ts';
import type { NetworkView, ViewEndpoint, ViewService } from './view.ts';

export interface ViewRevision {
  /** The version that the revision changes. */
  readonly base: number;
  /** The later version, with only those nodes, services and endpoints that are new or changed. */
  readonly view: NetworkView;
  readonly goneNodes: readonly Id[];
  readonly goneServices: readonly Id[];
  /** By task id. Also endpoints of services that stay. */
  readonly goneEndpoints: readonly Id[];
}

const nodeId = (node: { readonly nodeId: Id }): Id => node.nodeId;
const serviceId = (service: { readonly serviceId: Id }): Id => service.serviceId;
const taskId = (endpoint: { readonly taskId: Id }): Id => endpoint.taskId;

/** The revision that turns `before` into `after`, another version of the same view. */
export function reviseView(before: NetworkView, after: NetworkView): ViewRevision {
  const nodes = difference(before.nodes, after.nodes, nodeId);
  const services = difference(before.services, after.services, serviceId);
  const known = new Map(before.services.map((service) => [service.serviceId, service]));
  const goneEndpoints: Id[] = [];
  const changed: ViewService[] = [];
  for (const service of services.changed) {
    const earlier = known.get(service.serviceId)?.endpoints ?? [];
    const endpoints = difference(earlier, service.endpoints, taskId);
    for (const id of endpoints.gone) {
      goneEndpoints.push(id);
    }
    changed.push({ ...service, endpoints: endpoints.changed });
  }
  return {
    base: before.version,
    view: { ...after, nodes: nodes.changed, services: changed },
    goneNodes: nodes.gone,
    goneServices: services.gone,
    goneEndpoints,
  };
}

/** The later version; undefined when the revision does not follow `known`. */
export function revisedView(known: NetworkView, revision: ViewRevision): NetworkView | undefined {
  return known.version === revision.base ? revisedHeldView(known, revision) : undefined;
}

/**
 * The later version of a view that a node holds from its last session. Its version does not matter, because another leader
 * may have numbered it. This leader has compared its content.
 */
export function revisedHeldView(known: NetworkView, revision: ViewRevision): NetworkView {
  const { view, goneNodes, goneServices } = revision;
  const gone = new Set(revision.goneEndpoints);
  const before = new Map(known.services.map((service) => [service.serviceId, service.endpoints]));
  const services = view.services.map(
    (service): ViewService => ({
      ...service,
      endpoints: merge<ViewEndpoint>(before.get(service.serviceId) ?? [], service.endpoints, gone, taskId),
    }),
  );
  return {
    ...view,
    nodes: merge(known.nodes, view.nodes, new Set(goneNodes), nodeId),
    services: merge(known.services, services, new Set(goneServices), serviceId),
  };
}

/** Walks both lists side by side, because they are in the order of ids and most of their objects are identical. */
function difference<T>(
  before: readonly T[],
  after: readonly T[],
  idOf: (one: T) => Id,
): { readonly changed: readonly T[]; readonly gone: readonly Id[] } {
  const changed: T[] = [];
  const gone: Id[] = [];
  let [beforeAt, afterAt] = [0, 0];
  while (beforeAt < before.length || afterAt < after.length) {
    const known = before[beforeAt];
    const one = after[afterAt];
    if (known === one) {
      beforeAt += 1;
      afterAt += 1;
    } else if (known !== undefined && (one === undefined || idOf(known) < idOf(one))) {
      gone.push(idOf(known));
      beforeAt += 1;
    } else if (one !== undefined) {
      const isKnown = known !== undefined && idOf(known) === idOf(one);
      if (!isKnown || !same(known, one)) {
        changed.push(one);
      }
      beforeAt += Number(isKnown);
      afterAt += 1;
    }
  }
  return { changed, gone };
}

/** In the order of ids, as views have them. */
function merge<T>(
  before: readonly T[],
  changed: readonly T[],
  gone: ReadonlySet<Id>,
  idOf: (one: T) => Id,
): readonly T[] {
  if (changed.length === 0 && gone.size === 0) {
    return before;
  }
  const replaced = new Set(changed.map(idOf));
  const kept = before.filter((one) => !gone.has(idOf(one)) && !replaced.has(idOf(one)));
  // Both parts are in order, so the sort only merges them.
  return kept.concat(changed).sort((a, b) => (idOf(a) < idOf(b) ? -1 : 1));
}
