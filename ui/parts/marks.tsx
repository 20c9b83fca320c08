// The small things inside lines and cells: states, ages, bars, and links to nodes and services.
import { useNow } from '../live/clock.ts';
import { href } from '../live/route.ts';
import { useWorld } from '../live/world.ts';
import type { Health } from '../model/states.ts';
import { share, span } from '../model/words.ts';

/** A bar is amber from this share on. */
const NEARLY_FULL = 0.9;
/** Enough for the name of a service within its stack, and the number of a replica. */
const KEPT_END_CHARACTERS = 14;

export function Status({ health }: { readonly health: Health }) {
  return <span class={`status ${health.tone}`}>{health.word}</span>;
}

export function Age({ since }: { readonly since: number }) {
  return <span title={new Date(since).toString()}>{span(useNow(1_000) - since)}</span>;
}

export interface Usage {
  /** Undefined until it is measured. */
  readonly used: number | undefined;
  readonly reserved: number;
  readonly total: number;
  readonly unit: (amount: number) => string;
}

/** The bar is what is used, and the notch is what tasks have reserved. */
export function UsageBar({ usage: { used, reserved, total, unit } }: { readonly usage: Usage }) {
  const words = `${used === undefined ? 'Not measured' : `${unit(used)} used`}${reserved > 0 ? `, ${unit(reserved)} reserved` : ''}, of ${unit(total)}`;
  return (
    <span class="bar" role="img" aria-label={words} title={words}>
      <i
        class={(used ?? 0) > NEARLY_FULL * total ? 'busy' : ''}
        style={{ width: share(used ?? 0, total, 1) }}
      />
      {reserved > 0 && <b style={{ left: share(reserved, total, 1) }} />}
    </span>
  );
}

/** Repeats numbers that stand beside it, so screen readers skip it. */
export function PartsBar({
  parts,
  total,
}: {
  readonly parts: Partial<Record<Health['tone'], number>>;
  readonly total: number;
}) {
  return (
    <span class="bar" aria-hidden="true">
      {Object.entries(parts).map(([tone, amount]) => (
        <i key={tone} class={tone} style={{ width: share(amount, total, 1) }} />
      ))}
    </span>
  );
}

export function NodeLink({ id }: { readonly id: string }) {
  const node = useWorld().cluster.nodes.get(id);
  return node === undefined ? <span class="muted">–</span> : <a href={href('node', id)}>{node.Name}</a>;
}

export function ServiceLink({ id, text }: { readonly id: string; readonly text?: string }) {
  const name = useWorld().cluster.names.get(id);
  return name === undefined ? (
    <span>{text}</span>
  ) : (
    <a class="service" href={href('service', name)}>
      {text ?? name}
    </a>
  );
}

/** Loses its middle where the room is short. The services of one stack differ only in their ends. */
export function LongName({ name }: { readonly name: string }) {
  return (
    <span class="long-name">
      {name.length > KEPT_END_CHARACTERS && <span>{name.slice(0, -KEPT_END_CHARACTERS)}</span>}
      <span>{name.slice(-KEPT_END_CHARACTERS)}</span>
    </span>
  );
}
