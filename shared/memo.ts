// Remembered results of pure functions. They save time or memory, and never change an answer. So a module may keep them,
// while all other state belongs to a part.

/** Remembers each result for as long as its argument lives. The argument must never change. */
export function memo<Value extends object, Result>(
  compute: (value: Value) => Result,
): (value: Value) => Result {
  const results = new WeakMap<Value, Result>();
  return (value) => {
    const known = results.get(value);
    if (known !== undefined || results.has(value)) {
      return known as Result;
    }
    const result = compute(value);
    results.set(value, result);
    return result;
  };
}

/** As `memo`, for values of which very many may live. A new result replaces all others if there are `maxCount` of them. */
export function memoOfFew<Value extends object, Result extends object>(
  maxCount: number,
  compute: (value: Value) => Result,
): (value: Value) => Result {
  let results = new WeakMap<Value, Result>();
  let count = 0;
  return (value) => {
    const known = results.get(value);
    if (known !== undefined) {
      return known;
    }
    if (count >= maxCount) {
      results = new WeakMap();
      count = 0;
    }
    const result = compute(value);
    results.set(value, result);
    count += 1;
    return result;
  };
}

/**
 * As `memo`, for texts. A new result replaces all others if their texts together are longer than `maxLength`.
 * The result `undefined` is not remembered, so it takes no room.
 */
export function memoOfText<Result>(
  maxLength: number,
  compute: (text: string) => Result,
): (text: string) => Result {
  const results = new Map<string, Result>();
  let length = 0;
  return (text) => {
    const known = results.get(text);
    if (known !== undefined) {
      return known;
    }
    const result = compute(text);
    if (result === undefined) {
      return result;
    }
    if (length > maxLength) {
      results.clear();
      length = 0;
    }
    results.set(text, result);
    length += text.length;
    return result;
  };
}

/**
 * As `memo`, for texts whose results are large. A result is remembered only while others hold a part of it.
 * The result `undefined` is not remembered.
 * @param partOf names that part. No two results may share it.
 */
export function memoWhileHeld<Result>(
  compute: (text: string) => Result | undefined,
  partOf: (result: Result) => object,
): (text: string) => Result | undefined {
  const parts = new Map<string, WeakRef<object>>();
  const results = new WeakMap<object, Result>();
  const collected = new FinalizationRegistry((text: string) => {
    // The text may have a new result by now.
    if (parts.get(text)?.deref() === undefined) {
      parts.delete(text);
    }
  });
  return (text) => {
    const held = parts.get(text)?.deref();
    if (held !== undefined) {
      return results.get(held);
    }
    const result = compute(text);
    if (result !== undefined) {
      const part = partOf(result);
      parts.set(text, new WeakRef(part));
      results.set(part, result);
      collected.register(part, text);
    }
    return result;
  };
}

/** As `memo`, with a second argument that seldom changes. Each value remembers only its last result. */
export function memoWith<Value extends object, Other, Result>(
  compute: (value: Value, other: Other) => Result,
  isSame: (one: Other, another: Other) => boolean = Object.is,
): (value: Value, other: Other) => Result {
  const results = new WeakMap<Value, { readonly other: Other; readonly result: Result }>();
  return (value, other) => {
    const known = results.get(value);
    if (known !== undefined && isSame(known.other, other)) {
      return known.result;
    }
    const result = compute(value, other);
    results.set(value, { other, result });
    return result;
  };
}
