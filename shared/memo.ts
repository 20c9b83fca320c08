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

/**
 * As `memo`, for texts. It forgets all results when their texts together are longer than `maxLength`.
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
