// Reads and writes JSON with 64-bit integers as `bigint`. The OCI runtimes write them, and a JavaScript number cannot hold
// them.

/** An integer with this many digits may exceed the safe integers. */
const LONG = /\d{16}/;
const LONG_INTEGER = /^-?\d{16,}$/;
/** A string, with the colon that makes it a name, or a number. In well-formed JSON nothing else looks like them. */
const TOKEN = /"(?:[^"\\]|\\.)*"(\s*:)?|-?\d[\d.eE+-]*/g;

/** As JSON.parse, but an integer that a `number` cannot hold exactly becomes a `bigint`. */
export function parseLongJson(text: string): unknown {
  const plain: unknown = JSON.parse(text);
  if (!LONG.test(text)) {
    return plain;
  }
  // Each string gets a mark, and each long integer becomes a string with another mark, so that they cannot be confused.
  const marked = text.replace(TOKEN, (token: string, colon?: string) => {
    const isText = token.startsWith('"') && colon === undefined;
    return isText ? `"t${token.slice(1)}` : LONG_INTEGER.test(token) ? `"n${token}"` : token;
  });
  return JSON.parse(marked, (_name, value: unknown) => (typeof value === 'string' ? unmarked(value) : value));
}

function unmarked(text: string): string | number | bigint {
  const rest = text.slice(1);
  if (text.startsWith('t')) {
    return rest;
  }
  // The shortest text of a double can look like a long integer.
  return Number.isSafeInteger(Number(rest)) ? Number(rest) : BigInt(rest);
}

/** As JSON.stringify, but a `bigint` is written as the number that it is. */
export function writeLongJson(value: unknown): string {
  if (typeof value === 'bigint') {
    return String(value);
  }
  try {
    return JSON.stringify(value);
  } catch (error) {
    // `JSON.stringify` throws for a bigint. Bigints are rare, so trying it is faster than searching for one first.
    if (!hasBigint(value)) {
      throw error;
    }
  }
  if (Array.isArray(value)) {
    return `[${value.map((item) => writeLongJson(item ?? null)).join(',')}]`;
  }
  const fields = Object.entries(Object(value)).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${writeLongJson(field)}`).join(',')}}`;
}

function hasBigint(value: unknown): boolean {
  return typeof value === 'object' && value !== null
    ? Object.values(value).some(hasBigint)
    : typeof value === 'bigint';
}
