// The last hour, or up to 14 days: a lane for each kind of event with a bar for each step of time, and the events in words.
import { useState } from 'preact/hooks';
import type { HistoryMoment } from '../../shared/api/history.ts';
import { type Moment, TIMELINE_SPAN_MS } from '../../shared/api/overview.ts';
import { type Span, usePast } from '../live/past.ts';
import { groupBy, sum } from '../model/cluster.ts';
import { contains, count, timeIn } from '../model/words.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { useFilter } from '../parts/filter.tsx';
import { Heading, Section } from '../parts/layout.tsx';
import { Moments, useLastHour } from '../parts/moments.tsx';
import { PastNotice, SpanChoice } from '../parts/past.tsx';

const MINUTE_MS = 60_000;
const MAX_BARS = 60;
/** The time of one bar, and the bars between two labels of the axis. The first that fits the span counts. */
const SCALES = [
  { barMs: MINUTE_MS, labelEvery: 10 },
  { barMs: 30 * MINUTE_MS, labelEvery: 12 },
  { barMs: 180 * MINUTE_MS, labelEvery: 16 },
];
const WIDEST_SCALE = { barMs: 360 * MINUTE_MS, labelEvery: 16 };
const LANES: Readonly<Record<Moment['Kind'], string>> = {
  service: 'Deploys',
  task: 'Failures',
  node: 'Nodes',
  leader: 'Leader',
  alert: 'Alerts',
};

export function TimelinePage() {
  const { now, moments: live } = useLastHour();
  const { text, faultsOnly, controls } = useFilter('Filter events');
  const [span, setSpan] = useState<Span>();
  const [chosen, setChosen] = useState<number>();
  const past = usePast(span, '');
  const spanMs = span?.ms ?? TIMELINE_SPAN_MS;
  const { barMs, labelEvery } = SCALES.find((scale) => spanMs / scale.barMs <= MAX_BARS) ?? WIDEST_SCALE;
  // Bars begin with the hours and days of the browser's zone.
  const zoneMs = new Date(now).getTimezoneOffset() * MINUTE_MS;
  const barOf = ({ Time }: Pick<Moment, 'Time'>) => Math.floor((Time - zoneMs) / barMs);
  const startOf = (bar: number) => timeIn(spanMs, bar * barMs + zoneMs);
  // The span touches one bar more than it fills.
  const bars = spanMs / barMs + 1;
  const start = barOf({ Time: now }) - bars;
  const all: readonly HistoryMoment[] = past === undefined ? live : (past.range?.Moments.toReversed() ?? []);
  const moments = all.filter(
    ({ Time, Name, Text, Fault }) =>
      barOf({ Time }) > start && contains(`${Name} ${Text}`, text) && (Fault || !faultsOnly),
  );
  const ticks = Array.from({ length: bars }, (_, at) => start + 1 + at).filter(
    (bar) => bar % labelEvery === 0,
  );
  const button = (lane: string, bar: number, events: readonly HistoryMoment[]) => {
    const amount = sum(events, ({ Count = 1 }) => Count);
    const label = `${lane} at ${startOf(bar)}: ${count(amount, 'event')}`;
    return (
      <button
        key={bar}
        type="button"
        class={events.some(({ Fault }) => Fault) ? 'bad' : ''}
        style={{ gridColumn: bar - start, '--events': amount }}
        title={label}
        aria-label={label}
        aria-pressed={bar === chosen}
        onClick={() => setChosen(bar === chosen ? undefined : bar)}
      />
    );
  };
  const changeSpan = (next: Span | undefined) => {
    setSpan(next);
    setChosen(undefined);
  };
  return (
    <>
      <Heading title="Timeline">{controls}</Heading>
      <SpanChoice present="Hour" span={span} onChange={changeSpan} />
      {past && <PastNotice past={past} />}
      <div class="card lanes" style={{ '--bars': bars }}>
        {Object.entries(LANES).map(([kind, lane]) => (
          <div key={kind}>
            <span>{lane}</span>
            <div class="lane">
              {[...groupBy(moments.filter(({ Kind }) => Kind === kind).reverse(), barOf)].map(
                ([bar, events]) => button(lane, bar, events),
              )}
            </div>
          </div>
        ))}
        <div aria-hidden="true">
          <div class="lane axis">
            {ticks.map((bar) => (
              <span key={bar} style={{ gridColumn: bar - start }}>
                {startOf(bar).replace(/ 00:00$/, '')}
              </span>
            ))}
          </div>
        </div>
      </div>
      <Section
        title={chosen === undefined ? (span?.title ?? 'Last hour') : `At ${startOf(chosen)}`}
        beside={
          chosen !== undefined && (
            <button type="button" onClick={() => setChosen(undefined)}>
              Show all
            </button>
          )
        }
      >
        <Moments
          moments={moments.filter((moment) => chosen === undefined || barOf(moment) === chosen)}
          spanMs={spanMs}
          empty="No event to show."
        />
      </Section>
      {span === undefined && <CommandLine words="events --since 1h --filter scope=swarm" />}
    </>
  );
}
