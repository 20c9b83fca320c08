// An amount over time: its mean as a line, its peaks as a band, and marks above it. The pointer reads single values.
import { useState } from 'preact/hooks';
import type { HistoryMoment } from '../../shared/api/history.ts';
import { type Axis, markGroups, type Point, placeOf, pointNear, stretches } from '../model/curves.ts';
import { timeIn } from '../model/words.ts';

/** A mark names so many of its moments. The list of events has all. */
const MOMENTS_OF_MARK = 4;

interface CurveProps {
  readonly title: string;
  readonly points: readonly Point[];
  readonly axis: Axis;
  /** The value at the upper edge. */
  readonly top: number;
  readonly unit: (value: number) => string;
  readonly marks: readonly HistoryMoment[];
}

export function Curve({ title, points, axis, top, unit, marks }: CurveProps) {
  const [pointed, setPointed] = useState<number>();
  const { since, until } = axis;
  const when = (time: number) => timeIn(until - since, time);
  const corner = (time: number, value: number) =>
    `${placeOf(time, axis)},${100 - 100 * Math.min(1, value / top)}`;
  const reading = (time: number) => {
    const point = pointNear(points, time, axis);
    if (point === undefined) {
      return `no figures at ${when(time)}`;
    }
    const peak = point.peak === undefined ? '' : `, peak ${unit(point.peak)}`;
    return `${unit(point.value)}${peak} at ${when(point.time)}`;
  };
  const highest = Math.max(...points.map(({ value, peak = value }) => peak));
  const summary = points.length === 0 ? 'no figures' : `peak ${unit(highest)}`;
  return (
    <figure class="curve">
      <Marks marks={marks} axis={axis} />
      <svg
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        role="img"
        aria-label={`${title} since ${when(since)}`}
        onPointerLeave={() => setPointed(undefined)}
        onPointerMove={({ offsetX, currentTarget }) =>
          setPointed(since + ((until - since) * offsetX) / currentTarget.clientWidth)
        }
      >
        <path d="M0 0H100M0 50H100M0 100H100" />
        {stretches(points, axis).map((part) => {
          const line = part.map(({ time, value }) => corner(time, value));
          const peaks = part.map(({ time, value, peak = value }) => corner(time, peak));
          const floor = part.map(({ time }) => corner(time, 0)).reverse();
          // The first corner comes twice, so that a single point shows as a dot.
          return (
            <g key={part[0]?.time}>
              <polygon points={[...peaks, floor[0], floor.at(-1)].join(' ')} />
              <polyline class={part.length === 1 ? 'dot' : ''} points={[line[0], ...line].join(' ')} />
            </g>
          );
        })}
        {pointed && <line x1={placeOf(pointed, axis)} x2={placeOf(pointed, axis)} y2={100} />}
      </svg>
      <figcaption>
        <span>{when(since)}</span>
        <span>{pointed ? reading(pointed) : summary}</span>
        <span>{when(until)}</span>
      </figcaption>
    </figure>
  );
}

/** A mark says what it was while it has the pointer or the focus. */
function Marks({ marks, axis }: Pick<CurveProps, 'marks' | 'axis'>) {
  const sentence = ({ Time, Name, Text }: HistoryMoment) =>
    `${timeIn(axis.until - axis.since, Time)} ${Name} ${Text}`;
  return (
    <div class="curve-marks">
      {markGroups(marks, axis).map((group) => {
        const time = group[0]?.Time ?? 0;
        const lines = group.slice(-MOMENTS_OF_MARK).map(sentence);
        const earlier = group.length - lines.length;
        const text = [...(earlier > 0 ? [`${earlier} earlier, and:`] : []), ...lines].join('\n');
        return (
          <div key={time} class={group.some(({ Fault }) => Fault) ? 'bad' : 'idle'}>
            <button type="button" style={{ left: `${placeOf(time, axis)}%` }} aria-label={text} />
            <p
              class={placeOf(time, axis) > 50 ? 'before' : 'after'}
              style={{ '--at': `${placeOf(time, axis)}%` }}
            >
              {text}
            </p>
          </div>
        );
      })}
    </div>
  );
}
