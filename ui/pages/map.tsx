// The first page: what is wrong, the cluster in four numbers, and a column for each node.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { useWorld } from '../live/world.ts';
import { byName, sum } from '../model/cluster.ts';
import { verdictHealth } from '../model/findings.ts';
import { isJob, isLost, present, unreplacedByNode } from '../model/states.ts';
import { contains } from '../model/words.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { useFilter } from '../parts/filter.tsx';
import { Findings } from '../parts/findings.tsx';
import { Empty, Heading, Tile } from '../parts/layout.tsx';
import { PartsBar, Status } from '../parts/marks.tsx';
import { LastHour } from '../parts/moments.tsx';
import { type MapFilter, NodeColumn, shownTasks } from '../parts/node_column.tsx';
import { RESOURCES, UsageTile, usageOf } from '../parts/usage.tsx';

/** With more tasks the boxes are small and have no names. */
const MAX_NAMED_BOXES = 150;
/** About a window full. The first picture does not wait for the rest. */
const COLUMNS_PER_FRAME = 25;

export function MapPage() {
  const { cluster, reading } = useWorld();
  const { controls, ...filter } = useFilter('Filter by service or node');
  return (
    <>
      <Heading
        title="Map"
        beside={
          <span role="status">
            <Status health={verdictHealth(reading)} />
          </span>
        }
      >
        {controls}
      </Heading>
      <Findings findings={reading.Findings} />
      <Totals />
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
  const { cluster, figures, faults } = useWorld();
  const { nodes, tasksByNode, names } = cluster;
  const sorted = useMemo(() => byName(nodes.values()), [nodes]);
  const failedByNode = unreplacedByNode(cluster);
  // Waiting tasks come last, so that the nodes keep their places.
  const columns = [...sorted, undefined].flatMap((node) => {
    const id = node?.ID ?? '';
    const content = { node, names, faults, tasks: tasksByNode.get(id), failed: failedByNode.get(id) };
    const boxes = shownTasks(content, filter).length;
    const matches =
      node !== undefined && contains(node.Name, filter.text) && (!filter.faultsOnly || faults.has(id));
    return matches || boxes > 0 ? { content, boxes } : [];
  });
  const [drawn, setDrawn] = useState(COLUMNS_PER_FRAME);
  useEffect(
    () => setDrawn(drawn < columns.length ? drawn + COLUMNS_PER_FRAME : drawn),
    [drawn, columns.length],
  );
  if (columns.length === 0) {
    return <Empty>Nothing matches.</Empty>;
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
