// Prints the fields of all messages and the values of all enums as a TypeScript file, for shared/wire/layout.ts.
// generate.sh calls it with the .proto files.
import protobuf from 'protobufjs';

const root = protobuf.loadSync(process.argv.slice(2)).resolveAll();
const definitions = root
  .lookup('skein.v1')
  .nestedArray.toSorted((one, other) => (one.name < other.name ? -1 : 1));

function formOf(field) {
  if (field.map) {
    return ['map'];
  }
  if (field.partOf !== null) {
    // The parser gives each `optional` field a union of its own.
    return field.options?.proto3_optional === true ? ['optional'] : ['optional', field.partOf.name];
  }
  return [field.repeated ? 'repeated' : 'plain'];
}

function messageLines({ name, fieldsArray }) {
  const rows = fieldsArray
    .toSorted((one, other) => one.id - other.id)
    .map((field) => [field.id, field.name, field.resolvedType?.name ?? field.type, ...formOf(field)]);
  return [`  ${name}: [`, ...rows.map((row) => `    ${JSON.stringify(row)},`), '  ],'];
}

const lines = [
  '// Made by proto/generate.sh.',
  "import type { FieldRow } from '../layout.ts';",
  '',
  'export const MESSAGES: Readonly<Record<string, readonly FieldRow[]>> = {',
  ...definitions.filter((one) => one instanceof protobuf.Type).flatMap(messageLines),
  '};',
  '',
  'export const ENUMS: Readonly<Record<string, Readonly<Record<string, number>>>> = {',
  ...definitions
    .filter((one) => one instanceof protobuf.Enum)
    .map(({ name, values }) => `  ${name}: ${JSON.stringify(values)},`),
  '};',
];
process.stdout.write(`${lines.join('\n')}\n`);
