// The fields of each message, in the form that the encoder and the decoder walk. It is made from the generated table
// at a message's first use. It knows only the types that the .proto files use. Any other type fails schema.test.ts.
import { assert } from '../errors.ts';
import { ENUMS, MESSAGES } from './generated/layouts.ts';

/** A map has texts as keys. An optional field that belongs to a `oneof` names it. */
type Form = 'plain' | 'optional' | 'repeated' | 'map';
export type FieldRow = readonly [number: number, name: string, type: string, form: Form, union?: string];

/** Wire types, from the Protocol Buffers encoding guide. */
export const WIRE = { VARINT: 0, FIXED64: 1, LENGTH: 2, FIXED32: 5 } as const;

const SCALARS = {
  string: { wire: WIRE.LENGTH, blank: '' },
  bytes: { wire: WIRE.LENGTH, blank: Buffer.alloc(0) },
  bool: { wire: WIRE.VARINT, blank: false },
  uint32: { wire: WIRE.VARINT, blank: 0 },
  uint64: { wire: WIRE.VARINT, blank: 0 },
  int64: { wire: WIRE.VARINT, blank: 0 },
  double: { wire: WIRE.FIXED64, blank: 0 },
} as const;

export type WireObject = Record<string, unknown>;

/** One shape for all kinds, so that V8 reads every field the same way. */
export interface Field {
  readonly number: number;
  readonly name: string;
  readonly form: Form;
  readonly union: string | undefined;
  readonly kind: keyof typeof SCALARS | 'enum' | 'message';
  readonly wire: number;
  /** The value of a plain field that is absent. */
  readonly blank: unknown;
  /** Of a message, or of the entries of a map. Others have no fields. */
  readonly inner: Layout;
  /** Of an enum: its numbers by name, and its names by number. */
  readonly numbers: ReadonlyMap<unknown, number>;
  readonly names: ReadonlyMap<number, string>;
}

export interface Layout {
  /** In the order of their numbers. */
  readonly fields: readonly Field[];
  readonly byNumber: readonly (Field | undefined)[];
  /** The default values of its fields. The decoder adds new lists and maps, because messages must not share them. */
  readonly blank: Readonly<WireObject>;
  readonly collections: readonly Field[];
}

const NO_FIELDS = layoutOfRows([]);
const NO_VALUES = new Map<never, never>();
const layouts = new Map<string, Layout>();

/** No message may contain itself. So the schema limits how deep hostile bytes can nest. */
export function layoutOf(name: string): Layout {
  let layout = layouts.get(name);
  if (layout === undefined) {
    const rows = MESSAGES[name];
    assert(rows !== undefined, `${name} is a message`);
    layout = layoutOfRows(rows);
    layouts.set(name, layout);
  }
  return layout;
}

function layoutOfRows(rows: readonly FieldRow[]): Layout {
  const fields = rows.map(fieldOf);
  const byNumber = Array.from({ length: (fields.at(-1)?.number ?? 0) + 1 }, (_, number) =>
    fields.find((field) => field.number === number),
  );
  const always = fields.filter(({ form }) => form !== 'optional');
  return {
    fields,
    byNumber,
    blank: Object.fromEntries(always.map(({ name, blank }) => [name, blank])),
    collections: always.filter(({ form }) => form !== 'plain'),
  };
}

function fieldOf([number, name, type, form, union]: FieldRow): Field {
  const field = (kind: Field['kind'], wire: number, blank: unknown, inner = NO_FIELDS): Field => {
    assert(form !== 'repeated' || wire === WIRE.LENGTH, `${name} is no packed list of numbers`);
    return { number, name, form, union, kind, wire, blank, inner, numbers: NO_VALUES, names: NO_VALUES };
  };
  if (form === 'map') {
    const entry = layoutOfRows([
      [1, 'key', 'string', 'plain'],
      [2, 'value', type, 'plain'],
    ]);
    return field('message', WIRE.LENGTH, null, entry);
  }
  if (isScalar(type)) {
    return field(type, SCALARS[type].wire, SCALARS[type].blank);
  }
  const values = ENUMS[type];
  if (values === undefined) {
    return field('message', WIRE.LENGTH, null, layoutOf(type));
  }
  const numbers = new Map(Object.entries(values));
  const names = new Map(Array.from(numbers, ([text, value]) => [value, text]));
  return Object.assign(field('enum', WIRE.VARINT, names.get(0)), { numbers, names });
}

function isScalar(type: string): type is keyof typeof SCALARS {
  return Object.hasOwn(SCALARS, type);
}
