// The history of a service or node: the choice of a span, the curves, and the events of that span.
import { type HistoryPoint, isMark } from '../../shared/api/history.ts';
import { type Past, SPANS, type Span } from '../live/past.ts';
import { topOf } from '../model/curves.ts';
import { bytes, cores, count } from '../model/words.ts';
import { Curve } from './curve.tsx';
import { Switch } from './filter.tsx';
import { Empty, Section } from './layout.tsx';
import { LastHour, Moments, RECENT_ROWS } from './moments.tsx';

const ofCore = (nanoCpus: number) =>
  nanoCpus < 1e9 ? `${Number((nanoCpus / 1e7).toFixed(1))}% of a core` : cores(nanoCpus);

/** A curve is at least so high, so that the noise of an idle service stays flat. */
const CURVES = [
  { title: 'CPU', field: 'NanoCPUs', unit: ofCore, least: 5e7, base: 1000 },
  { title: 'Memory', field: 'MemoryBytes', unit: bytes, least: 2 ** 20, base: 1024 },
  { title: 'Disk', field: 'DiskBytes', unit: bytes, least: 2 ** 20, base: 1024 },
] as const;

interface SpanChoiceProps {
  /** The name of the view without history. */
  readonly present: string;
  readonly span: Span | undefined;
  readonly onChange: (span: Span | undefined) => void;
}

export function SpanChoice({ present, span, onChange }: SpanChoiceProps) {
  return (
    <fieldset class="spans" aria-label="Time span">
      <Switch label={present} value={span === undefined} onChange={() => onChange(undefined)} />
      {SPANS.map((one) => (
        <Switch key={one.name} label={one.name} value={one === span} onChange={() => onChange(one)} />
      ))}
    </fieldset>
  );
}

/** Says why the history is missing or incomplete. */
export function PastNotice({ past: { range, trouble } }: { readonly past: Past }) {
  if (trouble !== undefined) {
    return (
      <p role="alert" class="notice bad">
        <b>The history cannot be read.</b> {trouble}
      </p>
    );
  }
  return range?.OmittedMoments ? (
    <p class="notice busy">
      This span has {count(range.OmittedMoments, 'older event')} more than the page shows.
    </p>
  ) : null;
}

export function PastCurves({ past }: { readonly past: Past }) {
  const { span, range } = past;
  if (range === undefined) {
    return <PastNotice past={past} />;
  }
  const { Since, Until, Step, Points, Moments } = range;
  const axis = { since: Since, until: Until, gapMs: Step };
  const curve = ({ title, field, unit, least, base }: (typeof CURVES)[number]) => {
    const points = Points.flatMap((point: HistoryPoint) => {
      const level = point[field];
      return level === undefined
        ? []
        : [{ time: point.Time + Step / 2, value: level.Mean, peak: level.Peak }];
    });
    const total = Math.max(0, ...Points.map((point) => point[field]?.Total ?? 0));
    const top = total || topOf(points, least, base);
    return (
      points.length > 0 && (
        <div key={title} class="tile">
          <b>{title}</b> <span class="muted">up to {unit(top)}</span>
          <Curve
            title={title}
            points={points}
            axis={axis}
            top={top}
            unit={unit}
            marks={Moments.filter(isMark)}
          />
        </div>
      )
    );
  };
  return (
    <>
      <PastNotice past={past} />
      <Section
        title={span.title}
        beside={<span class="muted small">Mean and peak of every {Step / 60_000} minutes</span>}
      >
        {Points.length === 0 ? <Empty>No figures were recorded in this time.</Empty> : CURVES.map(curve)}
      </Section>
    </>
  );
}

/** The events of the chosen span, or else of the last hour. */
export function Events({ of, past }: { readonly of: string; readonly past: Past | undefined }) {
  if (past?.range === undefined) {
    return <LastHour of={of} />;
  }
  const { span, range } = past;
  return (
    <Section title="Events">
      <Moments
        moments={range.Moments.toReversed()}
        spanMs={span.ms}
        atFirst={RECENT_ROWS}
        empty="Nothing happened."
      />
    </Section>
  );
}
