// A map that never changes, and from which a larger one is made at the cost of the new entries alone. An update remembers
// a fact for each replica, and a copy for each plan would cost quadratic time.

/** Layers are joined up to this size, which takes about 15 ms. */
const MAX_JOINED = 16_384;

export class GrowingMap<Key, Value> {
  /** Oldest first. Each small one is more than twice as large as the next, so there are few. */
  private readonly layers: readonly ReadonlyMap<Key, Value>[];
  /** The value that was added last. */
  readonly newest: Value | undefined;

  constructor(layers: readonly ReadonlyMap<Key, Value>[] = [], newest?: Value) {
    this.layers = layers;
    this.newest = newest;
  }

  get size(): number {
    return this.layers.reduce((sum, { size }) => sum + size, 0);
  }

  has(key: Key): boolean {
    return this.layers.some((layer) => layer.has(key));
  }

  get(key: Key): Value | undefined {
    for (const layer of this.layers) {
      const value = layer.get(key);
      if (value !== undefined) {
        return value;
      }
    }
    return undefined;
  }

  /** A key keeps its first value. */
  with(entries: Iterable<readonly [Key, Value]>): GrowingMap<Key, Value> {
    const top = new Map<Key, Value>();
    let { newest } = this;
    for (const [key, value] of entries) {
      if (!top.has(key) && !this.has(key)) {
        top.set(key, value);
        newest = value;
      }
    }
    if (top.size === 0) {
      return this;
    }
    const layers = [...this.layers];
    for (
      let below = layers.at(-1);
      below !== undefined && below.size <= Math.min(2 * top.size, MAX_JOINED - top.size);
      below = layers.at(-1)
    ) {
      for (const [key, value] of below) {
        top.set(key, value);
      }
      layers.pop();
    }
    return new GrowingMap([...layers, top], newest);
  }
}
