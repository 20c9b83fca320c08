// The last hour: a lane for each kind of event with a bar for each minute, and the events in words.
import { useState } from 'preact/hooks';
import type { Moment } from '../../shared/api/overview.ts';
import { groupBy } from '../model/cluster.ts';
import { contains, count, timeOfDay } from '../model/words.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { useFilter } from '../parts/filter.tsx';
import { Heading, Section } from '../parts/layout.tsx';
import { Moments, useLastHour } from '../parts/moments.tsx';

const MINUTE_MS = 60_000;
/** An hour touches 61 minutes of the clock. */
const MINUTES = 61;
const LANES: Readonly<Record<Moment['Kind'], string>> = {
  service: 'Deploys',
  task: 'Failures',
  node: 'Nodes',
  leader: 'Leader',
};

const minuteOf = ({ Time }: Pick<Moment, 'Time'>) => Math.floor(Time / MINUTE_MS);
const clockOf = (minute: number) => timeOfDay(minute * MINUTE_MS).slice(0, 5);

export function TimelinePage() {
  const { now, moments: all } = useLastHour();
  const { text, faultsOnly, controls } = useFilter('Filter events');
  const [chosen, setChosen] = useState<number>();
  const moments = all.filter(
    ({ Name, Text, Fault }) => contains(`${Name} ${Text}`, text) && (Fault || !faultsOnly),
  );
  const start = minuteOf({ Time: now }) - MINUTES;
  const ticks = Array.from({ length: MINUTES }, (_, at) => start + 1 + at).filter(
    (minute) => minute % 10 === 0,
  );
  const bar = (lane: string, minute: number, events: readonly Moment[]) => {
    const label = `${lane} at ${clockOf(minute)}: ${count(events.length, 'event')}`;
    return (
      <button
        key={minute}
        type="button"
        class={events.some(({ Fault }) => Fault) ? 'bad' : ''}
        style={{ gridColumn: minute - start, '--events': events.length }}
        title={label}
        aria-label={label}
        aria-pressed={minute === chosen}
        onClick={() => setChosen(minute === chosen ? undefined : minute)}
      />
    );
  };
  return (
    <>
      <Heading title="Timeline">{controls}</Heading>
      <div class="card lanes" style={{ '--minutes': MINUTES }}>
        {Object.entries(LANES).map(([kind, lane]) => (
          <div key={kind}>
            <span>{lane}</span>
            <div class="lane">
              {[...groupBy(moments.filter(({ Kind }) => Kind === kind).reverse(), minuteOf)].map(
                ([minute, events]) => bar(lane, minute, events),
              )}
            </div>
          </div>
        ))}
        <div aria-hidden="true">
          <div class="lane axis">
            {ticks.map((minute) => (
              <span key={minute} style={{ gridColumn: minute - start }}>
                {clockOf(minute)}
              </span>
            ))}
          </div>
        </div>
      </div>
      <Section
        title={chosen === undefined ? 'Last hour' : `At ${clockOf(chosen)}`}
        beside={
          chosen !== undefined && (
            <button type="button" onClick={() => setChosen(undefined)}>
              Show the whole hour
            </button>
          )
        }
      >
        <Moments
          moments={moments.filter((moment) => chosen === undefined || minuteOf(moment) === chosen)}
          empty="No event to show."
        />
      </Section>
      <CommandLine words="events --since 1h --filter scope=swarm" />
    </>
  );
}
