// The first page: the cluster in four numbers, what needs attention, and a column for each node.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { useFaultTime } from '../live/clock.ts';
import { useWorld } from '../live/world.ts';
import { byName, sum } from '../model/cluster.ts';
import { isJob, isLost, nodeHealth, present, serviceHealth, unreplacedByNode } from '../model/health.ts';
import { contains, count } from '../model/words.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { DomainFaultItem } from '../parts/domains.tsx';
import { useFilter } from '../parts/filter.tsx';
import { Empty, Heading, Tile } from '../parts/layout.tsx';
import { NodeLink, PartsBar, ServiceLink, Status } from '../parts/marks.tsx';
import { LastHour } from '../parts/moments.tsx';
import { LostSince, type MapFilter, NodeColumn, shownTasks } from '../parts/node_column.tsx';
import { RESOURCES, UsageTile, usageOf } from '../parts/usage.tsx';

/** With more tasks the boxes are small and have no names. */
const MAX_NAMED_BOXES = 150;
const MAX_LISTED_FAULTS = 5;
/** About a window full. The first picture does not wait for the rest. */
const COLUMNS_PER_FRAME = 25;

export function MapPage() {
  const { cluster, figures } = useWorld();
  const now = useFaultTime();
  const { controls, ...filter } = useFilter('Filter by service or node');
  const faults = [
    ...byName([...cluster.nodes.values()].filter((node) => nodeHealth(node).tone === 'bad')).map((node) => (
      <li key={node.ID}>
        <NodeLink id={node.ID} />
        <Status health={nodeHealth(node)} />
        {isLost(node) && <LostSince time={node.LostSince ?? 0} />}
      </li>
    )),
    ...[...figures.nodes.values()]
      .filter(({ ID, NetworkProblem }) => NetworkProblem && !isLost(cluster.nodes.get(ID)))
      .map(({ ID, NetworkProblem }) => (
        <li key={`network ${ID}`}>
          <NodeLink id={ID} />
          <Status health={{ tone: 'bad', word: 'network' }} />
          <span>{NetworkProblem}</span>
        </li>
      )),
    ...byName(cluster.services.values()).flatMap((service) => {
      const health = serviceHealth(cluster, service, now);
      return health.tone === 'bad' ? (
        <li key={service.ID}>
          <ServiceLink id={service.ID} />
          <Status health={health} />
          <span>{health.reason}</span>
        </li>
      ) : (
        []
      );
    }),
    ...cluster.domains.Faults.map((fault) => (
      <DomainFaultItem key={fault.Problem + fault.Command} fault={fault} />
    )),
  ];
  const verdict =
    faults.length === 0
      ? ({ tone: 'good', word: 'no faults' } as const)
      : ({ tone: 'bad', word: count(faults.length, 'fault') } as const);
  return (
    <>
      <Heading
        title="Map"
        beside={
          <span role="status">
            <Status health={verdict} />
          </span>
        }
      >
        {controls}
      </Heading>
      <Totals />
      {faults.length > 0 && (
        <ul class="card faults" aria-label="Faults">
          {filter.faultsOnly ? faults : faults.slice(0, MAX_LISTED_FAULTS)}
        </ul>
      )}
      <Columns {...filter} />
      {cluster.services.size === 0 && (
        <Empty>
          No service runs yet. Start one, and it appears here.
          <CommandLine words="service create --name web --replicas 3 --publish 8080:80 nginx" />
        </Empty>
      )}
      <LastHour />
      <CommandLine words="top" />
    </>
  );
}

function Totals() {
  const { cluster, figures } = useWorld();
  const { size } = cluster.nodes;
  const up = [...cluster.nodes.values()].filter((node) => !isLost(node));
  const tasks = up.flatMap(({ ID }) => present(cluster.tasksByNode.get(ID)));
  const services = [...cluster.services.values()].filter((service) => !isJob(service));
  const running = sum(services, ({ Running }) => Running);
  const wanted = sum(services, ({ Wanted }) => Wanted);
  return (
    <div class="card tiles">
      <Tile title="Nodes" value={up.length} beside={`of ${size} up`}>
        <PartsBar parts={{ good: up.length }} total={size} />
      </Tile>
      <Tile title="Replicas" value={running} beside={`of ${wanted.toLocaleString('en')} running`}>
        <PartsBar parts={{ good: running }} total={wanted} />
      </Tile>
      {RESOURCES.map(([title, resource]) => (
        <UsageTile key={title} title={title} usage={usageOf(resource, up, figures.nodes, tasks)} />
      ))}
    </div>
  );
}

function Columns(filter: MapFilter) {
  const { cluster, figures } = useWorld();
  const { nodes, tasksByNode, looks } = cluster;
  const sorted = useMemo(() => byName(nodes.values()), [nodes]);
  const failedByNode = unreplacedByNode(cluster);
  // Waiting tasks come last, so that the nodes keep their places.
  const columns = [...sorted, undefined].flatMap((node) => {
    const id = node?.ID ?? '';
    const content = { node, looks, tasks: tasksByNode.get(id), failed: failedByNode.get(id) };
    const boxes = shownTasks(content, filter).length;
    const matches =
      node !== undefined && contains(node.Name, filter.text) && (!filter.faultsOnly || isLost(node));
    return matches || boxes > 0 ? { content, boxes } : [];
  });
  const [drawn, setDrawn] = useState(COLUMNS_PER_FRAME);
  useEffect(
    () => setDrawn(drawn < columns.length ? drawn + COLUMNS_PER_FRAME : drawn),
    [drawn, columns.length],
  );
  if (columns.length === 0) {
    return <Empty>{filter.text === '' ? 'No node and no task has a fault.' : 'Nothing matches.'}</Empty>;
  }
  const isDense = sum(columns, ({ boxes }) => boxes) > MAX_NAMED_BOXES;
  return (
    <div class={isDense ? 'map dense' : 'map'}>
      {columns.slice(0, drawn).map(({ content }) => (
        <NodeColumn
          key={content.node?.ID ?? ''}
          {...content}
          {...filter}
          uses={figures.nodes}
          isDense={isDense}
        />
      ))}
    </div>
  );
}
