// The frames that all pages share: a heading, sections, tables and lists of facts.
import { type ComponentChildren, Fragment } from 'preact';
import { useEffect, useState } from 'preact/hooks';

/** More rows come on request, so that a long list costs no more than a short one. */
const ROWS_AT_ONCE = 50;

interface Titled {
  readonly title: string;
  readonly beside?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Heading({ title, above, beside, children }: Titled & { readonly above?: ComponentChildren }) {
  useEffect(() => {
    document.title = `${title} · skein`;
  }, [title]);
  return (
    <div class="heading">
      {above && <p class="above">{above}</p>}
      <h1>{title}</h1>
      {beside}
      <div class="tools">{children}</div>
    </div>
  );
}

export function Section({ title, beside, children }: Titled) {
  return (
    <section class="card">
      <header>
        <h2>{title}</h2>
        {beside}
      </header>
      {children}
    </section>
  );
}

export function Empty({ children }: { readonly children: ComponentChildren }) {
  return <div class="empty">{children}</div>;
}

/** A phone leaves out the columns of the kinds `extra` and `figure`. In a table that wraps, `host` and `line` get a line each. */
export type Column<T> = readonly [
  title: string,
  cell: (row: T) => ComponentChildren,
  kind?: 'extra' | 'figure' | 'prose' | 'actions' | 'host' | 'line',
];

interface TableProps<T> {
  readonly rows: readonly T[];
  readonly columns: readonly Column<T>[];
  readonly empty: string;
  /** Shown below a row, over its whole width. */
  readonly detail?: (row: T) => ComponentChildren;
  readonly atFirst?: number;
  /** A phone has no room for its columns side by side, and shows each row as a few lines. */
  readonly wraps?: boolean;
}

export function Table<T extends { readonly ID: string }>({
  rows,
  columns,
  empty,
  detail,
  atFirst = ROWS_AT_ONCE,
  wraps = false,
}: TableProps<T>) {
  const [shown, setShown] = useState(atFirst);
  if (rows.length === 0) {
    return <Empty>{empty}</Empty>;
  }
  return (
    <div class={wraps ? 'table wraps' : 'table'}>
      <table>
        <thead>
          <tr>
            {columns.map(([title, , kind]) => (
              <th key={title} class={kind}>
                <span>{title}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, shown).map((row) => {
            const below = detail?.(row);
            return (
              <Fragment key={row.ID}>
                <tr>
                  {columns.map(([title, cell, kind]) => (
                    <td key={title} class={kind}>
                      {cell(row)}
                    </td>
                  ))}
                </tr>
                {below && (
                  <tr class="detail">
                    <td colSpan={columns.length}>{below}</td>
                  </tr>
                )}
              </Fragment>
            );
          })}
        </tbody>
      </table>
      {rows.length > shown && (
        <button type="button" class="more" onClick={() => setShown(shown + ROWS_AT_ONCE)}>
          Show more ({rows.length - shown} left)
        </button>
      )}
    </div>
  );
}

/** Leaves out what is empty. */
export function Facts({ facts }: { readonly facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(
        ([name, value]) =>
          value && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

export function Tile({ title, value, beside, children }: Titled & { readonly value: string | number }) {
  return (
    <div class="tile">
      <span class="muted">{title}</span>
      <p>
        <strong>{value.toLocaleString('en')}</strong> <span class="muted">{beside}</span>
      </p>
      {children}
    </div>
  );
}
