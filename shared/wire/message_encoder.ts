// Writes any message by its layout. Every field that is neither undefined nor null is written, also a zero.
// The generated types have checked the values, so this only converts them.
import type { FieldWriter } from './field_writer.ts';
import type { Field, Layout, WireObject } from './layout.ts';

export function writeMessage(writer: FieldWriter, { fields }: Layout, message: object): void {
  for (const field of fields) {
    const value = (message as WireObject)[field.name];
    if (value === undefined || value === null) {
      continue;
    }
    if (field.form === 'repeated') {
      for (const element of value as readonly unknown[]) {
        writeValue(writer, field, element);
      }
    } else if (field.form === 'map') {
      for (const key of Object.keys(value)) {
        writeValue(writer, field, { key, value: (value as WireObject)[key] });
      }
    } else {
      writeValue(writer, field, value);
    }
  }
}

function writeValue(writer: FieldWriter, field: Field, value: unknown): void {
  const { number } = field;
  switch (field.kind) {
    case 'string':
      writer.text(number, String(value));
      return;
    case 'message': {
      const start = writer.open(number);
      writeMessage(writer, field.inner, value as object);
      writer.close(start);
      return;
    }
    case 'bytes':
      writer.message(number, value as Uint8Array);
      return;
    case 'double':
      writer.double(number, Number(value));
      return;
    case 'enum':
      writer.integer(number, field.numbers.get(value) ?? Number(value));
      return;
    case 'bool':
      writer.integer(number, value ? 1 : 0);
      return;
    case 'uint32':
      writer.integer(number, Number(value) >>> 0);
      return;
    case 'uint64':
      writer.unsigned(number, Number(value));
      return;
    case 'int64':
      writer.integer(number, Number(value));
  }
}
