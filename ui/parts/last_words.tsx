// The end of the log of a service that has a fault.
import type { ServiceSummary } from '../../shared/api/overview.ts';
import { useLogs } from '../live/logs.ts';
import { href } from '../live/route.ts';
import { useWorld } from '../live/world.ts';
import { lastWords } from '../model/log_lines.ts';
import { logQuery, WHOLE_RANGE } from '../model/log_range.ts';
import { hasFailed, lastEnds } from '../model/states.ts';
import { timeOfDay } from '../model/words.ts';
import { Empty, Section } from './layout.tsx';

/** A short stack trace fits. */
const SHOWN_LINES = 10;

export function LastWords({ service: { ID, Name } }: { readonly service: ServiceSummary }) {
  const tasks = useWorld().cluster.tasksByService.get(ID) ?? [];
  const query = logQuery({ of: 'service', name: Name, serviceIds: [ID] }, WHOLE_RANGE);
  const { lines, trouble, isCaughtUp } = useLogs(query, SHOWN_LINES);
  const failedIds = lastEnds(tasks)
    .filter(hasFailed)
    .map((task) => task.ID);
  const shown = lastWords(lines, failedIds, SHOWN_LINES);
  return (
    <Section
      title="Last lines of its log"
      beside={
        <a class="button" href={href('service-logs', Name)}>
          All lines
        </a>
      }
    >
      {shown.length === 0 ? (
        <Empty>{trouble || (isCaughtUp ? 'It has written nothing.' : 'Waiting for the nodes.')}</Empty>
      ) : (
        <div class="log">
          {shown.map(({ serial, time, text, isError }) => (
            <p key={serial} class={isError ? 'stderr' : ''}>
              <time title={time}>{timeOfDay(time)}</time> <span>{text}</span>
            </p>
          ))}
        </div>
      )}
    </Section>
  );
}
