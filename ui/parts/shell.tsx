// A shell in one task, with a choice of the other replicas.
import { useEffect, useRef, useState } from 'preact/hooks';
import type { TaskSummary } from '../../shared/api/overview.ts';
import { useWorld } from '../live/world.ts';
import { taskName } from '../model/cluster.ts';
import { CommandLine } from './command_line.tsx';

interface ShellProps {
  readonly task: TaskSummary;
  readonly choices: readonly TaskSummary[];
  readonly onChoose: (task: TaskSummary | undefined) => void;
}

export function Shell({ task, choices, onChoose }: ShellProps) {
  const { names, nodes, tasks } = useWorld().cluster;
  const place = useRef<HTMLDivElement>(null);
  const [end, setEnd] = useState('');
  useEffect(() => {
    const opened = import('../live/terminal.ts').then(
      ({ openTerminal }) => place.current && openTerminal(place.current, task.ID, setEnd),
      () => setEnd('The terminal could not be loaded. Reload the page.'),
    );
    return () => void opened.then((close) => close?.());
  }, [task.ID]);
  const listed = choices.some(({ ID }) => ID === task.ID) ? choices : [task, ...choices];
  return (
    <div>
      <section class="card shell" aria-label="Shell">
        <header>
          <select
            aria-label="Replica"
            value={task.ID}
            onChange={(event) => onChoose(tasks.get(event.currentTarget.value))}
          >
            {listed.map((each) => (
              <option key={each.ID} value={each.ID}>
                {taskName(names, each)} on {nodes.get(each.NodeID)?.Name}
              </option>
            ))}
          </select>
          <span class="muted small" role="status">
            {end || 'Shift-Tab leaves the shell'}
          </span>
        </header>
        <div ref={place} class="screen" />
      </section>
      <CommandLine words={`exec -it ${names.get(task.ServiceID)}.${task.Slot || task.NodeID} sh`} />
    </div>
  );
}
