// Tasks with their node, state and use. A row opens to the leader's reasons why the task waits, or why it is where it is.
import { useState } from 'preact/hooks';
import type { TaskExplanation } from '../../shared/api/explain.ts';
import type { TaskSummary } from '../../shared/api/overview.ts';
import { href } from '../live/route.ts';
import { useAnswer, useWorld } from '../live/world.ts';
import { inOrder, taskName } from '../model/cluster.ts';
import { hasFailed, isWanted, taskHealth } from '../model/states.ts';
import { count } from '../model/words.ts';
import { type Column, Table } from './layout.tsx';
import { Age, NodeLink, ServiceLink, Status } from './marks.tsx';
import { cpuOf, memoryOf } from './usage.tsx';

interface TaskTableProps {
  readonly tasks: readonly TaskSummary[];
  readonly of: 'service' | 'node';
  /** This task comes first, and is open. Tasks with faults follow it, and replaced ones come last. */
  readonly chosenId?: string;
}

export function TaskTable({ tasks, of, chosenId }: TaskTableProps) {
  const { cluster, figures, rights } = useWorld();
  const [pickedId, setPickedId] = useState(chosenId || undefined);
  const healthOf = (task: TaskSummary) => taskHealth(task, cluster.nodes.get(task.NodeID));
  const rank = (task: TaskSummary) =>
    task.ID === chosenId
      ? 3
      : Number(isWanted(task) || hasFailed(task)) * (healthOf(task).tone === 'bad' ? 2 : 1);
  const rows = inOrder(cluster.names, tasks).toSorted((a, b) => rank(b) - rank(a));
  const openId =
    pickedId ??
    rows.find((task) => task.WaitsForData || (task.State === 'pending' && task.Error !== undefined))?.ID;
  const measured = ({ ID }: TaskSummary) => [figures.tasks.get(ID) ?? []].flat();
  const name = (task: TaskSummary) => taskName(cluster.names, task);
  const actions = (task: TaskSummary) => (
    <>
      {rights.changes(cluster.services.get(task.ServiceID)?.Stack ?? '') &&
        healthOf(task).tone === 'good' && (
          <a
            class="button quiet extra"
            aria-label={`Shell in ${name(task)}`}
            href={href('service-logs', cluster.names.get(task.ServiceID) ?? '', task.ID)}
          >
            Shell
          </a>
        )}
      <button
        type="button"
        class="quiet"
        aria-expanded={task.ID === openId}
        onClick={() => setPickedId(task.ID === openId ? '' : task.ID)}
      >
        Why?
      </button>
    </>
  );
  const first: readonly Column<TaskSummary>[] =
    of === 'node'
      ? [['Task', (task) => <ServiceLink id={task.ServiceID} text={name(task)} />, 'prose']]
      : [
          [
            'Task',
            (task) => (
              <>
                {name(task)} {task.Outdated && <span class="tag">old</span>}
              </>
            ),
            'prose',
          ],
          ['Node', (task) => <NodeLink id={task.NodeID} />],
        ];
  return (
    <Table
      rows={rows}
      empty="No task runs."
      detail={(task) => task.ID === openId && <Explanation task={task} />}
      columns={[
        ...first,
        ['State', (task) => <Status health={healthOf(task)} />],
        [
          'For',
          (task) => <Age since={Math.max(task.Since, cluster.nodes.get(task.NodeID)?.LostSince ?? 0)} />,
          'figure',
        ],
        ['CPU', (task) => cpuOf(measured(task)), 'figure'],
        ['Memory', (task) => memoryOf(measured(task)), 'figure'],
        ['Actions', actions, 'actions'],
      ]}
    />
  );
}

const TONES = { chosen: 'good', possible: 'idle', refused: 'bad' } as const;

function Explanation({ task }: { readonly task: TaskSummary }) {
  const { nodes } = useWorld().cluster;
  const { answer, trouble } = useAnswer<TaskExplanation>(`explain?task=${task.ID}`, [task, nodes]);
  if (answer === undefined) {
    return <p class="muted">{trouble ?? 'Asking the leader…'}</p>;
  }
  return (
    <div class="explanation">
      <p>{answer.Summary}</p>
      <ul>
        {answer.Nodes.map(({ NodeID, Hostname, Verdict, Reasons }) => (
          <li key={NodeID}>
            <Status health={{ tone: TONES[Verdict], word: Verdict }} />
            <b>{Hostname}</b>
            <span>{Reasons.join('\n')}</span>
          </li>
        ))}
      </ul>
      {answer.OmittedNodes > 0 && <p class="muted">And {count(answer.OmittedNodes, 'more node')}.</p>}
    </div>
  );
}
