// A codec for each message of the .proto files, typed by the generated declarations. The other files here translate
// messages to the model.
import type { MessageTypeDefinition } from '@grpc/proto-loader';
import protobuf from 'protobufjs';
import { errorMessage } from '../errors.ts';
import { once } from '../once.ts';
import { malformed } from './fields.ts';
import { ENUMS, MESSAGES } from './generated/descriptor.ts';

/** These must agree with the options in proto/generate.sh. */
export const LOADER_OPTIONS = { longs: Number, enums: String, defaults: true, oneofs: true };

/**
 * Keeps two rules of protobufjs 7, which earlier releases have:
 * - A zero or an empty text is written too. Nodes of different releases compare digests of a view's bytes.
 * - A text that is no UTF-8 is read with replacement marks. Their logs may hold half of a surrogate pair.
 */
const AS_RELEASED = {
  edition: '2023',
  options: { features: { field_presence: 'EXPLICIT', utf8_validation: 'NONE' } },
};

/** Not by proto-loader, which also builds and keeps a descriptor of every message for gRPC's reflection. */
const root = once(() => {
  const types = Object.entries(MESSAGES).map(([name, type]) => [name, { ...type, ...AS_RELEASED }]);
  return protobuf.Root.fromJSON({ nested: { ...Object.fromEntries(types), ...ENUMS } });
});

/**
 * What an encoder must return for a message: every field by name, with `undefined` for missing ones. So a new field
 * in a .proto breaks the build of its encoder. The generator's own marks (`variant`, `_field`) are left out.
 */
export type Encoded<Output> = Output extends Uint8Array
  ? Uint8Array
  : Output extends readonly (infer Element)[]
    ? readonly Encoded<Element>[]
    : Output extends object
      ? { readonly [K in keyof Output as WireField<K>]-?: EncodedField<Output, K> }
      : Output;

type WireField<K> = K extends 'variant' | `_${string}` ? never : K;

/** A field that the generated type marks as optional may be undefined; a message field may not be null. */
type EncodedField<Output, K extends keyof Output> =
  | Encoded<Exclude<Output[K], null | undefined>>
  | (string extends K ? never : object extends Pick<Output, K> ? undefined : never);

type SomeOf<Fields> = Fields extends Uint8Array | readonly unknown[]
  ? Fields
  : { readonly [K in keyof Fields]?: SomeOf<Fields[K]> | undefined };

/** Bytes of one message type, both ways. */
export interface MessageCodec<Output> {
  encode(message: Encoded<Output>): Buffer;
  /** For a message that is joined from pieces, or that leaves fields out on purpose. */
  encodeSome(fields: SomeOf<Encoded<Output>>): Buffer;
  /** Throws `malformed-message` when the bytes are no such message. Unknown fields are ignored. */
  decode(bytes: Uint8Array): Output;
}

/** Bytes of one kind of model value, both ways. */
export interface BytesCodec<Model> {
  readonly encode: (value: Model) => Buffer;
  /** Throws `malformed-message`, naming the field. */
  readonly decode: (bytes: Uint8Array) => Model;
}

/** A message's codec and its translation to the model, as one. */
export function bytesCodec<Output, Model>(
  message: MessageCodec<Output>,
  encode: (value: Model) => Encoded<Output>,
  decode: (wire: Output) => Model,
): BytesCodec<Model> {
  return {
    encode: (value) => message.encode(encode(value)),
    decode: (bytes) => decode(message.decode(bytes)),
  };
}

/** As the generated `ProtoGrpcType` of a file, which lists what the file defines. */
interface GrpcType {
  readonly skein: { readonly v1: object };
}

type OutputOf<Definition> =
  Definition extends MessageTypeDefinition<infer _Input, infer Output> ? Output : never;

export interface Schema<Definitions> {
  message<Name extends keyof Definitions & string>(name: Name): MessageCodec<OutputOf<Definitions[Name]>>;
}

/** The messages that a generated type describes: `openSchema<ProtoGrpcType>()`. */
export function openSchema<Types extends GrpcType>(): Schema<Types['skein']['v1']> {
  return { message: messageCodec };
}

function messageCodec<Output>(name: string): MessageCodec<Output> {
  const type = once(() => root().lookupType(name));
  const encode = (message: unknown) => {
    const checked = type().fromObject(message as object);
    return asBuffer(type().encode(checked).finish());
  };
  const decode = (bytes: Uint8Array) => {
    const message = type().decode(asBuffer(bytes));
    return type().toObject(message, LOADER_OPTIONS) as Output;
  };
  return {
    encode,
    encodeSome: encode,
    decode: (bytes) => refusingDamage(name, () => decode(bytes)),
  };
}

/** Turns the errors of protobufjs into `malformed-message`. */
export function refusingDamage<Result>(name: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw malformed(name, `is cut off or damaged (${errorMessage(error)})`);
  }
}

/** Does not copy. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
