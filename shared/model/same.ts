// Equality of plain model values by meaning. Unlike Node's strict comparison it treats an absent field like an
// undefined one, and ignores prototypes. A spec that went over the wire must not look changed, because a changed spec
// replaces every task.

/** Deep equality of data: JSON-like values, and bytes. */
export function same(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) {
    return true;
  }
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) {
    return false;
  }
  if (a instanceof Uint8Array || b instanceof Uint8Array) {
    return (
      a instanceof Uint8Array &&
      b instanceof Uint8Array &&
      a.length === b.length &&
      a.every((byte, index) => byte === b[index])
    );
  }
  if (Array.isArray(a) || Array.isArray(b)) {
    return (
      Array.isArray(a) &&
      Array.isArray(b) &&
      a.length === b.length &&
      a.every((value, index) => same(value, b[index]))
    );
  }
  return sameFields(a as Fields, b as Fields);
}

type Fields = Readonly<Record<string, unknown>>;

/** Reads only own members, because a label may be called `constructor`. Lists of entries would take longer than comparing. */
function sameFields(a: Fields, b: Fields): boolean {
  for (const key in a) {
    if (Object.hasOwn(a, key) && !same(a[key], Object.hasOwn(b, key) ? b[key] : undefined)) {
      return false;
    }
  }
  for (const key in b) {
    if (!Object.hasOwn(a, key) && Object.hasOwn(b, key) && b[key] !== undefined) {
      return false;
    }
  }
  return true;
}
