// A codec for each message of the .proto files, typed by the generated declarations. The other files here translate
// messages to the model.
import type { MessageTypeDefinition } from '@grpc/proto-loader';
import { written, writtenParts } from './field_writer.ts';
import { type Layout, layoutOf } from './layout.ts';
import { readMessage } from './message_decoder.ts';
import { writeMessage } from './message_encoder.ts';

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

/** Bytes of one message type, both ways. */
export interface MessageCodec<Output> {
  encode(message: Encoded<Output>): Buffer;
  /** The same bytes. Large fields of bytes are not copied, so they must not change while the parts are in use. */
  encodeParts(message: Encoded<Output>): readonly Uint8Array[];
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
  let known: Layout | undefined;
  const layout = (): Layout => {
    known ??= layoutOf(name);
    return known;
  };
  return {
    encode: (message) => written((writer) => writeMessage(writer, layout(), message as object)),
    encodeParts: (message) => writtenParts((writer) => writeMessage(writer, layout(), message as object)),
    decode: (bytes) => readMessage(name, layout(), bytes) as Output,
  };
}
