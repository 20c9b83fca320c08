// A map that forgets its oldest key when it is full. For caches, and for ids that clients use soon after they got them.
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  private readonly sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.sizeMax = sizeMax;
  }

  override set(key: Key, value: Value): this {
    super.set(key, value);
    const oldest = this.size > this.sizeMax ? this.keys().next() : undefined;
    if (oldest?.done === false) {
      this.delete(oldest.value);
    }
    return this;
  }
}
