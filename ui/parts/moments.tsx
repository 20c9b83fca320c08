// Entries of the timeline as sentences, newest first.
import type { HistoryMoment } from '../../shared/api/history.ts';
import { TIMELINE_SPAN_MS } from '../../shared/api/overview.ts';
import { useNow } from '../live/clock.ts';
import { href } from '../live/route.ts';
import { useWorld } from '../live/world.ts';
import { folded } from '../model/cluster.ts';
import { count, timeIn, timeOfDay } from '../model/words.ts';
import { Section, Table } from './layout.tsx';

const REDRAW_MS = 10_000;
export const RECENT_ROWS = 6;

export function useLastHour() {
  const now = useNow(REDRAW_MS);
  return { now, moments: useWorld().cluster.moments.filter(({ Time }) => Time > now - TIMELINE_SPAN_MS) };
}

export function Moments({
  moments,
  spanMs = TIMELINE_SPAN_MS,
  ...rest
}: {
  readonly moments: readonly HistoryMoment[];
  readonly spanMs?: number;
  readonly empty: string;
  readonly atFirst?: number;
}) {
  const { nodes, services } = useWorld().cluster;
  const sentence = ({ ID, Name, Text, Fault, Count = 1 }: HistoryMoment) => {
    const service = services.get(ID);
    const link = nodes.has(ID) ? href('node', ID) : service && href('service', service.Name);
    return (
      <p class={Fault ? 'moment bad' : 'moment'}>
        <b>{link === undefined ? Name : <a href={link}>{Name}</a>}</b> {Text}
        {Count > 1 && <span class="muted"> (after at least {count(Count - 1, 'other failure')})</span>}
      </p>
    );
  };
  return (
    <div class="moments">
      <Table
        {...rest}
        rows={moments.map((moment, at) => ({ ID: String(moments.length - at), moment }))}
        columns={[
          [
            'Time',
            ({ moment: { Time } }) => (spanMs > TIMELINE_SPAN_MS ? timeIn(spanMs, Time) : timeOfDay(Time)),
          ],
          ['Event', ({ moment }) => sentence(moment), 'prose'],
        ]}
      />
    </div>
  );
}

export function LastHour({ of }: { readonly of?: string }) {
  const all = useLastHour().moments.filter(({ ID }) => of === undefined || ID === of);
  // A crash loop would fill the list, so a service has only its last failure here. The timeline has each.
  const moments = folded(all, (moment) => (moment.Kind === 'task' && moment.Fault ? moment.ID : moment));
  return (
    <Section title="Last hour">
      <Moments moments={moments} atFirst={RECENT_ROWS} empty="Nothing happened." />
    </Section>
  );
}
