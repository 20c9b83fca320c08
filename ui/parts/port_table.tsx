// Published ports, with the tasks that answer there now.
import type { PortSummary, ServiceSummary } from '../../shared/api/overview.ts';
import { useWorld } from '../live/world.ts';
import { type Cluster, inOrder, taskName } from '../model/cluster.ts';
import { serving } from '../model/states.ts';
import { Table } from './layout.tsx';
import { ServiceLink, Status } from './marks.tsx';

const MAX_NAMED_TASKS = 4;

export function PortTable({ services }: { readonly services: readonly ServiceSummary[] }) {
  const { cluster, faults } = useWorld();
  const rows = services
    .flatMap(({ ID, Ports }) => Ports.map((port, at) => ({ ...port, ID: `${ID}/${at}`, serviceId: ID })))
    .sort((a, b) => a.Published - b.Published);
  return (
    <Table
      rows={rows}
      empty="No port is published."
      columns={[
        [
          'Port',
          (port) => (
            <b>
              {port.Published || 'any'}/{port.Protocol}
              {port.Addresses && ` on ${port.Addresses.join(', ')}`}
            </b>
          ),
        ],
        ['Open on', (port) => (port.Mode === 'host' ? 'nodes with a task' : 'every node'), 'extra'],
        [
          'Leads to',
          (port) => (
            <span>
              <ServiceLink id={port.serviceId} />
              <span class="muted">:{port.Target}</span>
            </span>
          ),
        ],
        [
          'Answered by',
          (port) =>
            answerers(cluster, port.serviceId, port) || (
              <Status health={{ tone: faults.get(port.serviceId)?.tone ?? 'idle', word: 'nobody' }} />
            ),
          'prose',
        ],
      ]}
    />
  );
}

function answerers(cluster: Cluster, serviceId: string, port: PortSummary): string {
  const tasks = inOrder(cluster.names, serving(cluster, serviceId));
  const named = tasks.slice(0, MAX_NAMED_TASKS).map((task) => {
    const bound = task.Ports?.find(
      ({ Target, Protocol }) => Target === port.Target && Protocol === port.Protocol,
    );
    const chosen = port.Published === 0 && bound !== undefined ? `:${bound.Published}` : '';
    return `${taskName(cluster.names, task)} on ${cluster.nodes.get(task.NodeID)?.Name}${chosen}`;
  });
  return named.join(', ') + (tasks.length > named.length ? ` and ${tasks.length - named.length} more` : '');
}
