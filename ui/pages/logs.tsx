// The logs of a service or a stack, merged over the nodes, with a shell beside them.
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { ServiceSummary } from '../../shared/api/overview.ts';
import { useLogs } from '../live/logs.ts';
import { href } from '../live/route.ts';
import { useWorld } from '../live/world.ts';
import { type Cluster, inOrder, sum, taskName } from '../model/cluster.ts';
import { serving } from '../model/states.ts';
import { MAX_LOG_LINES, type NumberedLine } from '../model/log_lines.ts';
import { contains, count, timeOfDay } from '../model/words.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { Search, Switch } from '../parts/filter.tsx';
import { Empty, Heading } from '../parts/layout.tsx';
import { Shell } from '../parts/shell.tsx';
import { RangeForm } from '../parts/log_range.tsx';
import { logQuery, rangeFlags, WHOLE_RANGE } from '../model/log_range.ts';
import { useNow } from '../live/clock.ts';

const MAX_TAIL_LINES = 500;
/** The search reads all lines that are kept. */
const DRAWN_AT_ONCE = 500;
/** Scrolling further than this from the end stops following. */
const NEAR_END_PIXELS = 40;

interface LogsProps {
  readonly of: 'service' | 'stack';
  readonly name: string;
  readonly services: readonly ServiceSummary[];
  /** A shell opens in this task. */
  readonly taskId: string;
}

export function LogsPage({ of, name, services, taskId }: LogsProps) {
  const { cluster, rights } = useWorld();
  const hasShell = services.every(({ Stack }) => rights.changes(Stack));
  const ids = services.map(({ ID }) => ID);
  const [range, setRange] = useState(WHOLE_RANGE);
  const tasks = sum(ids, (id) => cluster.tasksByService.get(id)?.length);
  const [tail] = useState(Math.min(MAX_TAIL_LINES, Math.ceil(MAX_LOG_LINES / tasks)));
  const { lines, trouble, isCaughtUp } = useLogs(logQuery({ of, name, serviceIds: ids }, range), tail);
  const isUnread = trouble !== '' && !isCaughtUp && lines.length === 0;
  const [search, setSearch] = useState('');
  const [held, setHeld] = useState<readonly NumberedLine[]>();
  const [shellTask, setShellTask] = useState(hasShell ? cluster.tasks.get(taskId) : undefined);
  const running = inOrder(
    cluster.names,
    ids.flatMap((id) => serving(cluster, id)),
  );
  const found = (held ?? lines).filter(
    (line) => search === '' || contains(`${sourceOf(cluster, line)} ${line.text}`, search),
  );
  return (
    <>
      <Heading
        title={`Logs of ${name}`}
        above={
          of === 'stack' ? <a href={href('stacks')}>Stacks</a> : <a href={href('service', name)}>{name}</a>
        }
        beside={<span class="muted">{count(found.length, 'line')}</span>}
      >
        <Search label="Search the logs" value={search} onChange={setSearch} />
        <Switch
          label="Follow"
          value={held === undefined}
          onChange={(follows) => setHeld(follows ? undefined : lines)}
        />
        {hasShell && (shellTask ?? running[0]) && (
          <Switch
            label="Shell"
            value={shellTask !== undefined}
            onChange={(opens) => setShellTask(opens ? running[0] : undefined)}
          />
        )}
      </Heading>
      <RangeForm
        onSubmit={(next) => {
          setRange(next);
          setHeld(undefined);
        }}
      />
      {trouble && (
        <p role="alert" class="notice busy">
          {trouble}
        </p>
      )}
      <div class="panes">
        <div>
          {!isUnread && (
            <Lines
              lines={found}
              search={search}
              empty={emptyText(isCaughtUp, search !== '' || rangeFlags(range) !== '')}
              follows={held === undefined}
              onLeaveEnd={() => setHeld(held ?? lines)}
            />
          )}
          {lines.length >= tail && (
            <p class="muted small">
              The page loads the last {tail} lines of each task. The command shows all.
            </p>
          )}
          <CommandLine words={`${of} logs ${rangeFlags(range) || '--follow'} ${name}`} />
        </div>
        {shellTask && <Shell key={shellTask.ID} task={shellTask} choices={running} onChoose={setShellTask} />}
      </div>
    </>
  );
}

function emptyText(isCaughtUp: boolean, isFiltered: boolean): string {
  if (!isCaughtUp) {
    return 'Waiting for the nodes.';
  }
  return isFiltered ? 'No line matches.' : 'No line was written yet.';
}

function sourceOf(
  { tasks, nodes, names }: Cluster,
  { source, taskId, serviceId, nodeId }: NumberedLine,
): string {
  return (
    source ??
    `${taskName(names, tasks.get(taskId) ?? { ServiceID: serviceId, Slot: 0 })}@${nodes.get(nodeId)?.Name ?? '?'}`
  );
}

interface LinesProps {
  readonly lines: readonly NumberedLine[];
  readonly search: string;
  /** Stands there if there is no line. */
  readonly empty: string;
  readonly follows: boolean;
  readonly onLeaveEnd: () => void;
}

function Lines({ lines, search, empty, follows, onLeaveEnd }: LinesProps) {
  const { cluster } = useWorld();
  const today = new Date(useNow(60_000)).toDateString();
  const pane = useRef<HTMLDivElement>(null);
  const endTop = useRef(0);
  const [drawn, setDrawn] = useState(DRAWN_AT_ONCE);
  useLayoutEffect(() => {
    if (follows && pane.current) {
      pane.current.scrollTop = pane.current.scrollHeight;
      endTop.current = pane.current.scrollTop;
      setDrawn(DRAWN_AT_ONCE);
    }
  });
  const onScroll = ({ scrollTop, scrollHeight, clientHeight }: HTMLElement) =>
    scrollTop < Math.min(endTop.current, scrollHeight - clientHeight) - NEAR_END_PIXELS && onLeaveEnd();
  return (
    <div
      ref={pane}
      class="card log"
      role="log"
      aria-label="Log lines"
      aria-live="off"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
      tabIndex={0}
      onScroll={(event) => onScroll(event.currentTarget)}
    >
      {lines.length === 0 && <Empty>{empty}</Empty>}
      {lines.length > drawn && (
        <button type="button" class="more" onClick={() => setDrawn(drawn + DRAWN_AT_ONCE)}>
          Show earlier lines
        </button>
      )}
      {lines.slice(-drawn).map((line) => (
        <Line key={line.serial} line={line} source={sourceOf(cluster, line)} search={search} today={today} />
      ))}
    </div>
  );
}

/** A line of another day has its date too. */
function lineTime(time: string, today: string): string {
  const date = new Date(time);
  const isToday = date.toDateString() === today;
  return isToday ? timeOfDay(time) : `${date.toDateString().slice(4, 10)} ${timeOfDay(time)}`;
}

function Line({
  line,
  source,
  search,
  today,
}: {
  readonly line: NumberedLine;
  readonly source: string;
  readonly search: string;
  readonly today: string;
}) {
  return useMemo(() => {
    const { text, time, isError } = line;
    const at = search === '' ? -1 : text.toLowerCase().indexOf(search.toLowerCase());
    const end = at + search.length;
    return (
      <p class={isError ? 'stderr' : ''}>
        <time title={time}>{lineTime(time, today)}</time> <b>{source}</b>{' '}
        <span>
          {at === -1 ? (
            text
          ) : (
            <>
              {text.slice(0, at)}
              <mark>{text.slice(at, end)}</mark>
              {text.slice(end)}
            </>
          )}
        </span>
      </p>
    );
  }, [line, source, search, today]);
}
