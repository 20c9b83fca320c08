// A map that never changes, and from which a larger one is made at the cost of the new entries alone. An update remembers
// a fact for each replica, and a copy for each plan would cost quadratic time.

/** Entries in the order of their arrival. Several maps share them, and each sees only the first ones. */
interface History<Key, Value> {
  readonly places: Map<Key, number>;
  readonly values: Value[];
}

export class GrowingMap<Key, Value> {
  private readonly history: History<Key, Value>;
  /** How many entries of the history belong to this map. */
  private readonly length: number;
  /** The latest entries. They join the history only when this map grows, because a plan's map is often thrown away. */
  private readonly own: ReadonlyMap<Key, Value>;
  private joined: History<Key, Value> | undefined;
  /** The value that was added last. */
  readonly newest: Value | undefined;

  constructor(
    history: History<Key, Value> = { places: new Map(), values: [] },
    length = 0,
    own: ReadonlyMap<Key, Value> = new Map(),
    newest?: Value,
  ) {
    this.history = history;
    this.length = length;
    this.own = own;
    this.newest = newest;
  }

  get size(): number {
    return this.length + this.own.size;
  }

  has(key: Key): boolean {
    return this.placeOf(key) < this.length || this.own.has(key);
  }

  get(key: Key): Value | undefined {
    const place = this.placeOf(key);
    return place < this.length ? this.history.values[place] : this.own.get(key);
  }

  /** A key keeps its first value. */
  with(entries: Iterable<readonly [Key, Value]>): GrowingMap<Key, Value> {
    const added = new Map<Key, Value>();
    let { newest } = this;
    for (const [key, value] of entries) {
      if (!added.has(key) && !this.has(key)) {
        added.set(key, value);
        newest = value;
      }
    }
    if (added.size === 0) {
      return this;
    }
    this.joined ??= this.join();
    return new GrowingMap(this.joined, this.size, added, newest);
  }

  private placeOf(key: Key): number {
    return this.history.places.get(key) ?? this.length;
  }

  /** Needs a copy only if another map has continued the history. */
  private join(): History<Key, Value> {
    const { history, length } = this;
    const joined = history.values.length === length ? history : firstOf(history, length);
    for (const [key, value] of this.own) {
      joined.places.set(key, joined.values.push(value) - 1);
    }
    return joined;
  }
}

function firstOf<Key, Value>({ places, values }: History<Key, Value>, length: number): History<Key, Value> {
  return {
    places: new Map([...places].slice(0, length)),
    values: values.slice(0, length),
  };
}
