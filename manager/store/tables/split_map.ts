// A map for hundreds of thousands of keys. V8 rebuilds a whole `Map` in one step when it is full, also when it is full of
// removed keys. With 131,072 keys that stops the event loop for 50 ms and more. So this map has many small parts.

/** A power of two. */
const PARTS = 64;
/** Characters at the end of a key that choose its part. The keys of tasks end with a random id. */
const TAIL_CHARACTERS = 3;

/** It cannot be iterated, because its keys have no order. */
export class SplitMap<V> {
  private readonly parts = new Array<Map<string, V> | undefined>(PARTS).fill(undefined);

  get(key: string): V | undefined {
    return this.parts[partOf(key)]?.get(key);
  }

  set(key: string, value: V): void {
    const at = partOf(key);
    this.parts[at] ??= new Map();
    this.parts[at].set(key, value);
  }

  delete(key: string): void {
    this.parts[partOf(key)]?.delete(key);
  }
}

function partOf(key: string): number {
  let sum = 0;
  for (let at = Math.max(0, key.length - TAIL_CHARACTERS); at < key.length; at += 1) {
    sum = sum * 11 + key.charCodeAt(at);
  }
  return sum & (PARTS - 1);
}
