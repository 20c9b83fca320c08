// Lists the entries of a method table at run time. Inside shared/rpc a message is `unknown`, except in the codecs
// of its method.
import type {
  BidiMethod,
  ClientStreamMethod,
  MethodTable,
  ServerStreamMethod,
  UnaryMethod,
} from './method.ts';

export type AnyMethod =
  | UnaryMethod<unknown, unknown>
  | ServerStreamMethod<unknown, unknown>
  | ClientStreamMethod<unknown, unknown>
  | BidiMethod<unknown, unknown>;

export interface MethodEntry {
  /** Name of the function in the service interface. */
  readonly name: string;
  readonly method: AnyMethod;
  /** False when the function takes the context alone. */
  readonly takesRequest: boolean;
}

export function methodEntries<Service>(table: MethodTable<Service>): readonly MethodEntry[] {
  const methods = Object.entries(table) as unknown as readonly [string, AnyMethod][];
  return methods.map(([name, method]) => ({ name, method, takesRequest: !('noRequest' in method) }));
}

export function sendsMany({ kind }: AnyMethod): boolean {
  return kind === 'client-stream' || kind === 'bidi';
}

export function answersMany({ kind }: AnyMethod): boolean {
  return kind === 'server-stream' || kind === 'bidi';
}
