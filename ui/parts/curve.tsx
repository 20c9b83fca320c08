// A share from 0 to 100 percent over time. The pointer reads single values.
import { useState } from 'preact/hooks';
import { share, timeOfDay } from '../model/words.ts';

export interface Point {
  readonly time: number;
  /** From 0 to 1. */
  readonly value: number;
}

export function Curve({ title, points }: { readonly title: string; readonly points: readonly Point[] }) {
  const [pointed, setPointed] = useState<Point>();
  const [first, last] = [points[0], points.at(-1)];
  if (first === undefined || last === undefined || first.time >= last.time) {
    return null;
  }
  const x = ({ time }: Point) => (100 * (time - first.time)) / (last.time - first.time);
  const line = points.map((point) => `${x(point)},${100 - 100 * Math.min(1, point.value)}`).join(' ');
  const peak = `peak ${share(Math.max(...points.map(({ value }) => value)), 1)}`;
  return (
    <figure class="curve">
      <svg
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        role="img"
        aria-label={`${title} since ${timeOfDay(first.time)}`}
        onPointerLeave={() => setPointed(undefined)}
        onPointerMove={({ offsetX, currentTarget }) =>
          setPointed(points.find((point) => x(point) >= (100 * offsetX) / currentTarget.clientWidth))
        }
      >
        <path d="M0 0H100M0 50H100M0 100H100" />
        <polygon points={`0,100 ${line} 100,100`} />
        <polyline points={line} />
        {pointed && <polyline points={`${x(pointed)},0 ${x(pointed)},100`} />}
      </svg>
      <figcaption>
        <span>{timeOfDay(first.time).slice(0, 5)}</span>
        <span>{pointed ? `${share(pointed.value, 1)} at ${timeOfDay(pointed.time)}` : peak}</span>
        <span>{timeOfDay(last.time).slice(0, 5)}</span>
      </figcaption>
    </figure>
  );
}
