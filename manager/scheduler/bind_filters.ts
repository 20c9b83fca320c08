// Leads a task of a compose file to the nodes that have the paths which it binds. Elsewhere it would find empty folders in
// their place. A home counts first, so this concerns only tasks that have none yet.
import { followsCompose } from '../../shared/api/stack_labels.ts';
import { type BoundPath, boundPaths } from '../../shared/container/bound_paths.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { Id } from '../../shared/model/meta.ts';
import { suitsTask } from '../../shared/model/placement/processor.ts';
import type { Service } from '../../shared/model/service.ts';
import { isSystemPath } from '../../shared/model/volumes/storage.ts';
import { isSingle } from '../data/homes/claims.ts';
import type { Destination } from '../data/homes/destination.ts';
import type { ReadView } from '../store/api.ts';
import type { Findings } from '../store/path_survey.ts';
import type { DataSources, Terms } from './data_placement.ts';
import { type Filter, onNodes, refusal } from './filters.ts';
import { survey } from './host_paths.ts';
import type { NodeEntry } from './node_entry.ts';

/** The nodes that suit one path. */
interface Lead {
  readonly path: string;
  /** If it is not empty, the task runs on one of these nodes, or waits. */
  readonly needed: readonly NodeEntry[];
  /** Each list counts only if one of its nodes can take the task. */
  readonly wished: readonly (readonly NodeEntry[])[];
}

/**
 * The filters to add; undefined while answers are missing.
 * @param destinations of the tasks that have no home
 */
export function bindFilters(
  sources: DataSources,
  { demand, filters }: Terms,
  destinations: readonly Destination[],
): readonly Filter[] | undefined {
  const { view, resources, storeNow } = sources;
  const service = view.get('service', demand.serviceId);
  if (
    destinations.length === 0 ||
    storeNow === undefined ||
    view.count('node') < 2 ||
    service === undefined ||
    !followsCompose(service.spec)
  ) {
    return [];
  }
  const groups = destinations.flatMap((one) => (one.kind === 'first' ? one.group : []));
  const own = boundPaths(demand.spec.container);
  // The first home of shared data decides for all who share it.
  const ofGroup = [...new Set(groups.flatMap(({ serviceIds }) => serviceIds))]
    .filter((id) => id !== service.id)
    .flatMap((id) => boundPaths(view.get('service', id)?.spec.task.container ?? { mounts: [] }));
  const found = survey(
    sources,
    [...own, ...ofGroup].map(({ path }) => path),
  );
  if (found === undefined || found.size === 0) {
    return found && [];
  }
  const allowed = [...resources.nodes()].filter(({ node }) => suitsTask(demand.spec, node));
  const leadFor = (bound: BoundPath) =>
    leadOf({ view, service, allowed }, bound, found.get(bound.path) ?? new Map());
  const leads = own.map(leadFor);
  const added = leads.filter(({ needed }) => needed.length > 0).map(({ path, needed }) => only(path, needed));
  // A wish must not part the task from data that exists.
  if (groups.some(({ near, folders }) => near.length + folders.length > 0)) {
    return added;
  }
  const ofOthers = ofGroup.map(leadFor).map(({ path, needed }) => ({ path, wished: [needed] }));
  for (const { path, wished } of [...ofOthers, ...leads]) {
    for (const entries of wished) {
      if (entries.some((entry) => refusal([...filters, ...added], demand, entry) === undefined)) {
        added.push(only(path, entries));
      }
    }
  }
  return added;
}

interface Setting {
  readonly view: ReadView;
  readonly service: Service;
  /** The nodes that meet the constraints. */
  readonly allowed: readonly NodeEntry[];
}

function leadOf(setting: Setting, bound: BoundPath, findings: Findings): Lead {
  const { view, service, allowed } = setting;
  const { path, isWritten } = bound;
  const existing = allowed.filter(({ node }) => findings.get(node.id)?.exists);
  const filled = existing.filter(({ node }) => !findings.get(node.id)?.isEmptyFolder);
  // A file, a socket, or a file server's folder.
  if (filled.some(({ node }) => findings.get(node.id)?.dataId === '')) {
    return { path, needed: filled, wished: [] };
  }
  // Homes keep the users of other folders together.
  const partners = isSystemPath(path) ? partnersOf(setting, bound) : [];
  const beside = allowed.filter((entry) => partners.some((id) => entry.serviceLoad(id) > 0));
  if (isWritten) {
    return {
      path,
      needed: [],
      wished: isSystemPath(path) && isSingle(service.spec) ? [beside, filled, existing] : [beside],
    };
  }
  if (existing.length + beside.length > 0) {
    return {
      path,
      needed: filled.length > 0 ? [...filled, ...beside] : [],
      wished: isSingle(service.spec) ? [beside, existing] : [beside],
    };
  }
  // A node that is away cannot answer. If the service ran there, that node has the path.
  const ranOn = new Set(
    view.tasksByService(service.id).flatMap(({ nodeId, status }) => (status.container ? nodeId : [])),
  );
  return {
    path,
    needed: allowed.filter(({ node }) => ranOn.has(node.id) && !findings.has(node.id)),
    wished: [],
  };
}

/** The single replicas of the stack with which the service passes files through this folder. */
function partnersOf({ view, service }: Setting, { path, isWritten }: BoundPath): readonly Id[] {
  const passes = (other: BoundPath) =>
    (other.isWritten || (isWritten && isSingle(service.spec))) &&
    (`${path}/`.startsWith(`${other.path}/`) || other.path.startsWith(`${path}/`));
  return [...view.all('service')]
    .filter(
      ({ id, spec }) => id !== service.id && spec.labels[STACK_LABEL] === service.spec.labels[STACK_LABEL],
    )
    .filter(({ spec }) => isSingle(spec) && boundPaths(spec.task.container).some(passes))
    .map(({ id }) => id);
}

function only(path: string, entries: readonly NodeEntry[]): Filter {
  const admitted = new Set(entries);
  return {
    name: 'paths',
    applies: () => true,
    admits: (_demand, entry) => admitted.has(entry),
    explain: onNodes(`${path} is missing or empty`),
  };
}
