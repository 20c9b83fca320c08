// Prints protobufjs's descriptor of all messages and enums as a TypeScript file, so that no process parses .proto files.
// Services are left out, because shared/wire/methods describes them. generate.sh calls this with a package and its .proto files.
import protobuf from 'protobufjs';

const definitions = protobuf
  .loadSync(process.argv.slice(3))
  .resolveAll()
  .lookup(process.argv[2])
  .nestedArray.filter((one) => !(one instanceof protobuf.Service))
  .toSorted((one, other) => (one.name < other.name ? -1 : 1));

const rows = (kind) =>
  definitions.filter((one) => one instanceof kind).map((one) => `  ${one.name}: ${JSON.stringify(one)},`);

const lines = [
  '// Made by proto/generate.sh.',
  "import type { IEnum, IField, IMapField, IType } from 'protobufjs';",
  '',
  "type Message = Omit<IType, 'fields'> & { fields: Record<string, IField | IMapField> };",
  '',
  'export const MESSAGES = {',
  ...rows(protobuf.Type),
  '} satisfies Record<string, Message>;',
  '',
  'export const ENUMS: Record<string, IEnum & Pick<IType, "reserved">> = {',
  ...rows(protobuf.Enum),
  '};',
];
process.stdout.write(`${lines.join('\n')}\n`);
