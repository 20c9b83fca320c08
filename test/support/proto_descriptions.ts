// The .proto files as descriptions of their messages, for tests that must know every field there is.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadSync, type PackageDefinition } from '@grpc/proto-loader';
import type { IType } from 'protobufjs';
import { MESSAGES } from '../../shared/wire/generated/descriptor.ts';

export interface Field {
  readonly name: string;
  readonly number: number;
  readonly label: string;
  readonly type: string;
  readonly typeName: string;
}

/** Message descriptions, and of each message the unions (`oneof`) that its fields belong to, by field name. */
export interface Protos {
  readonly definitions: PackageDefinition;
  readonly unions: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** A message or an enum. */
export interface Described {
  readonly name: string;
  readonly field?: readonly Field[];
  readonly nestedType?: readonly Described[];
  readonly value?: readonly { readonly name: string; readonly number: number }[];
}

/** This file runs as it is, or compiled in a folder of its own below the root. */
function protoFolder(): string {
  const here = fileURLToPath(new URL('.', import.meta.url));
  const root = here.includes('/dist-fuzz/') ? join(here, '../../..') : join(here, '../..');
  return join(root, 'proto');
}

export function loadProtos(): Protos {
  const folder = protoFolder();
  const files = readdirSync(folder).filter((name) => name.endsWith('.proto'));
  const definitions = loadSync(files, {
    includeDirs: [folder],
    longs: Number,
    enums: String,
    defaults: true,
    oneofs: true,
  });
  return {
    definitions,
    unions: new Map(Object.entries(MESSAGES).map(([name, type]) => [name, unionsOf(type)])),
  };
}

/** proto-loader's descriptions give every field a union's number, also those in none. */
function unionsOf({ oneofs = {} }: IType): ReadonlyMap<string, string> {
  // The parser gives each `optional` field a union of its own, whose name begins with `_`.
  const unions = Object.entries(oneofs).filter(([union]) => !union.startsWith('_'));
  return new Map(unions.flatMap(([union, { oneof }]) => oneof.map((name) => [name, union])));
}

/** @param within the message whose field is of this type: maps are types of their message's own */
export function describeType(protos: Protos, typeName: string, within?: Described): Described {
  const short = typeName.split('.').at(-1) ?? typeName;
  const nested = within?.nestedType?.find(({ name }) => name === short);
  const found: unknown = nested ?? protos.definitions[`skein.v1.${short}`];
  if (typeof found !== 'object' || found === null) {
    throw new Error(`no description of ${typeName}`);
  }
  return (nested ?? Reflect.get(found, 'type')) as Described;
}
