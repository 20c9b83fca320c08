// One column of the map: a node, its use, and a box for each task. The boxes are drawn again only when this node's tasks change.
import { useMemo } from 'preact/hooks';
import type { NodeSummary, TaskSummary } from '../../shared/api/overview.ts';
import { href } from '../live/route.ts';
import type { Figures } from '../live/world.ts';
import { type Cluster, inOrder, taskName } from '../model/cluster.ts';
import { boxHealth, type Health, isLost, nodeHealth, present } from '../model/states.ts';
import { contains, count, timeOfDay } from '../model/words.ts';
import { Age, LongName, Status } from './marks.tsx';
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
  readonly names: Cluster['names'];
  readonly faults: ReadonlyMap<string, Health>;
}

export function shownTasks(
  { node, tasks, failed = [], names, faults }: ColumnContent,
  { text, faultsOnly }: MapFilter,
): readonly TaskSummary[] {
  const takesAll = contains(node?.Name ?? '', text);
  return [...present(tasks), ...failed].filter(
    (task) =>
      (takesAll || contains(taskName(names, task), text)) &&
      (!faultsOnly || boxHealth(task, node, faults.get(task.ServiceID)).tone !== 'good'),
  );
}

type ColumnProps = ColumnContent & MapFilter & { readonly uses: Figures['nodes']; readonly isDense: boolean };

export function NodeColumn({
  node,
  tasks,
  failed,
  names,
  faults,
  text,
  faultsOnly,
  uses,
  isDense,
}: ColumnProps) {
  const fault = faults.get(node?.ID ?? '');
  const head = useMemo(
    () => node && <NodeHead node={node} fault={fault} tasks={present(tasks)} uses={uses} />,
    [node, fault, tasks, uses],
  );
  const boxes = useMemo(() => {
    const content = { node, tasks, failed, names, faults };
    const shown = inOrder(names, shownTasks(content, { text, faultsOnly }));
    return (
      <>
        <div class="boxes" aria-hidden={isDense}>
          {shown.slice(0, MAX_BOXES).map((task) => box(task, content, isDense))}
        </div>
        {(isDense || shown.length === 0) && <p class="muted small">{count(shown.length, 'task')}</p>}
      </>
    );
  }, [node, tasks, failed, names, faults, text, faultsOnly, isDense]);
  return (
    <article
      class={`card column ${fault === undefined ? '' : `faulty ${fault.tone}`} ${isLost(node) ? 'lost' : ''} ${node === undefined ? 'unplaced' : ''}`}
      aria-label={node?.Name ?? 'Waiting for a node'}
    >
      {head ?? <h2>Waiting for a node</h2>}
      {boxes}
    </article>
  );
}

function NodeHead({
  node,
  fault,
  tasks,
  uses,
}: {
  readonly node: NodeSummary;
  readonly fault: Health | undefined;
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
        <Status health={nodeHealth(node, fault)} />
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
function box(task: TaskSummary, { node, names, faults }: ColumnContent, isDense: boolean) {
  const name = names.get(task.ServiceID) ?? '';
  const { tone, word } = boxHealth(task, node, faults.get(task.ServiceID));
  const label = taskName(names, task);
  return (
    <a
      key={task.ID}
      class={`box ${tone}`}
      href={href('service', name, task.ID)}
      title={`${label}: ${word}`}
      tabIndex={isDense ? -1 : 0}
    >
      {!isDense && <LongName name={label} />}
      {!isDense && tone !== 'good' && <small>{word}</small>}
    </a>
  );
}
