// Makes random valid messages from .proto descriptions. Values look like those of a real cluster, or are edge
// cases.
import { randomInt, type Random } from '../../shared/random.ts';
import { type Described, describeType, type Field, type Protos } from '../support/proto_descriptions.ts';
import { pick } from './mutate.ts';

const MAX_DEPTH = 6;
/** Most fields are required, and a message has up to a hundred of them. */
const PRESENCE = 0.999;
const ID = 'a'.repeat(25);
const DIGEST_FIELDS = ['KeptImage.id', 'ImageLocation.id', 'FetchImageRequest.part'];
const TEXTS = [
  'a'.repeat(25),
  '10.0.0.0/24',
  '10.0.0.1',
  'web',
  'node.role==manager',
  'docker',
  '',
  'überall',
];
const NUMBERS = [0, 1, 2, 80, 1000, 30_000_000_000, 1_700_000_000_000_000, 2 ** 40];

export function randomMessage(protos: Protos, typeName: string, random: Random): Buffer {
  return messageOf(protos, describeType(protos, typeName), random, 0);
}

function messageOf(protos: Protos, type: Described, random: Random, depth: number): Buffer {
  const parts: Buffer[] = [];
  const members = new Map<string, Field[]>();
  for (const field of type.field ?? []) {
    const union = protos.unions.get(type.name)?.get(field.name);
    if (union !== undefined) {
      members.set(union, [...(members.get(union) ?? []), field]);
      continue;
    }
    const repeated = field.label === 'LABEL_REPEATED';
    const isDeep = depth >= MAX_DEPTH && repeated;
    const count = repeated ? randomInt(random, 0, isDeep ? 0 : 2) : random.next() < PRESENCE ? 1 : 0;
    for (let index = 0; index < count; index += 1) {
      parts.push(fieldOf(protos, type, field, random, depth));
    }
  }
  for (const fields of members.values()) {
    parts.push(fieldOf(protos, type, pick(random, fields), random, depth));
  }
  return Buffer.concat(parts);
}

function fieldOf(protos: Protos, owner: Described, field: Field, random: Random, depth: number): Buffer {
  switch (field.type) {
    case 'TYPE_MESSAGE': {
      const type = describeType(protos, field.typeName, owner);
      return delimited(field.number, messageOf(protos, type, random, depth + 1));
    }
    case 'TYPE_STRING':
      return delimited(field.number, Buffer.from(textOf(owner, field, random)));
    case 'TYPE_BYTES':
      return delimited(field.number, Buffer.from(random.bytes(randomInt(random, 0, 40))));
    case 'TYPE_ENUM': {
      const values = describeType(protos, field.typeName, owner).value ?? [];
      return Buffer.concat([varint(field.number * 8), varint(pick(random, values.slice(1)).number)]);
    }
    case 'TYPE_DOUBLE': {
      const bytes = Buffer.alloc(8);
      bytes.writeDoubleLE(pick(random, [0, 0.5, 1, 1e300]));
      return Buffer.concat([varint(field.number * 8 + 1), bytes]);
    }
    case 'TYPE_BOOL':
      return Buffer.concat([varint(field.number * 8), varint(randomInt(random, 0, 1))]);
    case 'TYPE_UINT32':
      return Buffer.concat([varint(field.number * 8), varint(pick(random, NUMBERS) % 2 ** 32)]);
    default:
      return Buffer.concat([varint(field.number * 8), varint(pick(random, NUMBERS))]);
  }
}

function textOf(owner: Described, field: Field, random: Random): string {
  if (DIGEST_FIELDS.includes(`${owner.name}.${field.name}`)) {
    return `sha256:${'a'.repeat(64)}`;
  }
  return /id$/i.test(field.name) ? ID : pick(random, TEXTS);
}

function delimited(number: number, bytes: Buffer): Buffer {
  return Buffer.concat([varint(number * 8 + 2), varint(bytes.length), bytes]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) {
    bytes.push((rest % 0x80) | 0x80);
  }
  return Buffer.from([...bytes, rest]);
}
