// Prints protobufjs's descriptor of all messages and enums as a TypeScript file, so that no process parses .proto files.
// It leaves out gRPC services, because shared/wire/methods describes them. The services of *_steps.proto travel as JSON.
// generate.sh calls this with a package and its .proto files.
import protobuf from 'protobufjs';

const definitions = protobuf
  .loadSync(process.argv.slice(3))
  .resolveAll()
  .lookup(process.argv[2])
  .nestedArray.filter((one) => !(one instanceof protobuf.Service) || one.filename.endsWith('_steps.proto'))
  .toSorted((one, other) => (one.name < other.name ? -1 : 1));

/** Nothing reads a field's name as the .proto file spells it. */
const withoutProtoName = (key, value) => (key === 'protoName' ? undefined : value);
const rows = (kind) =>
  definitions
    .filter((one) => one instanceof kind)
    .map((one) => `  ${one.name}: ${JSON.stringify(one, withoutProtoName)},`);

const services = rows(protobuf.Service);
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
  ...(services.length === 0 ? [] : ['', 'export const JSON_SERVICES = {', ...services, '};']),
];
process.stdout.write(`${lines.join('\n')}\n`);
