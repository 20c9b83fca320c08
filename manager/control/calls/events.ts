// Translates commits into the events of `docker events`: one for each changed object, with Docker's attributes.
import { AsyncQueue } from '../../../shared/async/queue.ts';
import type { Network } from '../../../shared/model/networks/network.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { ClusterEvent } from '../../../shared/protocol/control.ts';
import { replicaName, waitsBegunBy } from '../../data/advice/waiters.ts';
import { mirrorTurns } from '../../data/advice/mirror_news.ts';
import type { Commit, ReadView, Store, StoreChange } from '../../store/api.ts';
import { eventsLost } from '../errors.ts';

/** Events that may wait for a slow reader. With more, its stream fails and it must watch again. */
const MAX_WAITING_EVENTS = 10_000;

type Attributes = Readonly<Record<string, string>>;

/** Events committed after the call. Ends on abort, fails with `events-lost` or `queue-overflow`. */
export function watchEvents(store: Store, signal: AbortSignal): AsyncIterable<ClusterEvent> {
  const queue = new AsyncQueue<ClusterEvent>(MAX_WAITING_EVENTS);
  const unwatch = store.watch((event) => {
    if (event.kind === 'restored') {
      end();
      queue.fail(eventsLost());
      return;
    }
    const { commit } = event;
    for (const told of [
      ...eventsOf(commit),
      ...waitEvents(store.view, commit),
      ...mirrorEvents(store.view, commit),
    ]) {
      queue.push(told);
    }
  });
  const end = () => {
    unwatch();
    signal.removeEventListener('abort', onAbort);
  };
  const onAbort = () => {
    end();
    queue.close();
  };
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) {
    onAbort();
  }
  return untilClosed(queue, end);
}

async function* untilClosed<V>(queue: AsyncQueue<V>, end: () => void): AsyncGenerator<V, void, undefined> {
  try {
    yield* queue;
  } finally {
    end();
  }
}

function eventsOf(commit: Commit): readonly ClusterEvent[] {
  return commit.changes.flatMap((change) => {
    const fact = factOf(change);
    // For clients, a new version is an update of the original. They do not see old versions go.
    const versionOf = 'versionOf' in change.object ? change.object.versionOf : undefined;
    if (fact === undefined || (versionOf !== undefined && change.action === 'remove')) {
      return [];
    }
    const action = versionOf === undefined ? change.action : 'update';
    const actor = { id: versionOf?.id ?? change.object.id, attributes: fact.attributes };
    return [{ type: fact.type, action, actor, time: commit.time, index: commit.version }];
  });
}

/** Docker has no events of tasks, so a wait for data is news of the service. */
function waitEvents(view: ReadView, { changes, time, version }: Commit): readonly ClusterEvent[] {
  return changes
    .flatMap((change) => waitsBegunBy(view, change))
    .map(({ task, node, text }) => {
      const attributes = {
        name: task.serviceName,
        'data.task': replicaName(task),
        'data.node': node,
        'data.wait': text,
      };
      return {
        type: 'service',
        action: 'update',
        actor: { id: task.serviceId, attributes },
        time,
        index: version,
      };
    });
}

/** A failover, and a mirror that becomes current or stops being so, are news of the services that write it. */
function mirrorEvents(view: ReadView, { changes, time, version }: Commit): readonly ClusterEvent[] {
  return changes
    .flatMap((change) => mirrorTurns(view, change))
    .map(({ service, before, after }) => {
      const attributes = {
        name: service.spec.name,
        'mirror.volumes': after.names.join(','),
        ...changed('mirror.home', before.home.hostname, after.home.hostname),
        ...changed('mirror.state', before.state, after.state),
      };
      return {
        type: 'service',
        action: 'update',
        actor: { id: service.id, attributes },
        time,
        index: version,
      };
    });
}

function factOf(
  change: StoreChange,
): { readonly type: ClusterEvent['type']; readonly attributes: Attributes } | undefined {
  switch (change.table) {
    case 'service': {
      const previous = change.action === 'update' ? change.previous : undefined;
      return { type: 'service', attributes: serviceAttributes(change.object, previous) };
    }
    case 'node': {
      const previous = change.action === 'update' ? change.previous : undefined;
      return { type: 'node', attributes: nodeAttributes(change.object, previous) };
    }
    case 'network':
      return { type: 'network', attributes: networkAttributes(change.object) };
    case 'secret':
    case 'config':
      return { type: change.table, attributes: { name: change.object.spec.name } };
    case 'task':
    case 'cluster':
    case 'volume':
    case 'certificate':
    case 'issuers':
    case 'access':
    case 'alerting':
    case 'mirror':
    case 'operation':
    case 'stack':
    case 'release':
      return undefined;
  }
}

function networkAttributes(network: Network): Attributes {
  return { name: network.spec.name, type: network.spec.driver };
}

function serviceAttributes(service: Service, previous: Service | undefined): Attributes {
  const name = service.spec.name;
  if (previous === undefined) {
    return { name };
  }
  return {
    name,
    ...changed('replicas', replicas(previous), replicas(service)),
    ...autoscaleAttributes(service, previous),
    ...changed('image', previous.spec.task.container.image, service.spec.task.container.image),
    ...changed('updatestate', previous.updateStatus?.state ?? '', service.updateStatus?.state ?? ''),
  };
}

function autoscaleAttributes({ autoscale }: Service, { autoscale: before }: Service): Attributes {
  const { last, note = '' } = autoscale ?? {};
  return {
    ...(last !== undefined && last.at !== before?.last?.at && { 'autoscale.reason': last.reason }),
    ...(note !== '' && note !== before?.note && { 'autoscale.note': note }),
  };
}

function replicas(service: Service): string {
  return service.spec.mode.kind === 'replicated' ? String(service.spec.mode.replicas) : '';
}

function nodeAttributes(node: Node, previous: Node | undefined): Attributes {
  const name = node.description?.hostname ?? node.spec.name;
  if (previous === undefined) {
    return { name };
  }
  return {
    name,
    ...changed('state', previous.status.state, node.status.state),
    ...changed('availability', previous.spec.availability, node.spec.availability),
    ...changed('role', previous.role, node.role),
    ...changed(
      'leader',
      String(previous.managerStatus?.leader ?? false),
      String(node.managerStatus?.leader ?? false),
    ),
    ...changed(
      'reachability',
      previous.managerStatus?.reachability ?? '',
      node.managerStatus?.reachability ?? '',
    ),
  };
}

/** `what.old` and `what.new` if they differ, without empty values. */
function changed(what: string, before: string, after: string): Attributes {
  if (before === after) {
    return {};
  }
  return {
    ...(before === '' ? {} : { [`${what}.old`]: before }),
    ...(after === '' ? {} : { [`${what}.new`]: after }),
  };
}
