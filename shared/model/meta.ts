// What every replicated object carries. Times are epoch milliseconds stamped by the leader when it
// proposed the change; durations everywhere in the model are milliseconds (possibly fractional).

/** 25 lower-case base36 characters, as Swarm's object ids. */
export type Id = string;

export type Labels = Readonly<Record<string, string>>;

/**
 * The value of a label; empty when there is none. A label may be called `constructor`, which every object inherits.
 */
export function labelValue(labels: Labels, name: string): string {
  return Object.hasOwn(labels, name) ? (labels[name] ?? '') : '';
}

export interface Meta {
  /** Raft index of the entry that wrote the object last; what optimistic updates are checked against. */
  readonly version: number;
  readonly createdAt: number;
  readonly updatedAt: number;
}

/** Name and labels of a spec ("annotations" in Swarm's words). */
export interface Annotations {
  readonly name: string;
  readonly labels: Labels;
}

/** A moment by both measures. They are equal unless a manager's clock was ahead: see docs/design/store.md. */
export interface Instant {
  /** The store's time, which never goes back. */
  readonly now: number;
  readonly timeOfDay: number;
}
