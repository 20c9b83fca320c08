// Reads JSON that people and their programs write, as Go's decoder does for Docker: it ignores unknown fields, takes null
// for absent, and matches names in any case. A wrong type is an error that names the field.
import { SkeinError } from './errors.ts';

type Json = Readonly<Record<string, unknown>>;

/** Go's durations are 64 bits with a sign: 292 years. */
const MAX_NANOSECONDS = 2 ** 63;
const MAX_UNSIGNED_64 = 2n ** 64n - 1n;

function wrongType(path: string, expected: string, value: unknown): SkeinError {
  const kind = Array.isArray(value) ? 'array' : typeof value;
  return new SkeinError(
    'invalid',
    'bad-field',
    `invalid JSON: cannot read ${kind} into field ${path} of type ${expected}`,
  );
}

function doesNotFit(path: string, expected: string, value: number | bigint): SkeinError {
  return new SkeinError(
    'invalid',
    'bad-field',
    `invalid JSON: ${value} does not fit field ${path} of type ${expected}`,
  );
}

function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** A field by its name in any case. Undefined if it is absent or null, or if `json` is no object. */
export function fieldOf(json: unknown, name: string): unknown {
  if (!isObject(json)) {
    return undefined;
  }
  if (Object.hasOwn(json, name)) {
    return json[name] ?? undefined;
  }
  const lower = name.toLowerCase();
  const key = Object.keys(json).find((candidate) => candidate.toLowerCase() === lower);
  return key === undefined ? undefined : (json[key] ?? undefined);
}

export class Fields {
  private readonly value: Json;
  private readonly path: string;

  constructor(value: unknown, path: string) {
    if (!isObject(value)) {
      throw wrongType(path, 'object', value);
    }
    this.value = value;
    this.path = path;
  }

  has(name: string): boolean {
    return this.raw(name) !== undefined;
  }

  /** The value as it came, of any type. */
  anything(name: string): unknown {
    return this.raw(name);
  }

  /** Names of the fields, as they came. */
  names(): readonly string[] {
    return Object.keys(this.value);
  }

  string(name: string): string {
    return this.optionalString(name) ?? '';
  }

  optionalString(name: string): string | undefined {
    const value = this.raw(name);
    if (value !== undefined && typeof value !== 'string') {
      throw wrongType(this.at(name), 'string', value);
    }
    return value;
  }

  number(name: string): number {
    return this.optionalNumber(name) ?? 0;
  }

  /** An integer of either sign. Fractions are refused, as in Go. */
  optionalNumber(name: string): number | undefined {
    return this.integer(name, Number.isSafeInteger);
  }

  /** A count: Docker's unsigned fields. */
  unsigned(name: string): number {
    return this.optionalUnsigned(name) ?? 0;
  }

  optionalUnsigned(name: string): number | undefined {
    const value = this.optionalNumber(name);
    if (value !== undefined && value < 0) {
      throw doesNotFit(this.at(name), 'unsigned integer', value);
    }
    return value;
  }

  /** All 64 bits, as `parseLongJson` reads them. */
  optionalUnsigned64(name: string): number | bigint | undefined {
    const value = this.raw(name);
    if (typeof value !== 'bigint') {
      return this.optionalUnsigned(name);
    }
    if (value < 0 || value > MAX_UNSIGNED_64) {
      throw doesNotFit(this.at(name), 'unsigned integer', value);
    }
    return value;
  }

  float(name: string): number {
    const value = this.raw(name);
    if (value !== undefined && typeof value !== 'number') {
      throw wrongType(this.at(name), 'number', value);
    }
    return value ?? 0;
  }

  boolean(name: string): boolean {
    return this.optionalBoolean(name) ?? false;
  }

  optionalBoolean(name: string): boolean | undefined {
    const value = this.raw(name);
    if (value !== undefined && typeof value !== 'boolean') {
      throw wrongType(this.at(name), 'bool', value);
    }
    return value;
  }

  /** Converts nanoseconds to milliseconds. Values of more than 104 days lose their last digits. */
  durationMs(name: string): number {
    return this.optionalDurationMs(name) ?? 0;
  }

  optionalDurationMs(name: string): number | undefined {
    const value = this.integer(name, (nanoseconds) => Math.abs(nanoseconds) < MAX_NANOSECONDS);
    return value === undefined ? undefined : value / 1e6;
  }

  object(name: string): Fields | undefined {
    const value = this.raw(name);
    return value === undefined ? undefined : new Fields(value, this.at(name));
  }

  /** The object, or one without fields when absent. */
  section(name: string): Fields {
    return this.object(name) ?? new Fields({}, this.at(name));
  }

  objects(name: string): Fields[] {
    return this.array(name).map((item, index) => new Fields(item ?? {}, `${this.at(name)}[${index}]`));
  }

  strings(name: string): string[] {
    return this.array(name).map((item, index) => {
      if (item !== null && typeof item !== 'string') {
        throw wrongType(`${this.at(name)}[${index}]`, 'string', item);
      }
      return item ?? '';
    });
  }

  /** Docker takes one string for a list of one in commands and capabilities. */
  stringOrStrings(name: string): string[] {
    const value = this.raw(name);
    return typeof value === 'string' ? [value] : this.strings(name);
  }

  numbers(name: string): number[] {
    return this.array(name).map((item, index) => {
      if (item !== null && typeof item !== 'number') {
        throw wrongType(`${this.at(name)}[${index}]`, 'number', item);
      }
      return item ?? 0;
    });
  }

  stringMap(name: string): Record<string, string> {
    const section = this.object(name);
    if (section === undefined) {
      return {};
    }
    const result: [string, string][] = [];
    for (const [key, value] of Object.entries(section.value)) {
      if (value !== null && typeof value !== 'string') {
        throw wrongType(`${this.at(name)}.${key}`, 'string', value);
      }
      result.push([key, value ?? '']);
    }
    return Object.fromEntries(result);
  }

  /** base64 as Go's encoding of bytes. */
  bytes(name: string): Uint8Array {
    const text = this.string(name);
    if (text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text)) {
      throw new SkeinError('invalid', 'bad-field', `invalid JSON: field ${this.at(name)} is not base64`);
    }
    return Buffer.from(text, 'base64');
  }

  /** One of the words, in any case. An empty or absent value means the default, if there is one. */
  word<T extends string>(name: string, words: readonly T[], fallback?: T): T {
    const text = this.string(name).toLowerCase();
    const found = text === '' ? fallback : words.find((word) => word === text);
    if (found === undefined) {
      throw new SkeinError(
        'invalid',
        'bad-field',
        `invalid ${this.at(name)}: '${this.string(name)}' (must be one of ${words.join(', ')})`,
      );
    }
    return found;
  }

  private integer(name: string, fits: (value: number) => boolean): number | undefined {
    const value = this.raw(name);
    if (value !== undefined && (typeof value !== 'number' || !Number.isInteger(value))) {
      throw wrongType(this.at(name), 'integer', value);
    }
    if (value !== undefined && !fits(value)) {
      throw doesNotFit(this.at(name), 'integer', value);
    }
    return value;
  }

  private array(name: string): readonly unknown[] {
    const value = this.raw(name);
    if (value === undefined) {
      return [];
    }
    if (!Array.isArray(value)) {
      throw wrongType(this.at(name), 'array', value);
    }
    return value;
  }

  private raw(name: string): unknown {
    return fieldOf(this.value, name);
  }

  private at(name: string): string {
    return `${this.path}.${name}`;
  }
}
