// One column of the map: a node, its use, and a box for each task. The boxes are drawn again only when this node's tasks change.
import { useMemo } from 'preact/hooks';
import type { NodeSummary, TaskSummary } from '../../shared/api/overview.ts';
import { href } from '../live/route.ts';
import type { Figures } from '../live/world.ts';
import { type Cluster, inOrder, taskName } from '../model/cluster.ts';
import { isLost, nodeHealth, present, taskHealth } from '../model/health.ts';
import { contains, count, timeOfDay } from '../model/words.ts';
import { Age, Status } from './marks.tsx';
import { RESOURCES, UsageLine, usageOf } from './usage.tsx';

/** The node's own page lists the rest. */
const MAX_BOXES = 500;

export interface MapFilter {
  readonly text: string;
  readonly faultsOnly: boolean;
}

export interface ColumnContent {
  /** Undefined in the column of tasks that wait for a node. */
  readonly node: NodeSummary | undefined;
  readonly tasks: readonly TaskSummary[] | undefined;
  /** Tasks that failed here and have no successor yet. */
  readonly failed: readonly TaskSummary[] | undefined;
  readonly looks: Cluster['looks'];
}

export function shownTasks(
  { node, tasks, failed = [], looks }: ColumnContent,
  { text, faultsOnly }: MapFilter,
): readonly TaskSummary[] {
  const takesAll = contains(node?.Name ?? '', text);
  return [...present(tasks), ...failed].filter(
    (task) =>
      (takesAll || contains(taskName(looks, task), text)) &&
      (!faultsOnly || taskHealth(task, node).tone !== 'good'),
  );
}

type ColumnProps = ColumnContent & MapFilter & { readonly uses: Figures['nodes']; readonly isDense: boolean };

export function NodeColumn({ node, tasks, failed, looks, text, faultsOnly, uses, isDense }: ColumnProps) {
  const head = useMemo(
    () => node && <NodeHead node={node} tasks={present(tasks)} uses={uses} />,
    [node, tasks, uses],
  );
  const boxes = useMemo(() => {
    const content = { node, tasks, failed, looks };
    const shown = inOrder(looks, shownTasks(content, { text, faultsOnly }));
    return (
      <>
        <div class="boxes" aria-hidden={isDense}>
          {shown.slice(0, MAX_BOXES).map((task) => box(task, content, isDense))}
        </div>
        {(isDense || shown.length === 0) && <p class="muted small">{count(shown.length, 'task')}</p>}
      </>
    );
  }, [node, tasks, failed, looks, text, faultsOnly, isDense]);
  return (
    <article
      class={`card column ${isLost(node) ? 'lost' : ''} ${node === undefined ? 'unplaced' : ''}`}
      aria-label={node?.Name ?? 'Waiting for a node'}
    >
      {head ?? <h2>Waiting for a node</h2>}
      {boxes}
    </article>
  );
}

function NodeHead({
  node,
  tasks,
  uses,
}: {
  readonly node: NodeSummary;
  readonly tasks: readonly TaskSummary[];
  readonly uses: Figures['nodes'];
}) {
  return (
    <>
      <div class="row">
        <h2>
          <a href={href('node', node.ID)} title={node.Name}>
            {node.Name}
          </a>
        </h2>
        {node.Role !== 'worker' && <span class={`tag ${node.Role}`}>{node.Role}</span>}
        <Status health={nodeHealth(node)} />
      </div>
      <div class="vitals">
        {node.LostSince === undefined ? (
          RESOURCES.map(([title, resource]) => (
            <UsageLine key={title} title={title} usage={usageOf(resource, [node], uses, tasks)} />
          ))
        ) : (
          <LostSince time={node.LostSince} />
        )}
      </div>
    </>
  );
}

export function LostSince({ time }: { readonly time: number }) {
  return (
    <span>
      Lost at {timeOfDay(time)}, <Age since={time} /> ago
    </span>
  );
}

/** Thousands of small boxes would bury the keyboard and screen readers. They reach the tasks by the node's page. */
function box(task: TaskSummary, { node, looks }: ColumnContent, isDense: boolean) {
  const { name = '', hue = 0 } = looks.get(task.ServiceID) ?? {};
  const { tone, word } = taskHealth(task, node);
  const label = taskName(looks, task);
  return (
    <a
      key={task.ID}
      class={`box ${tone}`}
      style={`--hue:${hue}`}
      href={href('service', name, task.ID)}
      title={`${label}: ${word}`}
      tabIndex={isDense ? -1 : 0}
    >
      {!isDense && <span>{label}</span>}
      {!isDense && tone !== 'good' && <small>{word}</small>}
    </a>
  );
}
