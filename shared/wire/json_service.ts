// The services of proto/*_steps.proto. Their messages travel as JSON inside a channel, because nodes of 1.1.0 speak that.
// Both sides take their types from the .proto file, and check each body against its descriptor. This file knows no transport.
import type { MethodDefinition } from '@grpc/proto-loader';
import type { IField, IMapField } from 'protobufjs';
import type { Fields } from '../json_fields.ts';
import { JSON_SERVICES, MESSAGES } from './generated/descriptor.ts';

/** A message as JSON. Only an `optional` field may be absent. A 64-bit integer is a number. */
export type JsonBody<Output> = Output extends readonly (infer Element)[]
  ? readonly JsonBody<Element>[]
  : Output extends object
    ? { readonly [K in keyof Output as K extends `_${string}` ? never : K]: JsonBody<NonNullable<Output[K]>> }
    : Output;

type Method = { readonly request: unknown; readonly answer: unknown };

/** The methods of a generated service definition. Their names begin in lower case. */
export type JsonMethods<Definition> = {
  readonly [K in keyof Definition as string extends K
    ? never
    : Uncapitalize<K & string>]: Definition[K] extends MethodDefinition<
    infer _Request,
    infer _Answer,
    infer Request,
    infer Answer
  >
    ? { readonly request: JsonBody<Request>; readonly answer: JsonBody<Answer> }
    : never;
};

export type JsonHandlers<Methods extends Record<keyof Methods, Method>> = {
  readonly [M in keyof Methods]: (request: Methods[M]['request']) => Promise<Methods[M]['answer']>;
};

export interface JsonService<Methods extends Record<keyof Methods, Method>> {
  readonly methods: readonly (keyof Methods & string)[];
  readRequest<M extends keyof Methods & string>(method: M, json: Fields): Methods[M]['request'];
  readAnswer<M extends keyof Methods & string>(method: M, json: Fields): Methods[M]['answer'];
}

/** The readers drop unknown fields, give absent ones their default, and refuse a wrong type with the field's name. */
export function jsonService<Methods extends Record<keyof Methods, Method>>(
  name: keyof typeof JSON_SERVICES,
): JsonService<Methods> {
  const declared = Object.entries(JSON_SERVICES[name].methods).map(
    ([method, types]) => [method.charAt(0).toLowerCase() + method.slice(1), types] as const,
  );
  const read = (method: string, side: 'requestType' | 'responseType', json: Fields) =>
    readMessage(declared.find(([one]) => one === method)?.[1][side] ?? method, json);
  return {
    methods: declared.map(([method]) => method as keyof Methods & string),
    readRequest: (method, json) => read(method, 'requestType', json),
    readAnswer: (method, json) => read(method, 'responseType', json),
  };
}

type Field = IField | IMapField;

function readMessage(type: string, json: Fields): object {
  const messages: Readonly<Record<string, { readonly fields: Record<string, Field> }>> = MESSAGES;
  const fields = messages[type]?.fields;
  if (fields === undefined) {
    throw new TypeError(`${type} has no JSON form`);
  }
  return Object.fromEntries(
    Object.entries(fields)
      .filter(([name, { options }]) => options?.['proto3_optional'] !== true || json.has(name))
      .map(([name, field]) => [name, readField(name, field, json)]),
  );
}

/** Maps hold strings, and lists hold strings or messages. */
function readField(name: string, field: Field, json: Fields): unknown {
  const { type, rule } = field;
  if ('keyType' in field) {
    return json.stringMap(name);
  }
  if (rule === 'repeated') {
    return type === 'string' ? json.strings(name) : json.objects(name).map((one) => readMessage(type, one));
  }
  switch (type) {
    case 'string':
      return json.string(name);
    case 'bool':
      return json.boolean(name);
    case 'uint32':
    case 'uint64':
      return json.unsigned(name);
    case 'int32':
    case 'int64':
      return json.number(name);
    case 'double':
      return json.float(name);
    default:
      return readMessage(type, json.section(name));
  }
}
